package io.concordcache.raft.core.value;

import java.util.Arrays;
import java.util.HexFormat;

/** An immutable sequence of bytes with value equality, ordered as unsigned bytes: a marshalled key or value. */
public final class Bytes implements Comparable<Bytes> {
    public static final Bytes EMPTY = new Bytes(new byte[0]);

    private static final int SHOWN = 32;
    /** An odd multiplier: 2^64 divided by the golden ratio. */
    private static final long FACTOR = 0x9E37_79B9_7F4A_7C15L;

    private final byte[] array;
    /** Computed lazily; 0 if not yet. The race is benign, because all threads compute the same value. */
    private int hash;

    private Bytes(byte[] array) {
        this.array = array;
    }

    /** Wraps the array without copying; the caller must not modify it afterwards. */
    public static Bytes wrap(byte[] array) {
        return new Bytes(array);
    }

    /** Returns the backing array, not a copy; the caller must not modify it. */
    public byte[] unwrap() {
        return array;
    }

    public int length() {
        return array.length;
    }

    /** Returns whether these bytes begin with the prefix. */
    public boolean startsWith(Bytes prefix) {
        int length = prefix.length();
        return length <= array.length && Arrays.equals(array, 0, length, prefix.array, 0, length);
    }

    @Override
    public int compareTo(Bytes other) {
        return Arrays.compareUnsigned(array, other.array);
    }

    @Override
    public boolean equals(Object other) {
        return this == other || (other instanceof Bytes that && Arrays.equals(array, that.array));
    }

    /**
     * Has fewer collisions than {@link Arrays#hashCode(byte[])}, under which most short numeric keys collide.
     * Collisions would distort the eviction policy's frequency estimates. It determines a key's
     * {@linkplain io.concordcache.raft.core.shard.SlotSet#slotOf hash slot}, so it must never change.
     */
    @Override
    public int hashCode() {
        int known = hash;
        if (known == 0) {
            long spread = array.length;
            for (byte each : array) {
                spread = (spread ^ (each & 0xff)) * FACTOR;
            }
            known = (int) (spread >>> 32);
            hash = known;
        }
        return known;
    }

    @Override
    public String toString() {
        int shown = Math.min(array.length, SHOWN);
        String hex = HexFormat.of().formatHex(array, 0, shown);
        return shown == array.length ? hex : hex + "… (" + array.length + " bytes)";
    }
}
