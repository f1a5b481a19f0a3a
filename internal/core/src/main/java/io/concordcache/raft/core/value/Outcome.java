package io.concordcache.raft.core.value;

import org.jspecify.annotations.Nullable;

/**
 * The result of a command for one key, identical on every replica.
 *
 * @param beforeVersion the version of the previous unexpired entry, 0 if there was none
 * @param beforeValue the previous value; null unless the write requested it and there was one
 * @param afterVersion the version of the resulting entry, 0 if there is none; the cache id for
 *     {@link io.concordcache.raft.core.ControlCommand.CreateCache}, the session id for {@link io.concordcache.raft.core.ControlCommand.Register}, the lock token for
 *     {@link io.concordcache.raft.core.Command.LockKey}
 */
public record Outcome(
        Status status, long beforeVersion, @Nullable Bytes beforeValue, long afterVersion) {
    public static final Outcome NO_CACHE = new Outcome(Status.NO_CACHE, 0, null, 0);
    public static final Outcome MOVED = new Outcome(Status.MOVED, 0, null, 0);

    /** Whether the write was applied, and if not, why. */
    public enum Status {
        /** The condition held and the mutation was applied. */
        HELD,
        /** The condition did not hold; nothing changed. */
        FAILED,
        /** Another caller holds the key's lock; nothing changed, and the write can be retried. */
        LOCKED,
        /** The cache does not exist; nothing changed. */
        NO_CACHE,
        /** The key's hash slot is on another shard, or is moving there; nothing changed. Only a router sees this. */
        MOVED
    }

    public boolean held() {
        return status == Status.HELD;
    }

    /** Returns whether the key had an unexpired entry before. */
    public boolean existed() {
        return beforeVersion != 0;
    }
}
