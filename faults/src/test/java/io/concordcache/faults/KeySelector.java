package io.concordcache.faults;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Chooses keys for one process's workers. All processes use the same keys at the same time, based on their shared
 * monotonic clock. They move to new keys after a fixed time, or a number of operations or unknown outcomes, which keeps
 * each history short enough to check. Thread-safe.
 */
final class KeySelector {
    static final long GENERATION_NANOS = 6_000_000_000L;
    /** The number of generations that share caches and files. */
    static final long GENERATIONS_PER_EPOCH = 20;

    private static final int OPERATIONS_PER_KEY = 500;
    private static final int UNKNOWN_PER_KEY = 8;
    /** Roughly how often workers switch keys in a generation with a fault. */
    private static final int SPARES = 3;

    /**
     * A key and the group that it is checked with.
     *
     * @param place for {@link #unknown}
     */
    record Key(OperationMix.Group group, long generation, String name, Place place) {
        /** Each generation of multi-key operations has its own cache, so that it can be cleared. */
        String cache() {
            long number = group == OperationMix.Group.MANY ? generation : epoch(generation);
            return group.letter() + "-" + number;
        }
    }

    record Place(OperationMix.Group group, int slot) {}

    private static final class Use {
        private int operations;
        private int unknown;
    }

    private final long baseNanos;
    private final int operations;
    private final int unknown;
    private final Map<Place, Use> used = new HashMap<>();
    private long current = -1;

    /**
     * @param baseNanos the start of the run
     * @param processes the number of processes that share the keys
     */
    KeySelector(long baseNanos, int processes) {
        this(baseNanos, processes, OPERATIONS_PER_KEY);
    }

    KeySelector(long baseNanos, int processes, int operationsPerKey) {
        this.baseNanos = baseNanos;
        this.operations = operationsPerKey / processes;
        this.unknown = Math.max(1, UNKNOWN_PER_KEY / processes);
    }

    static long generation(long baseNanos, long now) {
        return Math.floorDiv(now - baseNanos, GENERATION_NANOS);
    }

    static long epoch(long generation) {
        return Math.floorDiv(generation, GENERATIONS_PER_EPOCH);
    }

    /** Returns the group of a key name. */
    static String groupOf(String key) {
        int dot = key.indexOf('.');
        return dot < 0 ? key : key.substring(0, dot);
    }

    long generation(long now) {
        return generation(baseNanos, now);
    }

    /** Returns a slot's current key, and counts one operation on it. */
    synchronized Key take(OperationMix.Group group, int slot, long now) {
        long generation = generation(now);
        if (generation != current) {
            current = generation;
            used.clear();
        }
        Place place = new Place(group, slot);
        Use use = used.computeIfAbsent(place, unused -> new Use());
        int spare = use.operations++ / operations + use.unknown / unknown;
        return key(group, generation, slot + spare * group.slots(), place);
    }

    /** Returns a superset of the group's keys that were used since this time. */
    List<Key> since(OperationMix.Group group, long since, long now) {
        List<Key> keys = new ArrayList<>();
        for (long generation = generation(since); generation <= generation(now); generation++) {
            for (int number = 0; number < (1 + SPARES) * group.slots(); number++) {
                keys.add(key(group, generation, number, new Place(group, number % group.slots())));
            }
        }
        return keys;
    }

    /** Returns the first key of a batch of warm keys. They belong to the generation of this time, however long they are used. */
    Key warm(long since, int batch) {
        OperationMix.Group group = OperationMix.Group.WARM;
        return key(group, generation(since), batch * group.slots(), new Place(group, 0));
    }

    private static Key key(OperationMix.Group group, long generation, int number, Place place) {
        return new Key(group, generation, group.letter() + generation + "." + number, place);
    }

    /** Records an operation with an unknown outcome on this key. */
    synchronized void unknown(Key key) {
        if (key.generation() == current) {
            used.computeIfAbsent(key.place(), unused -> new Use()).unknown++;
        }
    }
}
