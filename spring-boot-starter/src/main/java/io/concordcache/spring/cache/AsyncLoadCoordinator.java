package io.concordcache.spring.cache;

import io.concordcache.raft.log.Causes;
import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.transactions.CacheTransaction;
import io.concordcache.transactions.GuardedLoad;
import io.concordcache.transactions.InFlightLoads;
import io.concordcache.transactions.InFlightLoads.Flight;
import io.concordcache.transactions.SharedResult;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache.ValueWrapper;

/**
 * Asynchronous loads of one cache, one at a time for each key in this JVM. A call joins a load only if its key is still unchanged, so that the outcome is valid for it. Otherwise it
 * runs its own loader at once, while it still has its thread and context. Thread-safe.
 */
final class AsyncLoadCoordinator {
    /** A loader may depend on a call that waits for it. */
    private static final long MAX_WAIT_SECONDS = 60;

    private final SpringCache cache;

    /** A flight's result is a completed future with the loader's failure or {@link SharedResult}, or null if it has no outcome for others. */
    private final InFlightLoads<GuardedLoad> flights = new InFlightLoads<>();

    /**
     * One call.
     *
     * @param isRolledBack tells afterwards whether the value is from a transaction that did not commit
     * @param offload returns the executor of a blocking step, which is the given pool or the current thread
     * @param onStoreFailure receives the value and the failure if a loaded value could not be stored; may throw
     */
    record Call(
            Object key,
            ValueType type,
            Supplier<? extends CompletableFuture<?>> loader,
            @Nullable CacheTransaction transaction,
            @Nullable Duration readTimeout,
            BooleanSupplier isRolledBack,
            Executor pool,
            UnaryOperator<Executor> offload,
            BiConsumer<@Nullable Object, RuntimeException> onStoreFailure) {
        Call withKey(Object copy) {
            return new Call(copy, type, loader, transaction, readTimeout, isRolledBack, pool, offload, onStoreFailure);
        }
    }

    AsyncLoadCoordinator(SpringCache cache) {
        this.cache = cache;
    }

    /** Runs a step on an executor; the future fails with what the step's future fails with, without a wrapper. */
    static <T extends @Nullable Object> CompletableFuture<T> compose(
            Executor executor, Supplier<CompletableFuture<T>> step) {
        CompletableFuture<T> result = new CompletableFuture<>();
        var _ = CompletableFuture.completedFuture(true)
                .thenComposeAsync(started -> step.get(), executor)
                .whenComplete((value, failure) -> {
                    if (failure == null) {
                        result.complete(value);
                    } else {
                        result.completeExceptionally(Causes.of(failure));
                    }
                });
        return result;
    }

    /** The cached or loaded value. */
    CompletableFuture<@Nullable Object> retrieve(Call call) {
        return AsyncLoadCoordinator.<@Nullable Object>compose(call.offload.apply(call.pool), () -> attempt(call));
    }

    private CompletableFuture<@Nullable Object> attempt(Call call) {
        ValueWrapper hit = cache.find(call.key, call.type, call.transaction, call.readTimeout);
        if (hit != null) {
            return CompletableFuture.<@Nullable Object>completedFuture(hit.get());
        }
        GuardedLoad load = cache.loadAsync(call.key, call.transaction, null);
        return loadOrJoin(
                call.withKey(load.key()), flights.newFlight(load.access().id(load.key()), load));
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the nested future is composed
    private CompletableFuture<@Nullable Object> loadOrJoin(Call call, Flight<GuardedLoad> mine) {
        Flight<GuardedLoad> other = mine.load().isPrivate() ? null : mine.register();
        if (other == null || other.isOnCurrentThread()) {
            return runLoader(call, mine);
        }
        if (!other.load().isShareable()) {
            mine.supersede(other);
            return runLoader(call, mine);
        }
        return other.result()
                .copy()
                .completeOnTimeout(null, MAX_WAIT_SECONDS, TimeUnit.SECONDS)
                .thenComposeAsync(
                        result -> {
                            if (!(result instanceof CompletableFuture<?> outcome)) {
                                return runLoader(call, mine);
                            }
                            ValueWrapper copy = cache.find(call.key, call.type, call.transaction, call.readTimeout);
                            return copy == null
                                    ? outcome.<@Nullable Object>thenApply(value ->
                                            value instanceof SharedResult shared ? shared.copyOrOriginal() : null)
                                    : CompletableFuture.<@Nullable Object>completedFuture(copy.get());
                        },
                        cache.pool());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the nested future is composed
    private CompletableFuture<@Nullable Object> runLoader(Call call, Flight<GuardedLoad> mine) {
        CompletableFuture<?> loading;
        try {
            // A load that ended between this call's miss and now has left its value.
            ValueWrapper hit = cache.peek(call.key, call.type, call.transaction);
            if (hit != null) {
                mine.complete(null, null);
                return CompletableFuture.<@Nullable Object>completedFuture(hit.get());
            }
            loading = call.loader.get().copy();
        } catch (RuntimeException | Error e) {
            mine.complete(null, null);
            throw e;
        } finally {
            mine.detachThread();
        }
        return loading.whenComplete((value, failure) -> {
                    if (failure != null) {
                        // One caller's cancellation is not another's failure.
                        mine.complete(Causes.of(failure) instanceof CancellationException ? null : loading, null);
                    }
                })
                .<@Nullable Object>thenCompose(value -> storeApart(call, mine, value));
    }

    /** The loaders that fill the call's pool may wait for this load, so another pool ends it. That pool must not run the caller's stages. */
    private CompletableFuture<@Nullable Object> storeApart(
            Call call, Flight<GuardedLoad> mine, @Nullable Object value) {
        CompletableFuture<@Nullable Object> stored = CompletableFuture.<@Nullable Object>supplyAsync(
                () -> store(call, mine, value), call.offload.apply(cache.storePool()));
        return stored.whenCompleteAsync(
                (same, failure) -> {}, stored.isDone() ? call.offload.apply(call.pool) : call.pool);
    }

    private @Nullable Object store(Call call, Flight<GuardedLoad> mine, @Nullable Object value) {
        try {
            if (!call.isRolledBack.getAsBoolean()) {
                cache.store(mine.load(), value);
            }
        } catch (RuntimeException e) {
            call.onStoreFailure.accept(value, e);
        } finally {
            mine.complete(
                    call.isRolledBack.getAsBoolean()
                            ? null
                            : CompletableFuture.<@Nullable Object>completedFuture(
                                    mine.share(value, mine.load().access())),
                    null);
        }
        return value;
    }
}
