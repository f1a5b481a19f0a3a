package io.concordcache.faults.loads;

import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/**
 * One way to read rows through a cache.
 *
 * @param key the cache key of a row, which writers remove
 * @param update changes one row and removes its key in the framework's way, and returns the new version; null if there is none
 */
record RowReader<K>(
        Cache<K, ?> cache,
        IntFunction<K> key,
        Read read,
        @Nullable IntToLongFunction update) {
    RowReader(Cache<K, ?> cache, IntFunction<K> key, Read read) {
        this(cache, key, read, null);
    }

    /** One call of the application. */
    @FunctionalInterface
    interface Read {
        /** The versions of those rows that it has read; a call for a single key takes the first. */
        Map<Integer, Long> versions(List<Integer> rows) throws Exception;
    }
}
