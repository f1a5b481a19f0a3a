package io.concordcache.raft.store;

import io.concordcache.raft.log.Causes;
import io.concordcache.raft.store.metrics.StoreObserver;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Times operations and notifies the {@link StoreObserver}s of a store. Does not read the clock if there are none.
 * Thread-safe.
 */
public final class Observers {
    private final List<StoreObserver> all = new CopyOnWriteArrayList<>();

    public CacheStore.Subscription add(StoreObserver observer) {
        all.add(observer);
        return () -> all.remove(observer);
    }

    /** Starts a write, and reports its latency and result. */
    public <T> CompletableFuture<T> writing(Supplier<CompletableFuture<T>> write) {
        return timed(write, StoreObserver::written);
    }

    /** Starts a log append, and reports its latency and result. */
    public <T> CompletableFuture<T> appending(int commands, Supplier<CompletableFuture<T>> append) {
        return timed(append, (observer, nanos, result) -> observer.appended(nanos, commands, result));
    }

    /** Reports the latency of a cache operation. */
    public void used(String cache, StoreObserver.Use use, long nanos) {
        for (StoreObserver observer : all) {
            observer.used(cache, use, nanos);
        }
    }

    private interface Notification {
        void send(StoreObserver observer, long nanos, StoreObserver.Result result);
    }

    private <T> CompletableFuture<T> timed(Supplier<CompletableFuture<T>> call, Notification notification) {
        if (all.isEmpty()) {
            return call.get();
        }
        long began = System.nanoTime();
        CompletableFuture<T> answer = call.get();
        var _ = answer.whenComplete((done, failure) -> {
            long nanos = System.nanoTime() - began;
            all.forEach(observer -> notification.send(observer, nanos, result(failure)));
        });
        return answer;
    }

    static StoreObserver.Result result(@Nullable Throwable failure) {
        Throwable cause = failure == null ? null : Causes.of(failure);
        if (cause == null) {
            return StoreObserver.Result.OK;
        }
        if (cause instanceof StoreUnavailableException) {
            return StoreObserver.Result.UNAVAILABLE;
        }
        return cause instanceof RequestRejectedException ? StoreObserver.Result.REJECTED : StoreObserver.Result.UNKNOWN;
    }
}
