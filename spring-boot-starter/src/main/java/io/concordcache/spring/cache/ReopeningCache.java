package io.concordcache.spring.cache;

import io.concordcache.jcache.CacheHandle;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.DeferredInvalidations;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheException;
import javax.cache.CacheManager;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * Adapts a {@link CacheHandle} as the native cache of a {@link SpringCache}, which Spring never replaces. Thread-safe.
 */
final class ReopeningCache implements Cache<Object, Object> {
    private final CacheManager manager;
    private final CacheHandle<Object, Object> handle;
    private final Supplier<Configuration<Object, Object>> planned;
    private final Runnable beforeUse;
    private volatile boolean wasOpened;

    /**
     * @param planned the configuration with which the cache is created; throws a {@link CacheException} if it must not be
     * @param beforeUse completes the application's set-up of its caches, or throws
     */
    ReopeningCache(
            CacheManager manager, String name, Supplier<Configuration<Object, Object>> planned, Runnable beforeUse) {
        this.manager = manager;
        this.handle = new CacheHandle<>(manager, name, planned, opened -> wasOpened = true);
        this.planned = planned;
        this.beforeUse = beforeUse;
    }

    /** As {@link CacheHandle#call}. */
    <T extends @Nullable Object> T call(Function<ConcordCache<Object, Object>, T> operation) {
        beforeUse.run();
        return handle.call(operation);
    }

    /** As {@link #call} for a change; null if there is no cache to change, because the store has no room to create it. */
    @Nullable
    Boolean change(Predicate<ConcordCache<Object, Object>> change) {
        beforeUse.run();
        try {
            var unused = handle.get();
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

    void run(Consumer<ConcordCache<Object, Object>> operation) {
        var unused = call(cache -> {
            operation.accept(cache);
            return true;
        });
    }

    @Override
    public String getName() {
        return handle.name();
    }

    @Override
    public CacheManager getCacheManager() {
        return manager;
    }

    /** The next use opens it again. */
    @Override
    public void close() {
        if (!isClosed()) {
            run(ConcordCache::close);
        }
    }

    @Override
    public boolean isClosed() {
        return manager.isClosed();
    }

    @Override
    public @Nullable Object get(Object key) {
        return this.<@Nullable Object>call(cache -> cache.get(key));
    }

    @Override
    public Map<Object, Object> getAll(Set<?> keys) {
        return call(cache -> cache.getAll(keys));
    }

    @Override
    public boolean containsKey(Object key) {
        return call(cache -> cache.containsKey(key));
    }

    @Override
    public void loadAll(Set<?> keys, boolean replaceExistingValues, CompletionListener listener) {
        run(cache -> cache.loadAll(keys, replaceExistingValues, listener));
    }

    @Override
    public void put(Object key, Object value) {
        run(cache -> cache.put(key, value));
    }

    @Override
    public @Nullable Object getAndPut(Object key, Object value) {
        return this.<@Nullable Object>call(cache -> cache.getAndPut(key, value));
    }

    @Override
    public void putAll(Map<?, ?> map) {
        run(cache -> cache.putAll(map));
    }

    @Override
    public boolean putIfAbsent(Object key, Object value) {
        return call(cache -> cache.putIfAbsent(key, value));
    }

    @Override
    public boolean remove(Object key) {
        return call(cache -> cache.remove(key));
    }

    @Override
    public boolean remove(Object key, Object oldValue) {
        return call(cache -> cache.remove(key, oldValue));
    }

    @Override
    public @Nullable Object getAndRemove(Object key) {
        return this.<@Nullable Object>call(cache -> cache.getAndRemove(key));
    }

    @Override
    public boolean replace(Object key, Object oldValue, Object newValue) {
        return call(cache -> cache.replace(key, oldValue, newValue));
    }

    @Override
    public boolean replace(Object key, Object value) {
        return call(cache -> cache.replace(key, value));
    }

    @Override
    public @Nullable Object getAndReplace(Object key, Object value) {
        return this.<@Nullable Object>call(cache -> cache.getAndReplace(key, value));
    }

    @Override
    public void removeAll(Set<?> keys) {
        run(cache -> cache.removeAll(keys));
    }

    @Override
    public void removeAll() {
        run(cache -> cache.removeAll());
    }

    @Override
    public void clear() {
        run(cache -> cache.clear());
    }

    /**
     * Returns the planned configuration if the cache cannot be opened now. Micrometer calls this when it binds a new
     * cache, even on an event loop or during an outage.
     */
    @Override
    public <C extends Configuration<Object, Object>> C getConfiguration(Class<C> type) {
        if (!wasOpened && EventLoops.isCurrent() && type.isInstance(planned())) {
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

    @Override
    public <T> T invoke(Object key, EntryProcessor<Object, Object, T> processor, Object... arguments) {
        return call(cache -> cache.invoke(key, processor, arguments));
    }

    @Override
    public <T> Map<Object, EntryProcessorResult<T>> invokeAll(
            Set<?> keys, EntryProcessor<Object, Object, T> processor, Object... arguments) {
        return call(cache -> cache.invokeAll(keys, processor, arguments));
    }

    @Override
    public void registerCacheEntryListener(CacheEntryListenerConfiguration<Object, Object> listener) {
        run(cache -> cache.registerCacheEntryListener(listener));
    }

    @Override
    public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<Object, Object> listener) {
        run(cache -> cache.deregisterCacheEntryListener(listener));
    }

    @Override
    public Iterator<Entry<Object, Object>> iterator() {
        return call(cache -> cache.iterator());
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return call(cache -> cache.unwrap(type));
    }
}
