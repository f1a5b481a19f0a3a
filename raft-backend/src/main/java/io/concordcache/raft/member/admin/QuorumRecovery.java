package io.concordcache.raft.member.admin;

import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.ReplicaSupervisor;
import io.concordcache.raft.membership.MembershipDecider;
import io.concordcache.raft.membership.ProbeResults;
import io.concordcache.raft.membership.RecoveryPolicy;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.wire.AdminRequest;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Carries out {@code concord members recover}; {@link RecoveryPolicy} decides. */
public final class QuorumRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(QuorumRecovery.class);

    /** Covers the restart of the Raft server and an election. */
    public static final Duration TIMEOUT = Duration.ofSeconds(30);

    private static final long POLL_MILLIS = 20;

    private final Replica replica;
    private final ReplicaSupervisor supervisor;
    private final MembershipMonitor monitor;
    private final MemberChannels channels;

    QuorumRecovery(ReplicaSupervisor supervisor, MembershipMonitor monitor, MemberChannels channels) {
        this.replica = supervisor.replica();
        this.supervisor = supervisor;
        this.monitor = monitor;
        this.channels = channels;
    }

    /** Describes what {@link #recover} would do now, or throws its refusal. */
    Response preview(Function<Member, Response> forward) {
        ProbeResults peers = settledPeers();
        RecoveryPolicy.Outcome outcome = decide(peers);
        if (outcome instanceof RecoveryPolicy.Forward newest) {
            return forward.apply(newest.to());
        }
        // The state does not show whether there are shards: without a leader, the log may not have been replayed.
        return new Response.Preview(
                RecoveryPolicy.describe(peers, ((RecoveryPolicy.Proceed) outcome).membership())
                        + ". In a cluster with shards, partitioned caches then wait for all other shards, which should be running");
    }

    private RecoveryPolicy.Outcome decide(ProbeResults peers) {
        RecoveryPolicy.Outcome outcome = monitor.decideRecovery(peers);
        if (outcome instanceof RecoveryPolicy.Refused refused) {
            throw new RequestRejectedException(Reason.NO_CLUSTER, refused.why());
        }
        return outcome;
    }

    /** Blocks until the survivors have a leader. */
    void recover() {
        ProbeResults peers = settledPeers();
        RecoveryPolicy.Outcome outcome = decide(peers);
        if (outcome instanceof RecoveryPolicy.Forward forward) {
            forward(forward.to());
        } else if (outcome instanceof RecoveryPolicy.Proceed proceed) {
            List<Member> lost = new ArrayList<>(peers.own().all());
            lost.removeAll(proceed.membership().all());
            LOG.warn(
                    "Recovering with the voters {} and the learners {}; dropping {}, along with any writes that only they had",
                    proceed.membership().voters(),
                    proceed.membership().replicas(),
                    lost);
            supervisor.recover(proceed.membership());
            await(() -> {
                RatisMember member = replica.memberOrNull();
                return replica.problem() == null && member != null && member.leader() != null;
            });
        }
    }

    /** Waits for survivors that have only just stopped responding, up to ten seconds for each. */
    private ProbeResults settledPeers() {
        long began = System.nanoTime();
        ProbeResults peers = monitor.discover().peers();
        while (monitor.guard().starting().isEmpty() && monitor.awaitsSurvivor(peers)) {
            if (System.nanoTime() - began > TIMEOUT.toNanos()
                    || Thread.currentThread().isInterrupted()) {
                throw new StoreUnavailableException(
                        "not recovered: other members keep starting and stopping; try again");
            }
            LockSupport.parkNanos(MembershipDecider.INTERVAL.toNanos());
            peers = monitor.discover().peers();
        }
        return peers;
    }

    /**
     * The target restarts its Raft server, which closes the connection, so it sends either a refusal or no response.
     */
    private void forward(Member newest) {
        Response answer = channels.call(newest, new AdminRequest.Recover(), TIMEOUT)
                .handle((response, failure) -> response)
                .join();
        StoreException failure = answer == null ? null : ResponseMapper.toException(answer);
        if (failure instanceof RequestRejectedException) {
            throw failure;
        }
        // Probe the target directly: this member may be dropped and restart meanwhile.
        if (answer == null || failure != null) {
            await(() -> channels.call(newest, new PeerRequest.Probe(null), Duration.ofSeconds(1))
                    .handle((response, none) -> response instanceof Response.ProbeResult here && here.leader() != null)
                    .join());
        }
    }

    private static void await(BooleanSupplier hasLeader) {
        long began = System.nanoTime();
        while (!hasLeader.getAsBoolean()) {
            if (Thread.currentThread().isInterrupted()) { // the restart interrupts all remote requests
                throw new OutcomeUnknownException("interrupted; the recovery continues, see concord status");
            }
            if (System.nanoTime() - began > TIMEOUT.toNanos()) {
                throw new OutcomeUnknownException("no leader yet after the recovery; see concord status");
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS));
        }
    }
}
