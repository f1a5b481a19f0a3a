package io.concordcache.jcache;

import io.concordcache.jcache.operation.ReadPath;
import io.concordcache.raft.commit.ReadDeadline;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.Tracing;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.processor.EntryProcessor;
import javax.cache.processor.EntryProcessorResult;
import org.jspecify.annotations.Nullable;

/**
 * A cache that records a span for each call, except for near-cache hits of {@code get(key)}. Iterators are traced only through their store
 * requests.
 */
final class TracedCache<K, V> extends ConcordCache<K, V> {
    private final Tracing tracing;

    private TracedCache(
            ConcordCacheManager manager,
            CacheInfo info,
            ConcordConfiguration<K, V> configuration,
            CacheCallbacks<K, V> objects,
            Tracing tracing) {
        super(manager, info, configuration, objects);
        this.tracing = tracing;
    }

    /** A factory method, so that the JVM can verify callers without loading this class. */
    static <K, V> ConcordCache<K, V> of(
            ConcordCacheManager manager,
            CacheInfo info,
            ConcordConfiguration<K, V> configuration,
            CacheCallbacks<K, V> objects,
            Tracing tracing) {
        return new TracedCache<>(manager, info, configuration, objects, tracing);
    }

    @Override
    <T extends @Nullable Object> T traced(String operation, Supplier<T> call) {
        Tracing.Step span = tracing.call(operation, getName());
        Throwable failure = null;
        try (Tracing.Scope entered = span.enter()) {
            return call.get();
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        } finally {
            span.end(failure);
        }
    }

    private void traced(String operation, Runnable call) {
        this.<@Nullable Object>traced(operation, () -> {
            call.run();
            return null;
        });
    }

    @Override
    void recordReads(int hits, int misses, long started) {
        super.recordReads(hits, misses, started);
        tracing.found(hits, misses);
    }

    @Override
    Tracing tracing() {
        return tracing;
    }

    @Override
    @Nullable
    V read(K key, @Nullable ReadLevel level, ReadPath.@Nullable HitListener<K> hits, @Nullable ReadDeadline deadline) {
        V near = readNear(key, level, hits);
        return near != null ? near : this.<@Nullable V>traced("get", () -> super.read(key, level, hits, deadline));
    }

    @Override
    public @Nullable V get(K key, Function<? super K, ? extends @Nullable V> loader) {
        return this.<@Nullable V>traced("get", () -> super.get(key, loader));
    }

    @Override
    boolean storeLoaded(K key, Supplier<Boolean> store) {
        return traced("put", () -> super.storeLoaded(key, store));
    }

    @Override
    public boolean invalidate(K key) {
        return traced("remove", () -> super.invalidate(key));
    }

    @Override
    public long invalidateIf(Predicate<? super K> keyPredicate) {
        return traced("removeAll", () -> super.invalidateIf(keyPredicate));
    }

    @Override
    public Map<K, V> getAll(Set<? extends K> keys) {
        return traced("getAll", () -> super.getAll(keys));
    }

    @Override
    public boolean containsKey(K key) {
        return traced("containsKey", () -> {
            boolean found = super.containsKey(key);
            tracing.found(found ? 1 : 0, found ? 0 : 1);
            return found;
        });
    }

    @Override
    public void put(K key, V value) {
        traced("put", () -> super.put(key, value));
    }

    @Override
    public void put(K key, V value, Duration timeToLive) {
        traced("put", () -> super.put(key, value, timeToLive));
    }

    @Override
    public V getAndPut(K key, V value) {
        return traced("getAndPut", () -> super.getAndPut(key, value));
    }

    @Override
    public void putAll(Map<? extends K, ? extends V> map) {
        traced("putAll", () -> super.putAll(map));
    }

    @Override
    public boolean putIfAbsent(K key, V value) {
        return traced("putIfAbsent", () -> super.putIfAbsent(key, value));
    }

    @Override
    public boolean remove(K key) {
        return traced("remove", () -> super.remove(key));
    }

    @Override
    public boolean remove(K key, V oldValue) {
        return traced("remove", () -> super.remove(key, oldValue));
    }

    @Override
    public V getAndRemove(K key) {
        return traced("getAndRemove", () -> super.getAndRemove(key));
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        return traced("replace", () -> super.replace(key, oldValue, newValue));
    }

    @Override
    public boolean replace(K key, V value) {
        return traced("replace", () -> super.replace(key, value));
    }

    @Override
    public boolean replace(K key, long version, V value) {
        return traced("replace", () -> super.replace(key, version, value));
    }

    @Override
    public V getAndReplace(K key, V value) {
        return traced("getAndReplace", () -> super.getAndReplace(key, value));
    }

    @Override
    public void removeAll(Set<? extends K> keys) {
        traced("removeAll", () -> super.removeAll(keys));
    }

    @Override
    public void removeAll() {
        traced("removeAll", () -> super.removeAll());
    }

    @Override
    public void clear() {
        traced("clear", () -> super.clear());
    }

    @Override
    public <T> T invoke(K key, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        return traced("invoke", () -> super.invoke(key, entryProcessor, arguments));
    }

    @Override
    public <T> Map<K, EntryProcessorResult<T>> invokeAll(
            Set<? extends K> keys, EntryProcessor<K, V, T> entryProcessor, Object... arguments) {
        return traced("invokeAll", () -> super.invokeAll(keys, entryProcessor, arguments));
    }

    @Override
    public boolean touch(K key, Duration timeToLive) {
        return traced("touch", () -> super.touch(key, timeToLive));
    }

    @Override
    public Optional<Duration> remainingTtl(K key) {
        return traced("remainingTtl", () -> super.remainingTtl(key));
    }

    @Override
    public Optional<Versioned<V>> getVersioned(K key) {
        return traced("getVersioned", () -> super.getVersioned(key));
    }
}
