package io.concordcache.raft.store;

import io.concordcache.raft.store.RequestRejectedException.Reason;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Inspects and administers the cluster of a store. Calls block for at most the store's operation timeout, except
 * {@link #addMember}, which may wait a minute for the new member to catch up.
 */
public interface ClusterAdmin {

    /** Queries all members; those that do not respond are reported as unreachable. */
    ClusterStatus status();

    /**
     * Like {@link #status()}, with a limit on how long this node waits for a member. A member waits about a second at
     * most.
     */
    default ClusterStatus status(Duration timeout) {
        return status();
    }

    /**
     * Adds a member. It must already be running, started with {@code join} and an empty data directory.
     *
     * @throws RequestRejectedException if a member has this id or address, or the store is a single node
     * @throws StoreUnavailableException if it did not catch up, or there is no leader
     */
    void addMember(Member member);

    /**
     * Removes a member, which may be down.
     *
     * @throws RequestRejectedException if no member has this id
     */
    void removeMember(String id);

    /**
     * Recovers from the permanent loss of a quorum by continuing without the lost members. The member that handles the
     * request keeps its data; writes that only the lost members had are gone. Members that restart with an empty data
     * directory rejoin automatically. Returns once a leader is elected.
     *
     * <p>If the other members are still running and merely partitioned, this causes split brain.
     *
     * @throws RequestRejectedException if the cluster needs no recovery, or another member is more up to date; the
     *     message says which
     * @throws StoreUnavailableException if no leader is elected afterwards
     */
    default void recover() {
        throw new RequestRejectedException(Reason.NO_CLUSTER, "this store cannot recover a cluster");
    }

    /**
     * Raises the feature level to the highest that this release supports; does nothing if it is already there.
     * Afterwards no member can be rolled back to a release that lacks the level.
     *
     * @throws RequestRejectedException if a member runs an older release; the message names it
     * @throws StoreUnavailableException if a member does not respond, or there is no leader
     */
    default void finalizeUpgrade() {
        throw new RequestRejectedException(Reason.NO_CLUSTER, "this store has no feature level");
    }

    /** Transfers leadership to the given member, or preferably to one that has caught up if {@code id} is null. */
    void transferLeadership(@Nullable String id);

    /** Makes the given member, or all members if {@code id} is null, take a snapshot and compact its log. */
    void snapshot(@Nullable String id);
}
