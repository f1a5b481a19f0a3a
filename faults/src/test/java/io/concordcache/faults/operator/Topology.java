package io.concordcache.faults.operator;

import java.util.Locale;

/** The kind of cluster: a fixed member list or {@code members.voters}, with or without disks. */
enum Topology {
    VOTERS_DISK,
    VOTERS_MEMORY,
    FIXED_DISK,
    FIXED_MEMORY;

    /** The value of {@code members.voters} in an elastic cluster. */
    static final int VOTERS = 3;

    static Topology ofSeed(long seed) {
        return values()[Math.floorMod(seed, values().length)];
    }

    boolean hasDisks() {
        return this == VOTERS_DISK || this == FIXED_DISK;
    }

    /** Whether members join and leave without a command. */
    boolean isElastic() {
        return this == VOTERS_DISK || this == VOTERS_MEMORY;
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
