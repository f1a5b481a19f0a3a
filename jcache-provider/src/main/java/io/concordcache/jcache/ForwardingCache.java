package io.concordcache.jcache;

import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import javax.cache.CacheException;
import javax.cache.configuration.CacheEntryListenerConfiguration;
import javax.cache.configuration.Configuration;
import javax.cache.integration.CompletionListener;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * A cache that forwards each call to the instance that is open at that time; {@link #unwrap} returns that instance. For
 * Concord's other modules; not API.
 */
public abstract non-sealed class ForwardingCache<K, V> extends ConcordCache<K, V> {
    /** Does not block or access the store. */
    protected ForwardingCache(ConcordCacheManager manager, String name) {
        super(manager, name);
    }

    /** Applies an operation to the open cache, as {@link CacheHandle#call} does. */
    protected abstract <T extends @Nullable Object> T call(Function<ConcordCache<K, V>, T> operation);

    /** As {@link #call}, for an operation without a result. */
    public final void run(Consumer<ConcordCache<K, V>> operation) {
        var _ = call(cache -> {
            operation.accept(cache);
            return true;
        });
    }

    /** Retries once if the operation finds the cache destroyed. A retry is a new call in the order of its key. */
    private <T extends @Nullable Object> CompletionStage<T> callAsync(
            Function<ConcordCache<K, V>, CompletionStage<T>> operation) {
        try {
            return call(cache -> operation.apply(cache).exceptionallyCompose(failure -> {
                if (failure.getCause() instanceof IllegalStateException cause && CacheHandle.isGone(cache, cause)) {
                    cache.close();
                    return call(operation);
                }
                return CompletableFuture.failedStage(failure);
            }));
        } catch (CacheException e) {
            return CompletableFuture.failedStage(e);
        }
    }

    @Override
    public V get(K key) {
        return call(cache -> cache.get(key));
    }

    @Override
    public V get(K key, ReadLevel level) {
        return call(cache -> cache.get(key, level));
    }

    @Override
    public Map<K, V> getAll(Set<? extends K> keys) {
        return call(cache -> cache.getAll(keys));
    }

    @Override
    public boolean containsKey(K key) {
        return call(cache -> cache.containsKey(key));
    }

    @Override
    public void loadAll(
            Set<? extends K> keys, boolean replaceExistingValues, @Nullable CompletionListener completionListener) {
        run(cache -> cache.loadAll(keys, replaceExistingValues, completionListener));
    }

    @Override
    public void put(K key, V value) {
        run(cache -> cache.put(key, value));
    }

    @Override
    public V getAndPut(K key, V value) {
        return call(cache -> cache.getAndPut(key, value));
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        run(cache -> cache.putAll(map));
    }

    @Override
    public boolean putIfAbsent(K key, V value) {
        return call(cache -> cache.putIfAbsent(key, value));
    }

    @Override
    public boolean remove(K key) {
        return call(cache -> cache.remove(key));
    }

    @Override
    public boolean remove(K key, V oldValue) {
        return call(cache -> cache.remove(key, oldValue));
    }

    @Override
    public V getAndRemove(K key) {
        return call(cache -> cache.getAndRemove(key));
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        return call(cache -> cache.replace(key, oldValue, newValue));
    }

    @Override
    public boolean replace(K key, V value) {
        return call(cache -> cache.replace(key, value));
    }

    @Override
    public V getAndReplace(K key, V value) {
        return call(cache -> cache.getAndReplace(key, value));
    }

    @Override
    public void removeAll(Set<? extends K> keys) {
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

    @Override
    public <T> T invoke(K key, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        return call(cache -> cache.invoke(key, entryProcessor, arguments));
    }

    @Override
    public <T> Map<K, EntryProcessorResult<T>> invokeAll(
            Set<? extends K> keys, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        return call(cache -> cache.invokeAll(keys, entryProcessor, arguments));
    }

    @Override
    public void registerCacheEntryListener(CacheEntryListenerConfiguration<K, V> listenerConfiguration) {
        run(cache -> cache.registerCacheEntryListener(listenerConfiguration));
    }

    @Override
    public void deregisterCacheEntryListener(CacheEntryListenerConfiguration<K, V> listenerConfiguration) {
        run(cache -> cache.deregisterCacheEntryListener(listenerConfiguration));
    }

    @Override
    public Iterator<Entry<K, V>> iterator() {
        return call(cache -> cache.iterator());
    }

    @Override
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        return this.<@Nullable V>call(cache -> cache.get(key, loader));
    }

    @Override
    public Load<V> beginLoad(K key) {
        return call(cache -> cache.beginLoad(key));
    }

    @Override
    public Load<V> beginLoad(K key, Duration sourceAge) {
        return call(cache -> cache.beginLoad(key, sourceAge));
    }

    @Override
    public Load<V> beginLoadSince(K key, LoadMark mark) {
        return call(cache -> cache.beginLoadSince(key, mark));
    }

    @Override
    public Load<V> beginReload(K key, Duration sourceAge) {
        return call(cache -> cache.beginReload(key, sourceAge));
    }

    @Override
    public boolean invalidate(K key) {
        return call(cache -> cache.invalidate(key));
    }

    @Override
    public long invalidateIf(Predicate<? super K> keyPredicate) {
        return call(cache -> cache.invalidateIf(keyPredicate));
    }

    @Override
    public long eventGaps() {
        return call(cache -> cache.eventGaps());
    }

    @Override
    public LoadStatistics loadStatistics() {
        return call(cache -> cache.loadStatistics());
    }

    @Override
    public void put(K key, V value, Duration timeToLive) {
        run(cache -> cache.put(key, value, timeToLive));
    }

    @Override
    public boolean touch(K key, Duration timeToLive) {
        return call(cache -> cache.touch(key, timeToLive));
    }

    @Override
    public Optional<Duration> remainingTtl(K key) {
        return call(cache -> cache.remainingTtl(key));
    }

    @Override
    public Optional<Versioned<V>> getVersioned(K key) {
        return call(cache -> cache.getVersioned(key));
    }

    @Override
    public NearCacheStatistics nearCacheStatistics() {
        return call(cache -> cache.nearCacheStatistics());
    }

    @Override
    public boolean replace(K key, long version, V value) {
        return call(cache -> cache.replace(key, version, value));
    }

    @Override
    public CompletionStage<@Nullable V> getAsync(K key) {
        return this.<@Nullable V>callAsync(cache -> cache.getAsync(key));
    }

    @Override
    public CompletionStage<Void> putAsync(K key, V value) {
        return callAsync(cache -> cache.putAsync(key, value));
    }

    @Override
    public CompletionStage<Boolean> removeAsync(K key) {
        return callAsync(cache -> cache.removeAsync(key));
    }

    @Override
    public <C extends Configuration<K, V>> C getConfiguration(Class<C> type) {
        return call(cache -> cache.getConfiguration(type));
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
        return getCacheManager().isClosed();
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return call(cache -> cache.unwrap(type));
    }
}
