package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;

/**
 * The payload of {@link Change.Kind#SLOTS_ACTIVATED}, which lets a listener order the changes of two shards.
 *
 * @param source the shard that owned the slots before
 * @param released the timestamp of its {@link Change.Kind#SLOTS_RELEASED}
 */
public record SlotArrival(long source, long released) {
    /** Decodes the key of the change. */
    public static SlotArrival of(Change change) {
        byte[] bytes = change.key().unwrap();
        long[] numbers = new long[2];
        for (int i = 0; i < Math.min(bytes.length, 2 * Long.BYTES); i++) {
            numbers[i / Long.BYTES] |= (bytes[i] & 0xffL) << (i % Long.BYTES * Byte.SIZE);
        }
        return new SlotArrival(numbers[0], numbers[1]);
    }

    public Change toChange(long partitionId, long stamp) {
        byte[] bytes = new byte[2 * Long.BYTES];
        for (int i = 0; i < bytes.length; i++) {
            bytes[i] = (byte) ((i < Long.BYTES ? source : released) >>> (i % Long.BYTES * Byte.SIZE));
        }
        return new Change(Change.Kind.SLOTS_ACTIVATED, partitionId, Bytes.wrap(bytes), null, null, stamp);
    }
}
