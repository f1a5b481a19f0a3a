package io.concordcache.hibernate.read;

import io.concordcache.hibernate.region.BaseRegion;
import io.concordcache.hibernate.region.RemoteLookups;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads keys of several regions into the near cache in one round trip, and waits for that only if it pays for one of them. */
final class BulkPrefetch {
    private static final int KEYS_PER_REQUEST = 1_024;

    /** A key, with the lookups that it counts among if it is new to this node. */
    record Key(CachedRole role, Bytes bytes, RemoteLookups lookups) {}

    /** A request for the keys at some positions. It has no future if it could not be sent. */
    private record Chunk(List<Integer> positions, @Nullable CompletableFuture<List<@Nullable Entry>> entries) {}

    private BulkPrefetch() {}

    /** Returns the positions of the keys that may have an entry. The others are misses. */
    static BitSet run(List<Key> keys) {
        long began = System.nanoTime();
        BitSet known = new BitSet();
        for (int i = 0; i < keys.size(); i++) {
            known.set(i, !keys.get(i).role.counters().isNew(keys.get(i).bytes));
        }
        boolean isAwaited = !known.isEmpty() || keys.stream().anyMatch(key -> key.lookups.isWorthWaiting());
        Map<BaseRegion, List<Integer>> byRegion = IntStream.range(0, keys.size())
                .boxed()
                .collect(Collectors.groupingBy(i -> keys.get(i).role.region()));
        List<Chunk> chunks = new ArrayList<>();
        byRegion.forEach((region, all) -> {
            for (int from = 0; from < all.size(); from += KEYS_PER_REQUEST) {
                List<Integer> some = all.subList(from, Math.min(all.size(), from + KEYS_PER_REQUEST));
                List<Bytes> wanted = some.stream().map(i -> keys.get(i).bytes).toList();
                chunks.add(new Chunk(some, region.reader().prefetch(wanted)));
            }
        });
        CompletableFuture<?>[] measured = chunks.stream()
                .map(chunk -> chunk.entries == null
                        ? null
                        : chunk.entries.thenAccept(found -> record(keys, known, chunk.positions, found, began)))
                .filter(Objects::nonNull)
                .toArray(CompletableFuture<?>[]::new);
        if (isAwaited && measured.length > 0) {
            keys.getFirst().role.region().context().store().awaitInTime(measured);
            byRegion.keySet().forEach(region -> region.recordWaitSince(began));
        }
        BitSet mayExist = new BitSet();
        chunks.forEach(chunk -> collect(chunk, mayExist));
        return mayExist;
    }

    /** A request counts as one lookup of each kind, because it takes one round trip and may save one statement. */
    private static void record(
            List<Key> keys, BitSet known, List<Integer> positions, List<@Nullable Entry> found, long beganNanos) {
        Map<RemoteLookups, Boolean> hits = new HashMap<>();
        for (int i = 0; i < positions.size(); i++) {
            if (!known.get(positions.get(i))) {
                hits.merge(keys.get(positions.get(i)).lookups, found.get(i) != null, Boolean::logicalOr);
            }
        }
        hits.forEach((lookups, isHit) -> lookups.record(isHit, beganNanos));
    }

    private static void collect(Chunk chunk, BitSet mayExist) {
        CompletableFuture<List<@Nullable Entry>> request = chunk.entries;
        List<@Nullable Entry> entries =
                request != null && request.isDone() && !request.isCompletedExceptionally() ? request.join() : null;
        for (int i = 0; i < chunk.positions.size(); i++) {
            mayExist.set(chunk.positions.get(i), request == null || (entries != null && entries.get(i) != null));
        }
    }
}
