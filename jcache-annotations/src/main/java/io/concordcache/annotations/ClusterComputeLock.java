package io.concordcache.annotations;

import io.concordcache.transactions.CacheFailures;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lock of {@link ComputeOnce.Scope#CLUSTER}: an expiring entry in a second cache, which any provider can hold. */
final class ClusterComputeLock {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterComputeLock.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long LAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private ClusterComputeLock() {}

    /** Returns the result that the holder of the lock has cached, or else computes it: under the lock, or without it after the deadline. */
    static @Nullable Object compute(Cache<?, ?> cache, GeneratedCacheKey key, ComputeOnce once, Loader loader)
            throws Exception {
        Cache<GeneratedCacheKey, String> locks = unlessFull(() -> locks(cache, once.deadlineMillis()));
        if (locks == null) {
            return loader.compute();
        }
        String token = UUID.randomUUID().toString();
        long start = System.nanoTime();
        long deadline = TimeUnit.MILLISECONDS.toNanos(once.deadlineMillis());
        long pause = FIRST_PAUSE_NANOS;
        while (true) {
            Boolean isLocked = unlessFull(() -> locks.putIfAbsent(key, token));
            if (isLocked == null) {
                return loader.compute();
            }
            if (isLocked) {
                break;
            }
            Object found = loader.lookUp();
            if (found != null) {
                return found;
            }
            if (System.nanoTime() - start > deadline) {
                return loader.compute();
            }
            LockSupport.parkNanos(pause);
            pause = Math.min(LAST_PAUSE_NANOS, pause * 2);
            if (Thread.interrupted()) {
                throw interrupted(new InterruptedException("interrupted"));
            }
        }
        try {
            Object found = loader.lookUp();
            return found == null ? loader.compute() : found;
        } finally {
            unlock(locks, key, token);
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
            LOG.warn(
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

    static CacheException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new CacheException("interrupted while waiting for another call to compute the result", e);
    }
}
