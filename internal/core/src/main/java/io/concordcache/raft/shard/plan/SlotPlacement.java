package io.concordcache.raft.shard.plan;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which shard should own each hash slot, by rendezvous hashing: adding a shard moves only that shard's share, and removing one
 * moves only its own slots.
 */
public final class SlotPlacement {
    private static final int MAX_CACHED = 16;

    /** Every round and health check needs a placement, which takes a millisecond to compute. Guarded by itself. */
    private static final Map<List<Long>, Map<Long, SlotSet>> CACHED = new HashMap<>();

    private final Map<Long, SlotSet> shares;

    /** Places the slots on the staying shards of a topology. */
    public SlotPlacement(Topology topology) {
        List<Long> staying = topology.shards().stream()
                .filter(Topology.Shard::isStaying)
                .map(Topology.Shard::id)
                .toList();
        synchronized (CACHED) {
            if (CACHED.size() > MAX_CACHED) {
                CACHED.clear();
            }
            shares = CACHED.computeIfAbsent(staying, SlotPlacement::place);
        }
    }

    private static Map<Long, SlotSet> place(List<Long> shardIds) {
        long[] staying = shardIds.stream().mapToLong(Long::longValue).toArray();
        Map<Long, SlotSet> shares = new HashMap<>();
        long[] owners = new long[SlotSet.SLOTS];
        for (int slot = 0; slot < SlotSet.SLOTS; slot++) {
            long highest = Long.MIN_VALUE;
            for (long shard : staying) {
                long weight = weight(shard, slot);
                if (weight > highest) {
                    highest = weight;
                    owners[slot] = shard;
                }
            }
        }
        for (long shard : staying) {
            shares.put(shard, SlotSet.where(slot -> owners[slot] == shard));
        }
        return shares;
    }

    /** Returns the slots that a shard should own. */
    public SlotSet shareOf(long shardId) {
        return shares.getOrDefault(shardId, SlotSet.NONE);
    }

    /** Part of the protocol: coordinators of different releases would otherwise move slots back and forth. */
    private static long weight(long shard, int slot) {
        long mixed = (shard * SlotSet.SLOTS + slot + 1) * 0x9e3779b97f4a7c15L;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }
}
