package io.concordcache.annotations;

import io.concordcache.spi.CacheAccess;
import io.concordcache.transactions.InFlightLoads;
import io.concordcache.transactions.InFlightLoads.Flight;
import io.concordcache.transactions.Providers;
import io.concordcache.transactions.SharedResult;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.GeneratedCacheKey;
import org.jspecify.annotations.Nullable;

/** Implements {@link ComputeOnce} by tracking the computations in flight for each cache and key. Thread-safe. */
final class SingleFlight {
    /** After waiting for this many computations without a usable result, a call runs the method itself. */
    private static final int MAX_WAITS = 2;

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    private final InFlightLoads<Loader> flights = new InFlightLoads<>();

    private record FlightKey(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key) {}

    /**
     * Reports a cancelled subscription, or replaces a failure that an interrupt of the computing thread may have caused,
     * so that waiters retry instead of failing.
     */
    static final class AbandonedException extends Exception {
        private static final long serialVersionUID = 1;

        AbandonedException() {}

        /** For work that has begun, and may continue. */
        AbandonedException(CancellationException cause) {
            super(cause);
        }
    }

    /**
     * Runs one computation per key at a time; concurrent calls wait for it until the deadline. A computation that was
     * already in flight when a call arrived may have read data from before a removal, so its result or failure is used
     * only if it is cached or still current.
     */
    @Nullable
    Object run(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, ComputeOnce once, Loader loader)
            throws Exception {
        FlightKey id = new FlightKey(cache, key);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(once.deadlineMillis());
        for (int waits = 0; waits < MAX_WAITS; waits++) {
            Flight<Loader> mine = flights.newFlight(id, loader);
            Flight<Loader> other = mine.register();
            if (other == null) {
                return lead(id, mine, once);
            }
            if (other.isOnCurrentThread()) {
                return loader.compute(); // a recursive call
            }
            try {
                Object computed = other.result().get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                // Prefer the cached value, which is what a later caller would get.
                Object cached = loader.lookUp();
                if (cached != null) {
                    return cached;
                }
                if (other.load().isCurrent()) {
                    if (!(computed instanceof SharedResult shared)) {
                        return null;
                    }
                    Object copy = shared.copy();
                    return copy == null ? loader.compute() : copy;
                }
            } catch (TimeoutException e) {
                return loader.compute();
            } catch (ExecutionException e) {
                Object cached = loader.lookUp();
                if (cached != null) {
                    return cached;
                }
                if (!(e.getCause() instanceof AbandonedException)
                        && other.load().isCurrent()) {
                    throw asException(e.getCause() == null ? e : e.getCause());
                }
            } catch (InterruptedException e) {
                throw ClusterComputeLock.interrupted(e);
            }
        }
        return loader.compute();
    }

    private @Nullable Object lead(FlightKey id, Flight<Loader> mine, ComputeOnce once) throws Exception {
        try {
            CacheAccess access = Providers.access(id.cache);
            // A computation that finished since this call's miss may have cached its result.
            Object found = mine.load().lookUp();
            if (found == null) {
                found = once.scope() == ComputeOnce.Scope.CLUSTER
                        ? ClusterComputeLock.compute(id.cache, id.key, once, mine.load())
                        : mine.load().compute();
            }
            mine.complete(mine.share(found, access), null);
            return found;
        } catch (Throwable e) {
            mine.complete(null, isCausedByInterrupt(e) ? new AbandonedException() : e);
            throw e;
        }
    }

    private static boolean isCausedByInterrupt(Throwable failure) {
        return Thread.currentThread().isInterrupted()
                || Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                        .limit(MAX_CAUSES)
                        .anyMatch(cause -> cause instanceof InterruptedException
                                || cause instanceof ClosedByInterruptException
                                || cause.getClass() == InterruptedIOException.class); // its subclasses are timeouts
    }

    /**
     * The non-blocking variant of {@link #run} for asynchronous methods. {@code compute} caches the result before its
     * stage completes.
     */
    CompletionStage<?> runStage(
            Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, ComputeOnce once, Loader loader)
            throws Exception {
        return runStage(new FlightKey(cache, key), once, loader, 0);
    }

    /** @param waits the number of flights this call has waited for without a usable result */
    private CompletionStage<?> runStage(FlightKey id, ComputeOnce once, Loader loader, int waits) throws Exception {
        CacheAccess access = Providers.access(id.cache);
        Flight<Loader> mine = flights.newFlight(id, loader);
        Flight<Loader> other = mine.register();
        if (other != null) {
            if (other.isOnCurrentThread() || waits >= MAX_WAITS) {
                return Stages.of(loader::compute);
            }
            // Decided now, while the method can still run in its caller's thread. A later removal is concurrent with
            // this call.
            if (!other.load().hasBegun() || other.load().isCurrent()) {
                return follow(id, other, once, loader, waits);
            }
            mine.supersede(other);
        }
        CompletionStage<?> stage;
        try {
            Object found = loader.lookUp();
            stage = found == null ? (CompletionStage<?>) loader.compute() : CompletableFuture.completedFuture(found);
        } catch (Throwable e) {
            mine.complete(null, isCausedByInterrupt(e) ? new AbandonedException() : e);
            throw e;
        } finally {
            mine.detachThread();
        }
        return Objects.<CompletionStage<?>>requireNonNullElse(stage, CompletableFuture.completedFuture(null))
                .whenComplete((value, failure) -> mine.complete(mine.share(value, access), failure))
                .thenApply(value -> value); // cancellation by the caller must not prevent the flight's completion
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is returned
    private CompletionStage<@Nullable Object> follow(
            FlightKey id, Flight<Loader> leader, ComputeOnce once, Loader loader, int waits) {
        Follower follower = new Follower();
        return follower.follow(leader.result())
                .orTimeout(once.deadlineMillis(), TimeUnit.MILLISECONDS)
                // Async, to keep this work off the JDK's single timeout thread.
                .handleAsync(
                        (computed, failure) -> Stages.of(() -> {
                            if (!leader.result().isDone()) {
                                return loader.compute();
                            }
                            Object cached = loader.lookUp();
                            if (cached != null) {
                                return CompletableFuture.completedFuture(cached);
                            }
                            boolean isAbandoned = AsyncCompletions.unwrapped(failure) instanceof AbandonedException;
                            return !isAbandoned && leader.load().hasBegun()
                                    ? leader.result()
                                            .<@Nullable Object>thenApply(result -> result instanceof SharedResult shared
                                                    ? shared.copyOrOriginal()
                                                    : null)
                                    : runStage(id, once, loader, waits + 1);
                        }),
                        follower::resume)
                .thenCompose(stage -> stage);
    }

    static Exception asException(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return failure instanceof Exception exception
                ? exception
                : new CacheException("the method threw a Throwable that is neither an Exception nor an Error", failure);
    }
}
