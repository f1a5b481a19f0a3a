package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.member.identity.PeerProber;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.membership.ShutdownPolicy;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.AdminRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the graceful shutdown of a member. Transfers leadership, so that no election timeout has to pass, and with
 * dynamic membership makes the change that {@link ShutdownPolicy} decides.
 */
public final class GracefulShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);
    /** The fraction of the election timeout to wait for a transfer; after that an election would be as quick. */
    private static final double TRANSFER_TIMEOUT_FRACTION = 0.8;

    /** How long to keep leading while another voter lags; half of the shortest grace period of container platforms. */
    private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(5);

    private static final long PAUSE_MILLIS = 20;
    /** How long to wait for a quorum, since others may be unreachable only briefly. */
    private static final long NO_QUORUM_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClusterSettings cluster;
    private final MemberAdmin admin;
    private final PeerProber prober;
    private final boolean hasDisk;

    public GracefulShutdown(ClusterSettings cluster, MemberAdmin admin, PeerProber prober, boolean hasDisk) {
        this.cluster = cluster;
        this.admin = admin;
        this.prober = prober;
        this.hasDisk = hasDisk;
    }

    /** Gives up after the timeout. */
    public void run(RatisMember ending, Duration timeout) {
        transferLeadership(ending, Collections.min(List.of(SUCCESSOR_TIMEOUT, timeout)));
        if (!cluster.hasDynamicMembership() || timeout.isZero()) {
            return;
        }
        long began = System.nanoTime();
        long quorumAt = began;
        String why = "";
        while (System.nanoTime() - began < timeout.toNanos()) {
            Membership now = ending.membership();
            Set<String> answering = prober.reachableIds(hasDisk ? now : new Membership(now.voters(), List.of()));
            ShutdownPolicy.Change change = ShutdownPolicy.next(cluster.self(), hasDisk, now, answering);
            if (change == null) {
                return;
            }
            if (now.isQuorum(voter -> answering.contains(voter.id()))) {
                quorumAt = System.nanoTime();
            } else if (System.nanoTime() - quorumAt > NO_QUORUM_NANOS) {
                LOG.info("{} shuts down without a quorum that could change the configuration", cluster.self());
                return;
            }
            try {
                admin.executeOnLeader(
                        change instanceof ShutdownPolicy.Replace replace
                                ? new AdminRequest.ReplaceVoter(replace.voter().id())
                                : new AdminRequest.RemoveMember(cluster.self().id()),
                        timeout);
                return;
            } catch (RuntimeException e) { // an election or another change may be in progress
                why = String.valueOf(e.getMessage());
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
        }
        LOG.warn("{} shuts down without having left the cluster: {}", cluster.self(), why);
    }

    private void transferLeadership(RatisMember ending, Duration successorTimeout) {
        Member successor = admin.bestSuccessor(ending, successorTimeout);
        if (!ending.isLeader() || successor == null) {
            return;
        }
        long millis = (long) (ending.electionTimeoutMillis() * TRANSFER_TIMEOUT_FRACTION);
        CompletableFuture<Void> transferred = new CompletableFuture<>();
        // On another thread: a Raft server that is stopping never returns from the call.
        StoreThreads.daemon("concord-hand-over")
                .newThread(() -> {
                    var _ = ending.transferLeadership(successor.id(), millis)
                            .handle((done, failure) -> failure == null
                                    ? transferred.complete(null)
                                    : transferred.completeExceptionally(failure));
                })
                .start();
        try {
            var _ = transferred.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.info("Leadership was not transferred; the other members will elect a leader: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
