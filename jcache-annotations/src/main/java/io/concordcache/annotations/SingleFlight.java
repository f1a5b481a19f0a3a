package io.concordcache.annotations;

import io.concordcache.transactions.CacheFailures;
import java.io.InterruptedIOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.jspecify.annotations.Nullable;

/** Implements {@link ComputeOnce} by tracking the computations in flight for each cache and key. Thread-safe. */
final class SingleFlight {
    private static final System.Logger LOG = System.getLogger(SingleFlight.class.getName());
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    /** After waiting for this many computations without a usable result, a call runs the method itself. */
    private static final int MAX_WAITS = 2;

    /** Causes may form a cycle. */
    private static final int MAX_CAUSES = 32;

    private final Map<FlightKey, Flight> flights = new ConcurrentHashMap<>();

    private record FlightKey(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key) {}

    private static final class Flight {
        final Loader search;
        final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();

        /** The thread that runs the method; null once an asynchronous one has returned. */
        volatile @Nullable Thread owner = Thread.currentThread();

        Flight(Loader search) {
            this.search = search;
        }

        boolean isMine() {
            return Thread.currentThread().equals(owner);
        }
    }

    /**
     * Reports a cancelled subscription, or replaces a failure that an interrupt of the computing thread may have caused,
     * so that waiters retry instead of failing.
     */
    static final class AbandonedException extends Exception {
        private static final long serialVersionUID = 1;
    }

    /** The lookup and computation of one call. */
    interface Loader {
        /** Returns the cached result, or null if there is none. Throws a cached exception. */
        @Nullable
        Object lookUp() throws Exception;

        /** Runs the method and caches its result. */
        @Nullable
        Object compute() throws Exception;

        /** Returns whether the uncached result of {@link #compute} is still current. May block. */
        boolean isCurrent();

        /** Returns whether {@link #compute} has begun. */
        boolean hasBegun();
    }

    /**
     * Runs one computation per key at a time; concurrent calls wait for it until the deadline. A computation that was
     * already in flight when a call arrived may have read data from before a removal, so its result or failure is used
     * only if it is cached or still current.
     */
    @Nullable
    Object run(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, ComputeOnce once, Loader search)
            throws Exception {
        FlightKey place = new FlightKey(cache, key);
        long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(once.deadlineMillis());
        for (int waits = 0; waits < MAX_WAITS; waits++) {
            Flight mine = new Flight(search);
            Flight other = flights.putIfAbsent(place, mine);
            if (other == null) {
                return lead(place, mine, once);
            }
            if (other.isMine()) {
                return search.compute(); // a recursive call
            }
            try {
                Object computed = other.result.get(deadline - System.nanoTime(), TimeUnit.NANOSECONDS);
                // Prefer the cached value, which is what a later caller would get.
                Object cached = search.lookUp();
                if (cached != null || other.search.isCurrent()) {
                    return cached == null ? computed : cached;
                }
            } catch (TimeoutException e) {
                return search.compute();
            } catch (ExecutionException e) {
                Object cached = search.lookUp();
                if (cached != null) {
                    return cached;
                }
                if (!(e.getCause() instanceof AbandonedException) && other.search.isCurrent()) {
                    throw asException(e.getCause() == null ? e : e.getCause());
                }
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
        }
        return search.compute();
    }

    private @Nullable Object lead(FlightKey place, Flight mine, ComputeOnce once) throws Exception {
        try {
            // A computation that finished since this call's miss may have cached its result.
            Object found = mine.search.lookUp();
            if (found == null) {
                found = once.scope() == ComputeOnce.Scope.CLUSTER
                        ? computeWithClusterLock(place, once, mine.search)
                        : mine.search.compute();
            }
            complete(place, mine, found, null);
            return found;
        } catch (Throwable e) {
            complete(place, mine, null, isCausedByInterrupt(e) ? new AbandonedException() : e);
            throw e;
        }
    }

    /** Completes a flight. Removes it first, so that a waiter that retries does not find it again. */
    private void complete(FlightKey place, Flight flight, @Nullable Object result, @Nullable Throwable failure) {
        flights.remove(place, flight);
        if (failure == null) {
            flight.result.complete(result);
        } else {
            flight.result.completeExceptionally(failure);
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
            Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key, ComputeOnce once, Loader search)
            throws Exception {
        return runStage(new FlightKey(cache, key), once, search, 0);
    }

    /** @param waits the number of flights this call has waited for without a usable result */
    private CompletionStage<?> runStage(FlightKey place, ComputeOnce once, Loader search, int waits) throws Exception {
        Flight mine = new Flight(search);
        Flight other = flights.putIfAbsent(place, mine);
        if (other != null) {
            if (other.isMine() || waits >= MAX_WAITS) {
                return Stages.of(search::compute);
            }
            // Decided now, while the method can still run in its caller's thread. A later removal is concurrent with
            // this call.
            if (!other.search.hasBegun() || other.search.isCurrent()) {
                return follow(place, other, once, search, waits);
            }
            flights.replace(place, other, mine);
        }
        CompletionStage<?> stage;
        try {
            Object found = search.lookUp();
            stage = found == null ? (CompletionStage<?>) search.compute() : CompletableFuture.completedFuture(found);
        } catch (Throwable e) {
            complete(place, mine, null, isCausedByInterrupt(e) ? new AbandonedException() : e);
            throw e;
        } finally {
            mine.owner = null;
        }
        return Objects.<CompletionStage<?>>requireNonNullElse(stage, CompletableFuture.completedFuture(null))
                .whenComplete((value, failure) -> complete(place, mine, value, failure))
                .thenApply(value -> value); // cancellation by the caller must not prevent the flight's completion
    }

    @SuppressWarnings("FutureReturnValueIgnored") // it is returned
    private CompletionStage<@Nullable Object> follow(
            FlightKey place, Flight leader, ComputeOnce once, Loader search, int waits) {
        return leader.result
                .copy()
                .orTimeout(once.deadlineMillis(), TimeUnit.MILLISECONDS)
                // Async, to keep this work off the JDK's single timeout thread.
                .handleAsync((computed, failure) -> Stages.of(() -> {
                    if (!leader.result.isDone()) {
                        return search.compute();
                    }
                    Object cached = search.lookUp();
                    if (cached != null) {
                        return CompletableFuture.completedFuture(cached);
                    }
                    boolean isAbandoned = AsyncCompletions.unwrapped(failure) instanceof AbandonedException;
                    return !isAbandoned && leader.search.hasBegun()
                            ? leader.result.copy()
                            : runStage(place, once, search, waits + 1);
                }))
                .thenCompose(stage -> stage);
    }

    private static @Nullable Object computeWithClusterLock(FlightKey place, ComputeOnce once, Loader search)
            throws Exception {
        Cache<GeneratedCacheKey, String> locks = unlessFull(() -> locks(place.cache, once.deadlineMillis()));
        if (locks == null) {
            return search.compute();
        }
        String token = UUID.randomUUID().toString();
        long start = System.nanoTime();
        long deadline = TimeUnit.MILLISECONDS.toNanos(once.deadlineMillis());
        long pause = FIRST_PAUSE_NANOS;
        while (true) {
            Boolean isLocked = unlessFull(() -> locks.putIfAbsent(place.key, token));
            if (isLocked == null) {
                return search.compute();
            }
            if (isLocked) {
                break;
            }
            Object found = search.lookUp();
            if (found != null) {
                return found;
            }
            if (System.nanoTime() - start > deadline) {
                return search.compute();
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(LAST_PAUSE_NANOS, pause * 2);
            if (Thread.interrupted()) {
                throw interrupted(new InterruptedException("interrupted"));
            }
        }
        try {
            Object found = search.lookUp();
            return found == null ? search.compute() : found;
        } finally {
            unlock(locks, place.key, token);
        }
    }

    /** Returns null if the store is too full for the lock; each process then runs the method itself. */
    private static <T> @Nullable T unlessFull(Supplier<T> step) {
        try {
            return step.get();
        } catch (CacheException e) {
            if (CacheFailures.isStoreFull(e)) {
                return null;
            }
            throw e;
        }
    }

    private static void unlock(Cache<GeneratedCacheKey, String> locks, GeneratedCacheKey key, String token) {
        try {
            // Remove only this call's lock: after the deadline another call may hold it.
            locks.remove(key, token);
        } catch (RuntimeException e) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "could not release the lock for " + key + " in the cache '" + locks.getName()
                            + "'; it expires at its deadline",
                    e);
        }
    }

    private static Cache<GeneratedCacheKey, String> locks(Cache<?, ?> cache, long deadlineMillis) {
        CacheManager manager = cache.getCacheManager();
        String name = cache.getName() + ".locks-" + deadlineMillis;
        Cache<GeneratedCacheKey, String> locks = manager.getCache(name, GeneratedCacheKey.class, String.class);
        if (locks != null) {
            return locks;
        }
        try {
            return manager.createCache(
                    name,
                    new MutableConfiguration<GeneratedCacheKey, String>()
                            .setTypes(GeneratedCacheKey.class, String.class)
                            .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(
                                    new Duration(TimeUnit.MILLISECONDS, deadlineMillis))));
        } catch (CacheException e) {
            Cache<GeneratedCacheKey, String> meanwhile = manager.getCache(name, GeneratedCacheKey.class, String.class);
            if (meanwhile != null) {
                return meanwhile;
            }
            throw e;
        }
    }

    private static CacheException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CacheException("interrupted while waiting for another call to compute the result", e);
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
