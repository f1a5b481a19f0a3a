package io.concordcache.jcache;

import io.concordcache.jcache.operation.EncodedValue;
import io.concordcache.jcache.operation.ExceptionTranslator;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import javax.cache.integration.CacheLoaderException;
import javax.cache.integration.CompletionListener;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The loads that the application starts itself, rather than by a miss: {@code loadAll} and each {@link Load}. Thread-safe. */
final class ExplicitLoads<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(ConcordCache.class);

    private final CacheComponents<K, V> cache;
    private final CacheStore store;

    /** The timestamp of the cache's creation, or 0 if this manager has opened a cache of this name before. */
    private final long createdStamp;

    ExplicitLoads(CacheComponents<K, V> cache, CacheStore store, long createdStamp) {
        this.cache = cache;
        this.store = store;
        this.createdStamp = createdStamp;
    }

    void loadAll(
            Set<? extends K> keys, boolean replaceExistingValues, @Nullable CompletionListener completionListener) {
        cache.checkOpen();
        Objects.requireNonNull(keys, "the set of keys is null");
        Set<K> copy = new HashSet<>();
        keys.forEach(key -> copy.add(cache.codec.copyKey(Objects.requireNonNull(key, "a key is null"))));
        Runnable load = replaceExistingValues ? () -> cache.loads.reload(copy) : () -> cache.loads.loadAbsent(copy);
        cache.async.loadAll(copy, load, failure -> report(failure, completionListener));
    }

    private void report(@Nullable Throwable failure, @Nullable CompletionListener listener) {
        if (failure == null) {
            if (listener != null) {
                listener.onCompletion();
            }
            return;
        }
        if (listener == null) {
            LOG.warn(
                    "loadAll of cache '{}' failed, and no CompletionListener was given",
                    cache.facade.getName(),
                    failure);
        } else {
            listener.onException(
                    failure instanceof CacheLoaderException known
                            ? known
                            : new CacheLoaderException("loadAll failed", failure));
        }
        var _ = ExceptionTranslator.userCause(failure);
    }

    long stampAt(LoadMark mark) {
        long now = cache.client.loadStamp();
        // Both are safe lower bounds. A client's timestamp may lag by seconds, and the clock has only millisecond
        // resolution.
        long then = Math.max(mark.stampOf(store, cache.client.cacheId()), cache.client.backdated(now, mark::age));
        return Math.min(now, Math.max(then, createdStamp));
    }

    Load<V> beginLoadAt(K key, long stamp) {
        cache.checkOpen();
        Bytes bytes = cache.codec.key(key);
        return load(key, bytes, stamp, value -> cache.loads.store(bytes, value, stamp));
    }

    Load<V> beginReload(K key, Duration sourceAge) {
        Bytes bytes = cache.codec.key(key);
        long stamp = cache.client.backdated(cache.client.fenceLoads(List.of(bytes)), sourceAge);
        return load(key, bytes, stamp, value -> cache.loads.replace(Map.of(bytes, value), stamp) > 0);
    }

    private Load<V> load(K given, Bytes bytes, long stamp, Predicate<Bytes> withoutWriter) {
        K key = cache.writes.writesThrough() ? cache.codec.copyKey(given) : given; // otherwise the bytes are stored
        return new Load<>(
                value -> {
                    Bytes stored = cache.codec.value(value);
                    return () -> cache.facade.storeLoaded(
                            key,
                            () -> cache.writes.writesThrough()
                                    ? cache.writes.writeLoaded(key, EncodedValue.unwrap(value), stored, stamp)
                                    : withoutWriter.test(stored));
                },
                () -> cache.client.isAbsentSince(bytes, stamp));
    }
}
