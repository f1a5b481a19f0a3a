package io.concordcache.raft.core.shard;

import io.concordcache.raft.core.value.Bytes;
import java.util.BitSet;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** An immutable set of hash slots. Each key of a partitioned cache belongs to one slot, and slots move between shards. */
public final class SlotSet {
    /** The number of hash slots of each partitioned cache. */
    public static final int SLOTS = 1 << 14;

    public static final SlotSet NONE = new SlotSet(new BitSet());
    public static final SlotSet ALL = where(slot -> true);

    private final BitSet bits;

    private SlotSet(BitSet bits) {
        this.bits = bits;
    }

    /** Returns the hash slot of a key. Part of the stored format. */
    public static int slotOf(Bytes key) {
        return key.hashCode() >>> (Integer.SIZE - Integer.numberOfTrailingZeros(SLOTS));
    }

    /** Returns the slots that pass the test. */
    public static SlotSet where(IntPredicate test) {
        BitSet bits = new BitSet(SLOTS);
        for (int slot = 0; slot < SLOTS; slot++) {
            if (test.test(slot)) {
                bits.set(slot);
            }
        }
        return new SlotSet(bits);
    }

    /**
     * Decodes the output of {@link #toBytes}; null is the empty set.
     *
     * @throws IllegalArgumentException if it names a slot that does not exist
     */
    public static SlotSet of(@Nullable Bytes bitmap) {
        if (bitmap == null) {
            return NONE;
        }
        if (bitmap.length() > SLOTS / Byte.SIZE) {
            throw new IllegalArgumentException("a slot bitmap of " + bitmap.length() + " bytes is too long");
        }
        return new SlotSet(BitSet.valueOf(bitmap.unwrap()));
    }

    /** Returns a little-endian bitmap without trailing zero bytes. */
    public Bytes toBytes() {
        return Bytes.wrap(bits.toByteArray());
    }

    public boolean contains(int slot) {
        return bits.get(slot);
    }

    public static SlotSet ofKeys(List<Bytes> keys) {
        BitSet slots = new BitSet();
        keys.forEach(key -> slots.set(slotOf(key)));
        return new SlotSet(slots);
    }

    public boolean containsKey(Bytes key) {
        return bits.get(slotOf(key));
    }

    public int size() {
        return bits.cardinality();
    }

    public boolean isEmpty() {
        return bits.isEmpty();
    }

    /** Returns the slots in ascending order. */
    public int[] toArray() {
        return bits.stream().toArray();
    }

    public SlotSet union(SlotSet other) {
        BitSet result = (BitSet) bits.clone();
        result.or(other.bits);
        return new SlotSet(result);
    }

    public SlotSet intersection(SlotSet other) {
        BitSet result = (BitSet) bits.clone();
        result.and(other.bits);
        return new SlotSet(result);
    }

    public SlotSet minus(SlotSet other) {
        BitSet result = (BitSet) bits.clone();
        result.andNot(other.bits);
        return new SlotSet(result);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof SlotSet that && bits.equals(that.bits);
    }

    @Override
    public int hashCode() {
        return bits.hashCode();
    }

    @Override
    public String toString() {
        return size() + " slots";
    }
}
