package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** When each hash slot of a partition was last written on any shard, rounded down to seconds. Not thread-safe. */
public final class SlotWriteTimes {
    public static final int HEAP_BYTES = SlotSet.SLOTS * Integer.BYTES;

    private static final int RECORD_BYTES = Short.BYTES + Integer.BYTES;
    private static final long MILLIS_PER_SECOND = 1_000;

    /** Unsigned; 0 for never. */
    private final int[] seconds = new int[SlotSet.SLOTS];

    public SlotWriteTimes() {}

    /** Decodes the output of {@link #toBytes}; null has no writes. */
    public static SlotWriteTimes of(@Nullable Bytes encoded) {
        SlotWriteTimes times = new SlotWriteTimes();
        byte[] bytes = encoded == null ? new byte[0] : encoded.unwrap();
        for (int at = 0; at + RECORD_BYTES <= bytes.length; at += RECORD_BYTES) {
            long record = 0;
            for (int i = 0; i < RECORD_BYTES; i++) {
                record |= (bytes[at + i] & 0xffL) << (i * Byte.SIZE);
            }
            times.seconds[(int) (record >>> Integer.SIZE) % SlotSet.SLOTS] = (int) record;
        }
        return times;
    }

    /** Returns a little-endian time and slot number for each of these slots that was written. */
    public Bytes toBytes(SlotSet slots) {
        byte[] bytes = new byte[SlotSet.SLOTS * RECORD_BYTES];
        int length = 0;
        for (int slot = 0; slot < SlotSet.SLOTS; slot++) {
            if (seconds[slot] != 0 && slots.contains(slot)) {
                long record = ((long) slot << Integer.SIZE) | Integer.toUnsignedLong(seconds[slot]);
                for (int i = 0; i < RECORD_BYTES; i++) {
                    bytes[length++] = (byte) (record >>> (i * Byte.SIZE));
                }
            }
        }
        return Bytes.wrap(Arrays.copyOf(bytes, length));
    }

    public void record(int slot, long stamp) {
        seconds[slot] = (int) (Stamp.millis(stamp) / MILLIS_PER_SECOND);
    }

    /** Returns a timestamp that is not after the slot's last write. */
    public long stampOf(int slot) {
        return Stamp.next(Stamp.ZERO, Integer.toUnsignedLong(seconds[slot]) * MILLIS_PER_SECOND);
    }
}
