package io.concordcache.raft.member;

import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.PeerRequest;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Reports a slow start: to the operator in the log and the status, and to the other members. Thread-safe. */
final class StartReporter {
    private static final long INTERVAL_MILLIS = 500;

    /** A start that ends within this many intervals is not logged. */
    private static final int INTERVALS_PER_REPORT = 10;

    private static final Duration ANNOUNCEMENT_TIMEOUT = Duration.ofSeconds(5);

    private final MemberComponents components;
    private @Nullable Future<?> task;
    private int intervals;

    /** Null until the replica is up to date. */
    private @Nullable String updaterProgress;

    StartReporter(MemberComponents components) {
        this.components = components;
    }

    /** Reports until {@link #stop}, or until the member is closed. */
    synchronized void start() {
        task = components.scheduler.scheduleWithFixedDelay(
                this::report, INTERVAL_MILLIS, INTERVAL_MILLIS, TimeUnit.MILLISECONDS);
    }

    synchronized void stop() {
        if (task != null) {
            task.cancel(false);
            task = null;
        }
        components.statusReporter.setStartProgress(null);
    }

    /** Reports that the replica is up to date, but Ratis' updater is not. */
    synchronized void awaitingUpdater(long followed, long committed) {
        updaterProgress = "catching up: Ratis has processed the log up to index " + followed + " of " + committed;
        components.statusReporter.setStartProgress(updaterProgress);
    }

    private synchronized void report() {
        StoreDirectory.Sizes sizes = components.directory.sizes();
        long bytes = sizes.log() + sizes.snapshots();
        if (task == null || bytes == 0) {
            return;
        }
        RatisMember server = components.replica.memberOrNull();
        ClusterSettings cluster = components.cluster;
        if (server == null && cluster != null) {
            for (Member other : cluster.others()) {
                var _ = components
                        .forwarding
                        .channels()
                        .call(other, new PeerRequest.Starting(cluster.self()), ANNOUNCEMENT_TIMEOUT);
            }
        }
        intervals++;
        if (intervals % INTERVALS_PER_REPORT == 0) {
            String progress = updaterProgress == null ? progress(server, bytes) : updaterProgress;
            components.statusReporter.setStartProgress(progress);
            components.log.starting(progress);
        }
    }

    private String progress(@Nullable RatisMember server, long bytes) {
        String stored = Math.max(1, bytes >> 20) + " MB of snapshots and log";
        if (server == null) {
            return "loading " + stored;
        }
        if (components.cluster != null && components.statusReporter.leader() == null) {
            return "waiting for a leader, with " + stored;
        }
        if (server.position().lastIndex() < 0) {
            return "receiving a snapshot, with " + stored;
        }
        return "catching up: applied up to index "
                + components.replica.stateMachine().applied().get() + " of "
                + server.position().lastIndex() + ", with " + stored;
    }
}
