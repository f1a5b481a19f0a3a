package io.concordcache.jcache;

import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.raft.core.value.Bytes;
import javax.cache.Cache;

/** An iterator's entry whose JSON value cannot be read until its type is declared. Its key is enough to evict it. */
record UndeclaredEntry<K, V>(K key, Bytes value, EntryCodec<K, V> codec) implements Cache.Entry<K, V> {
    @Override
    public K getKey() {
        return key;
    }

    @Override
    public V getValue() {
        return codec.requireValue(value);
    }

    @Override
    public <T> T unwrap(Class<T> type) {
        return new ConcordEntry<>(key, getValue()).unwrap(type);
    }
}
