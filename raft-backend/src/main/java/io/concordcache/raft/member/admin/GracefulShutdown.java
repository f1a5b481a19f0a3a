package io.concordcache.raft.member.admin;

import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.member.identity.PeerProber;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.membership.ShutdownPolicy;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.wire.Request;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.Logger;

/**
 * Prepares the graceful shutdown of a member: it transfers leadership, so that no election timeout has to pass, and where
 * membership is dynamic it makes the change that {@link ShutdownPolicy} asks for.
 */
public final class GracefulShutdown {
    private static final Logger LOG = Log.of(GracefulShutdown.class);
    /** Of the election timeout; after that an election would be as quick. */
    private static final double HAND_OVER_SHARE = 0.8;

    private static final long PAUSE_MILLIS = 20;
    /** For so long others may be away for a moment only. */
    private static final long ALONE_NANOS = TimeUnit.SECONDS.toNanos(1);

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
        handOver(ending);
        if (!cluster.takesIn() || timeout.isZero()) {
            return;
        }
        long began = System.nanoTime();
        long quorumAt = began;
        String why = "";
        while (System.nanoTime() - began < timeout.toNanos()) {
            Membership now = ending.membership();
            Set<String> answering = prober.answering(hasDisk ? now : new Membership(now.voters(), List.of()));
            ShutdownPolicy.Change change = ShutdownPolicy.next(cluster.self(), hasDisk, now, answering);
            if (change == null) {
                return;
            }
            if (now.isQuorum(voter -> answering.contains(voter.id()))) {
                quorumAt = System.nanoTime();
            } else if (System.nanoTime() - quorumAt > ALONE_NANOS) {
                LOG.info("{} shuts down without a quorum that could change the configuration", cluster.self());
                return;
            }
            try {
                admin.atLeader(
                        change instanceof ShutdownPolicy.Replace replace
                                ? new Request.ReplaceVoter(replace.voter().id())
                                : new Request.RemoveMember(cluster.self().id()),
                        timeout);
                return;
            } catch (RuntimeException e) { // an election or another change may be in progress
                why = String.valueOf(e.getMessage());
                if (e instanceof RequestRejectedException rejected && rejected.reason() == Reason.NOT_UNDERSTOOD) {
                    break; // a leader of release 0.2.0
                }
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(PAUSE_MILLIS));
            if (Thread.currentThread().isInterrupted()) {
                return;
            }
        }
        LOG.warn("{} shuts down without having given up its place in the cluster: {}", cluster.self(), why);
    }

    private void handOver(RatisMember ending) {
        String heir = admin.heir(ending);
        if (!ending.isLeader() || heir == null) {
            return;
        }
        long millis = (long) (ending.electionTimeoutMillis() * HAND_OVER_SHARE);
        CompletableFuture<Void> handed = new CompletableFuture<>();
        // A Raft server that ends at this moment never returns from the call.
        Threads.daemon("concord-hand-over")
                .newThread(() -> {
                    var unused = ending.transferLeadership(heir, millis)
                            .handle((done, failure) ->
                                    failure == null ? handed.complete(null) : handed.completeExceptionally(failure));
                })
                .start();
        try {
            var unused = handed.get(millis, TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            LOG.info("the lead was not handed over; the others will elect: {}", e.toString());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
