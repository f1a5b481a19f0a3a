package io.concordcache.raft.core.value;

import org.jspecify.annotations.Nullable;

/**
 * One change of a cache, produced by applying the log. Changes drive events, near-cache invalidation and eviction.
 *
 * @param key {@link Bytes#EMPTY} when the whole cache changed ({@link Kind#CLEARED}, {@link Kind#DESTROYED})
 * @param before the previous entry; null if there was none, or the whole cache changed
 * @param after the new entry; null if there is none
 * @param stamp the timestamp of the operation, shared by all its changes
 */
public record Change(
        Kind kind,
        long cacheId,
        Bytes key,
        @Nullable Entry before,
        @Nullable Entry after,
        long stamp) {

    /** The type of a change. */
    public enum Kind {
        CREATED,
        UPDATED,
        REMOVED,
        EXPIRED,
        EVICTED,
        /** The expiry time changed; value and version did not. */
        TOUCHED,
        CLEARED,
        DESTROYED,
        /** An entry arrived with its hash slot. Not published to listeners. */
        ATTACHED,
        /** An entry left with its hash slot, or its slot was cleared. Not published to listeners. */
        DETACHED,
        /**
         * A partition has given up slots; the key is their {@link io.concordcache.raft.core.shard.SlotSet}. Only a router sees this and the
         * following kinds.
         */
        SLOTS_RELEASED,
        /** A partition has received slots; the key is a {@link io.concordcache.raft.core.shard.SlotArrival}. */
        SLOTS_ACTIVATED,
        /** Some slots of a partition were cleared. */
        SLOTS_CLEARED
    }
}
