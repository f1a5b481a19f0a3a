package io.concordcache.annotations;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.annotation.GeneratedCacheKey;
import javax.cache.configuration.CompleteConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * The cache operations beyond JSR-107 that annotated methods need. Concord guards loads against stale puts; with other
 * providers a load is a plain put.
 */
interface CacheAccess {
    /**
     * Returns the access for a cache. A wrapper around a Concord cache is treated as another provider, since it may
     * change keys.
     */
    static CacheAccess of(Cache<GeneratedCacheKey, ?> cache) {
        @SuppressWarnings("unchecked") // the cache checks its values
        Cache<GeneratedCacheKey, Object> untyped = (Cache<GeneratedCacheKey, Object>) cache;
        CacheAccess concord = Standard.HAS_CONCORD ? ConcordAccess.of(untyped) : null;
        return concord == null ? new Standard(untyped) : concord;
    }

    /**
     * A load in progress.
     *
     * @param prepare takes the value and returns the action that stores it; the action returns false if it skipped a
     *     possibly stale value
     * @param isCurrent whether the key is absent and has not been written since the load began
     */
    record Load(Function<Object, BooleanSupplier> prepare, BooleanSupplier isCurrent) {}

    /** Begins a load after a miss. */
    Load beginLoad(GeneratedCacheKey key, Duration snapshotAge);

    /** Begins a load that replaces the present entry. */
    Load beginReload(GeneratedCacheKey key, Duration snapshotAge);

    /** Removes an entry without calling a writer; does nothing if that is impossible. */
    void invalidate(GeneratedCacheKey key);

    /** Declares a value type of the cache to Concord. Does nothing for other providers. */
    static void declareValueType(Cache<?, ?> cache, Type type) {
        if (Standard.HAS_CONCORD) {
            ConcordAccess.declareValueType(cache, type);
        }
    }

    /** Returns whether the failure means that Concord's store is unavailable. Always false for other providers. */
    static boolean isOutage(Throwable failure) {
        return Standard.HAS_CONCORD && ConcordAccess.isOutage(failure);
    }

    /** Returns whether Concord's store rejected a value or a cache because it is full. The provider logs this. */
    static boolean isStoreFull(Throwable failure) {
        return Standard.HAS_CONCORD && ConcordAccess.isStoreFull(failure);
    }

    /**
     * Runs a cache update. If it fails because of an outage, the stale entry is removed once the store is available
     * again.
     *
     * @param key null if the update affects all entries
     */
    static void change(Cache<GeneratedCacheKey, ?> cache, @Nullable GeneratedCacheKey key, Runnable change) {
        try {
            change.run();
        } catch (RuntimeException e) {
            if (isOutage(e)) {
                ConcordAccess.invalidateLater(cache, key);
            }
            throw e;
        }
    }

    /** Returns an unconditional put. If the store is full, the put removes the old value instead and returns false. */
    static Function<Object, BooleanSupplier> plainPut(Cache<GeneratedCacheKey, Object> cache, GeneratedCacheKey key) {
        return value -> () -> {
            try {
                cache.put(key, value);
                return true;
            } catch (CacheException e) {
                if (!isStoreFull(e)) {
                    throw e;
                }
                of(cache).invalidate(key);
                return false;
            }
        };
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    static boolean writesThrough(Cache<GeneratedCacheKey, ?> cache) {
        try {
            CompleteConfiguration<?, ?> configuration = cache.getConfiguration(CompleteConfiguration.class);
            return configuration.isWriteThrough() && configuration.getCacheWriterFactory() != null;
        } catch (IllegalArgumentException e) {
            return false; // only a complete configuration can name a writer
        }
    }

    /** The implementation that uses only JSR-107 operations. */
    record Standard(Cache<GeneratedCacheKey, Object> cache) implements CacheAccess {
        private static final boolean HAS_CONCORD = hasConcord();

        private static boolean hasConcord() {
            try {
                Class.forName("io.concordcache.jcache.Load", false, CacheAccess.class.getClassLoader());
                return true;
            } catch (ClassNotFoundException e) {
                return false;
            }
        }

        @Override
        public Load beginLoad(GeneratedCacheKey key, Duration snapshotAge) {
            return new Load(plainPut(cache, key), () -> true);
        }

        @Override
        public Load beginReload(GeneratedCacheKey key, Duration snapshotAge) {
            return beginLoad(key, snapshotAge);
        }

        @Override
        public void invalidate(GeneratedCacheKey key) {
            if (!writesThrough(cache)) {
                cache.remove(key);
            }
        }
    }
}
