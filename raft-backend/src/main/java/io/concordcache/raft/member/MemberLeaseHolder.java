package io.concordcache.raft.member;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.lease.ReadLeases;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.Voters;
import io.concordcache.raft.ratis.lease.ReadLeaseManager;
import io.concordcache.raft.store.concurrent.LeaseClock;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/**
 * This member as the holder of a read lease.
 *
 * @param peersAllowLease see {@link io.concordcache.raft.member.identity.PeerReleaseGuard}
 */
record MemberLeaseHolder(Replica replica, GroupCommit commit, BooleanSupplier peersAllowLease)
        implements ReadLeaseManager.Holder {
    private static final int COMMAND_BYTES = 256;
    private static final int LARGEST_GROUP = 7;

    @Override
    public ReadLeases leases() {
        return replica.stateMachine().leases();
    }

    /** A member that is alone needs no lease. A sole voter with learners does, because one of them may become a voter. */
    @Override
    public boolean isEligible() {
        RatisMember running = replica.memberOrNull();
        Voters voters = running == null ? null : running.voters();
        return voters != null
                && voters.others().size() < LARGEST_GROUP
                && replica.members().size() > 1
                && peersAllowLease.getAsBoolean();
    }

    @Override
    public CompletableFuture<?> submit(Command command) {
        return commit.submit(command, COMMAND_BYTES);
    }

    @Override
    public long nanos() {
        return LeaseClock.nanos();
    }
}
