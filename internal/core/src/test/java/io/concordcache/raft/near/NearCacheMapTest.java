package io.concordcache.raft.near;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.store.memory.NearCachePool;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NearCacheMapTest {
    private static final long LIMIT = 2_000_000;
    private static final int SIZE = 1_000;

    private final AtomicLong limit = new AtomicLong(LIMIT);
    private final NearCachePool pool = new NearCachePool(limit::get);

    private NearCacheMap<Integer, byte[]> map(int maxEntries) {
        return new NearCacheMap<>(pool, maxEntries, (key, value) -> value.length);
    }

    private void fill(NearCacheMap<Integer, byte[]> map, int from, int to) {
        for (int key = from; key < to; key++) {
            map.put(key, new byte[SIZE]);
        }
        assertThat(pool.bytes()).isLessThanOrEqualTo(limit.get());
    }

    @Test
    void busyCachesShareTheLimit() {
        List<NearCacheMap<Integer, byte[]>> maps =
                IntStream.range(0, 20).mapToObj(i -> map(10_000)).toList();
        fill(maps.get(0), -2_000, 0);
        for (int round = 0; round < 250; round++) {
            for (NearCacheMap<Integer, byte[]> map : maps) {
                fill(map, round, round + 1);
            }
        }
        assertThat(maps).allSatisfy(map -> assertThat(map.size()).isBetween(50, 130));
    }

    @Test
    void oneBusyCacheTakesTheLimitFromAnIdleOne() {
        NearCacheMap<Integer, byte[]> idle = map(10_000);
        NearCacheMap<Integer, byte[]> busy = map(10_000);
        fill(idle, 0, 2_000);
        fill(busy, 0, 6_000);
        assertThat(busy.size()).isGreaterThan(1_700);
    }

    @Test
    void aCacheThatOnlyHitsKeepsItsShareAndItsHotEntries() {
        NearCacheMap<Integer, byte[]> hot = map(10_000);
        NearCacheMap<Integer, byte[]> scanned = map(10_000);
        fill(hot, 0, 1_800);
        int misses = 0;
        for (int key = 0; key < 4_000; key++) {
            int hotKey = 500 + key % 50;
            misses += hot.get(hotKey) == null ? 1 : 0;
            fill(scanned, key, key + 1);
        }
        assertThat(misses).isZero();
        assertThat(hot.size()).isBetween(800, 1_000);
    }

    @Test
    void anIdleCacheShrinksWhenTheLimitFalls() {
        NearCacheMap<Integer, byte[]> map = map(10_000);
        fill(map, 0, 1_500);
        limit.set(LIMIT / 10);
        pool.trim();
        assertThat(pool.bytes()).isBetween(LIMIT / 11, LIMIT / 10);
    }

    @Test
    void aValueAboveTheLimitEvictsOnlyItsPredecessor() {
        NearCacheMap<Integer, byte[]> map = map(10_000);
        fill(map, 0, 10);
        map.put(0, new byte[(int) LIMIT]);
        assertThat(map).hasSize(9).doesNotContainKey(0);
    }

    @Test
    void theCountStaysExactUnderConcurrentWritesAndCloseFreesAll() {
        NearCacheMap<Integer, byte[]> map = map(1_900);
        IntStream.range(0, 20_000).parallel().forEach(i -> {
            switch (i % 4) {
                case 0 -> map.remove(i % 2_999);
                case 1 -> map.compute(i % 2_999, (key, present) -> present);
                default -> map.put(i % 2_999, new byte[i % (2 * SIZE)]);
            }
        });
        assertThat(map.size()).isBetween(1, 1_900);
        map.close();
        assertThat(pool.bytes()).isZero();

        fill(map, 0, 1);
        assertThat(pool.bytes()).isZero();
    }
}
