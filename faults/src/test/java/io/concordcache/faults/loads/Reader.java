package io.concordcache.faults.loads;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import javax.cache.Cache;

/**
 * One way to read rows through a cache.
 *
 * @param key the cache key of a row, which writers remove
 */
record Reader<K>(Cache<K, ?> cache, IntFunction<K> key, Read read) {
    /** One call of the application. */
    @FunctionalInterface
    interface Read {
        /** The versions of those rows that it has read; a call for a single key takes the first. */
        Map<Integer, Long> versions(List<Integer> rows) throws Exception;
    }
}
