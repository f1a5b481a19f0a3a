package io.concordcache.raft.store;

import io.concordcache.raft.store.RequestRejectedException.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The cluster behind a store, to be looked at and changed. Every call ends within the operation timeout of the store, but
 * for {@link #addMember}, which may take a minute until the new one has caught up.
 */
public interface ClusterAdmin {

    /** Asks all members; those that do not answer stand in it as unreachable. */
    ClusterStatus status();

    /**
     * As {@link #status()}, with a limit on how long this node waits for a member. A member waits about a second at most.
     */
    default ClusterStatus status(Duration timeout) {
        return status();
    }

    /**
     * Takes a member in. It must run already, started with {@code join} and an empty directory.
     *
     * @throws RequestRejectedException if there is one of this id or address, or it is no cluster
     * @throws StoreUnavailableException if it did not catch up, or there is no leader
     */
    void addMember(Member member);

    /**
     * Ends the membership of one, which may be dead.
     *
     * @throws RequestRejectedException if there is none of this id
     */
    void removeMember(String id);

    /**
     * Goes on without the members that are lost for good, when they are half of all or more. The member that is asked keeps what it has;
     * what only the lost ones had is gone. Those that start again with an empty directory are taken in by themselves. Returns when
     * a member leads.
     *
     * <p>If the others still run and only cannot be reached, there are two clusters afterwards.
     *
     * @throws RequestRejectedException if the cluster needs none of this, or another member has more; the message says which
     * @throws StoreUnavailableException if nobody leads afterwards
     */
    default void recover() {
        throw new RequestRejectedException(Reason.NO_CLUSTER, "this store cannot recover a cluster");
    }

    /**
     * Raises the feature level to the highest that this release supports; does nothing if it is there. Afterwards no member can be
     * rolled back to a release that lacks the level.
     *
     * @throws RequestRejectedException if a member runs an older release; the message names it
     * @throws StoreUnavailableException if a member does not answer, or there is no leader
     */
    default void finalizeUpgrade() {
        throw new RequestRejectedException(Reason.NO_CLUSTER, "this store has no feature level");
    }

    /** Hands the lead to this member, or to the one that is most up to date if null. */
    void transferLeadership(@Nullable String id);

    /** Makes a member, or all if null, take a snapshot now and shorten its log. */
    void snapshot(@Nullable String id);
}
