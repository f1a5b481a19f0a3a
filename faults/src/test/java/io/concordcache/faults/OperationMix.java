package io.concordcache.faults;

import java.util.Random;

/** Generates one worker's endless sequence of operations from a seed. */
final class OperationMix {
    /** Keys that are checked together. Within a generation they share a cache. */
    enum Group {
        /** Single-key operations without TTL. */
        SINGLE(16),
        /** Entries that expire. */
        TTL(8),
        /** Multi-key operations. */
        MANY(4),
        /** Keys in near caches. */
        NEAR(8),
        /** Operations through the JCache API. */
        JCACHE(8),
        /** Keys that are always written together through the JCache API. */
        BULK(4),
        /** Large values, written only during certain faults. */
        LARGE(4),
        /** Keys that stay in a near cache throughout a {@link ClientFault}, in batches of this size. */
        WARM(4);

        private final int slots;

        Group(int slots) {
            this.slots = slots;
        }

        int slots() {
            return slots;
        }

        /** Returns the prefix of the group's keys. */
        String letter() {
            return name().substring(0, 1).toLowerCase(java.util.Locale.ROOT);
        }
    }

    /** Selects the actions of a worker. */
    enum Profile {
        ORDINARY,
        /** Adds the bulk calls of JCache. */
        WITH_BULK,
        /** All generations share a partitioned cache, so it is never cleared. */
        PARTITIONED,
        LEASED_READS,
        /** Each worker reads one key, so that a blocked read does not stop the reads of other keys. */
        ONE_KEY_READS,
        /** Writes to the keys of {@link #ONE_KEY_READS}. The old value in each response reveals a lost write. */
        SWAPS
    }

    /** An operation and its relative frequency. */
    enum Action {
        GET(Group.SINGLE, 60),
        GET_SESSION(Group.SINGLE, 15),
        GET_EVENTUAL(Group.SINGLE, 10),
        PUT(Group.SINGLE, 12),
        PUT_IF_ABSENT(Group.SINGLE, 5),
        GET_AND_PUT(Group.SINGLE, 5),
        REMOVE(Group.SINGLE, 3),
        /** Read followed by compare-and-set. */
        INCREMENT(Group.SINGLE, 7),
        TTL_GET(Group.TTL, 16),
        TTL_PUT(Group.TTL, 4),
        TTL_TOUCH(Group.TTL, 1),
        GET_ALL(Group.MANY, 6),
        /** Several in a row through the near cache, so that some are hits. */
        NEAR_GET_ALL(Group.MANY, 3),
        PUT_ALL(Group.MANY, 2),
        /** Only in some generations, because a clear's unknown log index weakens the check. */
        CLEAR(Group.MANY, 1),
        NEAR_GET(Group.NEAR, 25),
        NEAR_PUT(Group.NEAR, 3),
        /** A put, and a linearizable read of its key through the near cache. */
        NEAR_PUT_THEN_GET(Group.NEAR, 2),
        NEAR_GET_AND_PUT(Group.NEAR, 0),
        /** A linearizable read through the near cache that a process's workers share. */
        LEASED_GET(Group.NEAR, 0),
        JCACHE_GET(Group.JCACHE, 25),
        JCACHE_PUT(Group.JCACHE, 3),
        JCACHE_REMOVE(Group.JCACHE, 1),
        JCACHE_REPLACE(Group.JCACHE, 2),
        /** An entry processor that replaces the value. */
        JCACHE_INVOKE(Group.JCACHE, 4),
        JCACHE_GET_ALL(Group.BULK, 0),
        JCACHE_PUT_ALL(Group.BULK, 0);

        private final Group group;
        private final int weight;

        Action(Group group, int weight) {
            this.group = group;
            this.weight = weight;
        }

        Group group() {
            return group;
        }

        int weight() {
            return weight;
        }
    }

    /**
     * One operation.
     *
     * @param slot the key's index in the group
     * @param ttlMillis the TTL, for actions that set one
     */
    record Step(Action action, int slot, long ttlMillis) {}

    private static final Action[] ACTIONS = Action.values();
    private static final int BULK_WEIGHT = 2;
    private static final int LEASED_BURST = 16;
    private static final long SHORTEST_TTL_MILLIS = 200;
    private static final long LONGEST_TTL_MILLIS = 2_000;

    private final Random random;
    private final int weights;
    private final Profile profile;
    private final int worker;

    OperationMix(long seed) {
        this(seed, Profile.ORDINARY, 0);
    }

    /** @param worker the number of the worker in its process */
    OperationMix(long seed, Profile profile, int worker) {
        this.worker = worker;
        this.profile = profile;
        random = new Random(seed);
        int sum = 0;
        for (Action action : ACTIONS) {
            sum += weight(action);
        }
        weights = sum;
    }

    private int weight(Action action) {
        return switch (profile) {
            case ORDINARY -> action.weight;
            case WITH_BULK -> action.group == Group.BULK ? BULK_WEIGHT : action.weight;
            case PARTITIONED ->
                action == Action.CLEAR ? 0 : action == Action.NEAR_PUT ? 3 * action.weight : action.weight;
            case LEASED_READS -> action == Action.LEASED_GET ? 1 : 0;
            case ONE_KEY_READS -> action == Action.NEAR_GET ? 1 : 0;
            case SWAPS -> action == Action.NEAR_GET_AND_PUT ? 1 : 0;
        };
    }

    /** Returns the number of steps between two pauses. A near-cache read takes far less time than a thread needs to wake up. */
    int burst() {
        return profile == Profile.LEASED_READS ? LEASED_BURST : 1;
    }

    Step next() {
        int drawn = random.nextInt(weights);
        int i = 0;
        while (drawn >= weight(ACTIONS[i])) {
            drawn -= weight(ACTIONS[i]);
            i++;
        }
        int slots = ACTIONS[i].group == Group.BULK ? 1 : ACTIONS[i].group.slots; // the first counts for all
        return new Step(
                ACTIONS[i],
                profile == Profile.ONE_KEY_READS ? worker % slots : random.nextInt(slots),
                random.nextLong(SHORTEST_TTL_MILLIS, LONGEST_TTL_MILLIS));
    }
}
