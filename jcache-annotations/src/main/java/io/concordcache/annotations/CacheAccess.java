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

/** What annotated methods need of a cache beyond JSR-107. Concord guards loads; with other providers they are plain puts. */
interface CacheAccess {
    /** The access to this cache. A wrapper around a Concord cache counts as another provider, since it may change keys. */
    static CacheAccess of(Cache<GeneratedCacheKey, ?> cache) {
        @SuppressWarnings("unchecked") // the cache checks its values
        Cache<GeneratedCacheKey, Object> untyped = (Cache<GeneratedCacheKey, Object>) cache;
        CacheAccess concord = Standard.HAS_CONCORD ? ConcordAccess.of(untyped) : null;
        return concord == null ? new Standard(untyped) : concord;
    }

    /**
     * A value that is being computed.
     *
     * @param prepare takes the value, and returns what stores it; that returns false if the value may be stale, and was not stored
     * @param isCurrent whether the key is absent and has not been written since the computation began
     */
    record Load(Function<Object, BooleanSupplier> prepare, BooleanSupplier isCurrent) {}

    /** Begins a load after a miss. */
    Load beginLoad(GeneratedCacheKey key, Duration snapshotAge);

    /** Begins a load that replaces the present entry. */
    Load beginReload(GeneratedCacheKey key, Duration snapshotAge);

    /** Removes an entry without calling a writer; does nothing if that is impossible. */
    void invalidate(GeneratedCacheKey key);

    /** Tells Concord a type of the cache's values. Does nothing for other providers. */
    static void declareValueType(Cache<?, ?> cache, Type type) {
        if (Standard.HAS_CONCORD) {
            ConcordAccess.declareValueType(cache, type);
        }
    }

    /** Whether Concord's store did not answer. Failures of other providers do not say. */
    static boolean isOutage(Throwable failure) {
        return Standard.HAS_CONCORD && ConcordAccess.isOutage(failure);
    }

    /** Whether Concord's store has no room for a value or a cache. The provider logs that. */
    static boolean isStoreFull(Throwable failure) {
        return Standard.HAS_CONCORD && ConcordAccess.isStoreFull(failure);
    }

    /**
     * Runs a change of the cache. If an outage fails it, the stale entry is removed when the store is back.
     *
     * @param key null for a change of all entries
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

    /** Stores whatever has happened to the key. In a full store it removes the old value instead, and returns false. */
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

    /** By JSR-107 alone. */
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
