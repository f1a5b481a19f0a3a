package io.concordcache.faults.memory;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;

/** Writes new entries into twenty caches with the default bounds, and reads some back. Thread-safe. */
final class FloodWorkload {
    private static final int CACHES = 20;
    private static final int BATCH_BYTES = 400_000;

    /** Mostly 4 KB; also values whose overhead dominates, and values that take a whole region of G1. */
    private static final int[] SIZES = {4096, 4096, 4096, 4096, 1024, 100, 4096, 600_000, 4096, 30_000, 4096};

    private final List<Cache<Long, byte[]>> caches = new ArrayList<>();
    private final AtomicLong batches = new AtomicLong();
    private final AtomicLong written = new AtomicLong();

    FloodWorkload(CacheManager manager) {
        for (int i = 0; i < CACHES; i++) {
            caches.add(manager.createCache(
                    "flood-" + i, new MutableConfiguration<Long, byte[]>().setTypes(Long.class, byte[].class)));
        }
    }

    /** Bytes of the values that were acknowledged. */
    long written() {
        return written.get();
    }

    void writeBatch() {
        long batch = batches.getAndIncrement();
        int size = SIZES[(int) (batch % SIZES.length)];
        Map<Long, byte[]> entries = new HashMap<>();
        for (int i = 0; i < Math.min(500, Math.max(1, BATCH_BYTES / size)); i++) {
            long key = batch << 16 | i;
            entries.put(key, ByteBuffer.allocate(size).putLong(key).array());
        }
        Cache<Long, byte[]> cache = caches.get((int) (batch % CACHES));
        cache.putAll(entries);
        written.addAndGet((long) size * entries.size());
        cache.getAll(entries.keySet()).forEach((key, value) -> {
            if (!Arrays.equals(value, entries.get(key))) {
                throw new AssertionError("wrong value for " + key);
            }
        });
    }
}
