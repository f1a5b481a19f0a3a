package io.concordcache.jcache;

import javax.cache.Cache;

/** An immutable snapshot of a cache entry. */
public record ConcordEntry<K, V>(K key, V value) implements Cache.Entry<K, V> {
    @Override
    public K getKey() {
        return key;
    }

    @Override
    public V getValue() {
        return value;
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        if (type.isInstance(this)) {
            return type.cast(this);
        }
        throw new IllegalArgumentException("cannot unwrap a cache entry to " + type.getName());
    }
}
