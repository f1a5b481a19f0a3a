package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Stamp;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The hash slots of one partitioned cache that one shard owns, and their moves. See docs/adr/0039-shards.md.
 *
 * <p>The entries are in a cache whose id, the same on every shard, is {@link #idOf} the partitioned cache. The partitioned cache itself
 * exists only on the home shard, and is empty.
 *
 * @param maxEntries the bound of the whole partitioned cache, as is {@code maxBytes}
 * @param lastGain the timestamp at which slots last arrived; 0 if none ever did
 * @param lastLoss the timestamp at which slots last left, or an added shard created the partition; otherwise 0
 */
public record Partition(
        SlotSet owned,
        @Nullable Outgoing outgoing,
        @Nullable Incoming incoming,
        long maxEntries,
        long maxBytes,
        long lastGain,
        long lastLoss) {
    public Partition {
        if (maxEntries < 1 || maxBytes < 1) {
            throw new IllegalArgumentException("the bounds of a partition must be positive");
        }
    }

    /**
     * A move away from this shard. Its slots are frozen until the deadline, or released and no longer owned.
     *
     * @param move the epoch in which the move began
     * @param released the timestamp of the release; 0 before it
     */
    public record Outgoing(long move, long target, SlotSet slots, long deadlineMillis, long released) {
        /** Returns whether the slots refuse writes, and can be released, at this timestamp. */
        public boolean isFrozenAt(long stamp) {
            return released == 0 && Stamp.millis(stamp) < deadlineMillis;
        }
    }

    /** A move to this shard, whose entries are staged and invisible. */
    public record Incoming(long move, long source, SlotSet slots) {}

    /** Converts the id of a partitioned cache to that of its partitions, and back. */
    public static long idOf(long cacheId) {
        return -cacheId;
    }

    public static boolean isPartitionId(long cacheId) {
        return cacheId < 0;
    }

    /** Returns the slots that were owned at all times from an earlier state of this partition until this one, as far as is known. */
    public SlotSet ownedSince(@Nullable Partition earlier) {
        if (earlier == null || (earlier.lastGain != lastGain && earlier.lastLoss != lastLoss)) {
            return SlotSet.NONE; // a slot may have left and returned
        }
        return earlier.lastGain == lastGain ? owned : earlier.owned.intersection(owned);
    }

    /** Returns whether this shard may answer a read of the keys that began in an earlier state of this partition. */
    public boolean ownedSince(@Nullable Partition earlier, List<Bytes> keys) {
        SlotSet throughout = ownedSince(earlier);
        for (Bytes key : keys) {
            if (!throughout.containsKey(key)) {
                return false;
            }
        }
        return true;
    }

    public SlotSet writableAt(long stamp) {
        return outgoing != null && outgoing.isFrozenAt(stamp) ? owned.minus(outgoing.slots) : owned;
    }

    public boolean acceptsWrite(Bytes key, long stamp) {
        int slot = SlotSet.slotOf(key);
        return owned.contains(slot)
                && !(outgoing != null && outgoing.isFrozenAt(stamp) && outgoing.slots.contains(slot));
    }

    /** Returns this shard's share of a bound of the whole cache. */
    public long share(long bound) {
        int slots = owned.size();
        return bound == CacheDefinition.UNBOUNDED
                ? bound
                : Math.max(1, bound / SlotSet.SLOTS * slots + bound % SlotSet.SLOTS * slots / SlotSet.SLOTS);
    }

    public Partition withOutgoing(@Nullable Outgoing next) {
        return new Partition(owned, next, incoming, maxEntries, maxBytes, lastGain, lastLoss);
    }

    public Partition withIncoming(@Nullable Incoming next) {
        return new Partition(owned, outgoing, next, maxEntries, maxBytes, lastGain, lastLoss);
    }

    public Partition withBounds(long entries, long bytes) {
        return new Partition(owned, outgoing, incoming, entries, bytes, lastGain, lastLoss);
    }

    public Partition gaining(SlotSet slots, long stamp) {
        return new Partition(owned.union(slots), outgoing, incoming, maxEntries, maxBytes, stamp, lastLoss);
    }

    public Partition losing(SlotSet slots, long stamp) {
        return new Partition(owned.minus(slots), outgoing, incoming, maxEntries, maxBytes, lastGain, stamp);
    }

    /** Cancels a move that has not been released. */
    public Partition thawed() {
        return outgoing != null && outgoing.released == 0 ? withOutgoing(null) : this;
    }
}
