package io.concordcache.benchmarks.member;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A cache of a system under test. Each call returns once the system has acknowledged it. */
public interface CacheAdapter {
    @Nullable
    Object get(String key) throws Exception;

    void put(String key, Object value) throws Exception;

    void putAll(Map<String, Object> entries) throws Exception;

    default void clear() {
        throw new UnsupportedOperationException("this system's cache cannot be cleared");
    }

    /** Takes a token from the key's bucket in a {@link ValueType#BYTES} cache. Returns false if the bucket is empty. */
    default boolean take(String key, OperationType how) throws Exception {
        throw new UnsupportedOperationException("this system does not support buckets");
    }
}
