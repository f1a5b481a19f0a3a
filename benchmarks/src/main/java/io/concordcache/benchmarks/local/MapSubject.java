package io.concordcache.benchmarks.local;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** A plain JDK map with byte array values: the baseline for the heap overhead of the caches. */
public final class MapSubject implements Subject {
    @Override
    public void start(NodeAssignment seat) {}

    @Override
    public CacheAdapter open(ValueType type) {
        return new Bytes(new ConcurrentHashMap<>());
    }

    private record Bytes(Map<String, byte[]> map) implements CacheAdapter {
        @Override
        public @Nullable Object get(String key) {
            byte[] value = map.get(key);
            return value == null ? null : new String(value, StandardCharsets.UTF_8);
        }

        @Override
        public void put(String key, Object value) {
            map.put(key, value.toString().getBytes(StandardCharsets.UTF_8));
        }

        @Override
        public void putAll(Map<String, Object> entries) {
            entries.forEach(this::put);
        }
    }
}
