package io.concordcache.spring.cache;

import io.concordcache.jcache.CacheHandle;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.DeferredInvalidations;
import io.concordcache.jcache.ForwardingCache;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.Cache;

/**
 * Adapts a {@link CacheHandle} as the native cache of a {@link SpringCache}, which Spring never replaces. Thread-safe.
 */
final class ReopeningCache extends ForwardingCache<Object, Object> {
    private final CacheHandle<Object, Object> handle;
    private final Supplier<Configuration<Object, Object>> planned;
    private final Runnable beforeUse;
    private volatile boolean wasOpened;
    private volatile @Nullable Cache adapter;

    /**
     * @param planned the configuration with which the cache is created; throws a {@link CacheException} if it must not be
     * @param beforeCreation runs before the cache is created with that configuration
     * @param beforeUse completes the application's set-up of its caches, or throws
     */
    ReopeningCache(
            CacheManager manager,
            String name,
            Supplier<Configuration<Object, Object>> planned,
            Runnable beforeCreation,
            Runnable beforeUse) {
        super(manager.unwrap(ConcordCacheManager.class), name);
        Supplier<Configuration<Object, Object>> creation = () -> {
            beforeCreation.run();
            return planned.get();
        };
        this.handle = new CacheHandle<>(manager, name, creation, opened -> wasOpened = true);
        this.planned = planned;
        this.beforeUse = beforeUse;
    }

    /** Returns Spring's cache whose native cache this is. */
    @Nullable
    Cache adapter() {
        return adapter;
    }

    void setAdapter(Cache adapter) {
        this.adapter = adapter;
    }

    @Override
    protected <T extends @Nullable Object> T call(Function<ConcordCache<Object, Object>, T> operation) {
        beforeUse.run();
        return handle.call(operation);
    }

    /** As {@link #call} for a change; null if there is no cache to change, because the store has no room to create it. */
    @Nullable
    Boolean change(Predicate<ConcordCache<Object, Object>> change) {
        beforeUse.run();
        try {
            var _ = handle.get();
        } catch (CacheRejectedException e) {
            boolean needsWriter =
                    planned() instanceof CompleteConfiguration<?, ?> complete && complete.isWriteThrough();
            if (CacheRejectedException.isStoreFull(e) && !needsWriter) {
                return null;
            }
            throw e;
        }
        return handle.call(change::test);
    }

    /**
     * Returns the planned configuration if the cache is not open, or cannot be reached now. Micrometer calls this when it binds a new
     * cache, even on an event loop or during an outage.
     */
    @Override
    public <C extends Configuration<Object, Object>> C getConfiguration(Class<C> type) {
        if (!wasOpened
                && (EventLoops.isCurrent() || !CacheSetup.isOpen(getCacheManager(), getName()))
                && type.isInstance(planned())) {
            return type.cast(planned());
        }
        try {
            return call(cache -> cache.getConfiguration(type));
        } catch (RuntimeException e) {
            if ((DeferredInvalidations.isTransient(e) || CacheRejectedException.isStoreFull(e))
                    && type.isInstance(planned())) {
                return type.cast(planned());
            }
            throw e;
        }
    }

    private Configuration<Object, Object> planned() {
        try {
            return planned.get();
        } catch (CacheException e) {
            return new MutableConfiguration<>(); // this instance would not create it
        }
    }
}
