package io.concordcache.benchmarks.local;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Caffeine through its own API, without the cost of its JCache adapter. */
public final class CaffeineSubject implements Subject {
    @Override
    public void start(NodeAssignment seat) {}

    @Override
    public CacheAdapter open(ValueType type) {
        return new Adapter(Caffeine.newBuilder().build());
    }

    /** Creates a cache of at most this many entries. */
    public static CacheAdapter bounded(long maxEntries) {
        return new Adapter(Caffeine.newBuilder().maximumSize(maxEntries).build());
    }

    private record Adapter(Cache<String, Object> cache) implements CacheAdapter {
        @Override
        public @Nullable Object get(String key) {
            return cache.getIfPresent(key);
        }

        @Override
        public void put(String key, Object value) {
            cache.put(key, value);
        }

        @Override
        public void putAll(Map<String, Object> entries) {
            cache.putAll(entries);
        }
    }
}
