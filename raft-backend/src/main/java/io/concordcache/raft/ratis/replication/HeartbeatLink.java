package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.link.Link;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.server.leader.LogAppender;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second connection to a follower, for heartbeats while the main one is busy. On the main connection a heartbeat
 * waits until large entries are sent, and until the reader threads on both sides have applied the committed entries.
 * That can outlast an election timeout, although both members are healthy.
 *
 * <p>Its heartbeats carry no previous entry and no commit index, so their order relative to entries does not matter,
 * and their replies prove only that the follower is reachable. The connection is opened on first use.
 */
final class HeartbeatLink {
    private static final Logger LOG = LoggerFactory.getLogger(HeartbeatLink.class);

    /**
     * The main connection sends a heartbeat after half the base election timeout, and the reply normally follows well
     * within this.
     */
    private static final long SILENT_MILLIS = 300;

    private static final long PERIOD_MILLIS = 100;
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /**
     * A main connection without a reply for this long is stuck, not busy. Heartbeats then stop, so that another member
     * can lead.
     */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LogAppender appender;
    private final SnapshotSender.Dialer dialer;
    private final ScheduledExecutorService timer;
    private final BooleanSupplier isMainConnected;
    private final AtomicBoolean connecting = new AtomicBoolean();

    /**
     * When the outstanding heartbeat was sent; 0 for none. With only one outstanding, sending never blocks the timer.
     */
    private volatile long unansweredSince;

    /** Whether an attempt to connect has ended since the main connection was opened, or this one timed out. */
    private volatile boolean attempted;

    private volatile @Nullable Link link;
    private volatile boolean closed;
    private volatile long progressNanos = System.nanoTime();

    HeartbeatLink(
            LogAppender appender,
            SnapshotSender.Dialer dialer,
            ScheduledExecutorService timer,
            BooleanSupplier isMainConnected) {
        this.appender = appender;
        this.dialer = dialer;
        this.timer = timer;
        this.isMainConnected = isMainConnected;
    }

    /** Watches the follower until {@link #close}. */
    void start() {
        checkAfter(SILENT_MILLIS);
    }

    /** Records a reply to entries, to a heartbeat on the main connection, or to a snapshot chunk. */
    void progressed() {
        progressNanos = System.nanoTime();
    }

    private void checkAfter(long millis) {
        try {
            var _ = timer.schedule(this::check, millis, TimeUnit.MILLISECONDS);
        } catch (RejectedExecutionException e) {
            // the member is closing
        }
    }

    private void check() {
        if (closed) {
            return;
        }
        long untilLate =
                SILENT_MILLIS - appender.getFollower().getLastRpcResponseTime().elapsedTimeMs();
        if (untilLate <= 0 && isMainConnected.getAsBoolean() && System.nanoTime() - progressNanos < STUCK_NANOS) {
            Link to = link;
            if (to != null && to.isOpen()) {
                send(to);
            } else {
                connect();
            }
        }
        checkAfter(untilLate > 0 ? untilLate : PERIOD_MILLIS);
    }

    private synchronized void send(Link to) {
        long since = unansweredSince;
        if (since != 0) {
            if (System.nanoTime() - since
                    > Math.max(REPLY_TIMEOUT_NANOS, ElectionTimeout.toleratedPauseNanos(appender.getServer()))) {
                attempted = false;
                to.abort();
            }
            return;
        }
        unansweredSince = System.nanoTime() | 1;
        try {
            var heartbeat =
                    appender.getLeaderState().newAppendEntriesRequestProto(appender.getFollower(), List.of(), null, 0);
            var _ = RaftFrames.send(to, Link.Kind.APPEND_ENTRIES, 0, heartbeat);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} could not send a heartbeat", appender, e);
            to.close();
        }
    }

    /** Records that the main connection was opened, perhaps to a restarted follower. */
    void onMainConnected() {
        attempted = false;
    }

    /**
     * Connects if necessary, and returns whether a large request may occupy the main connection now. It must wait for
     * the first attempt, because a TLS handshake can outlast the election timeout; the appender is then woken. Does not
     * block.
     */
    boolean prepareForLargeRequest() {
        connect();
        return attempted || isOpen();
    }

    /** Opens the connection on a thread of its own, unless it is open. Does not block. */
    private void connect() {
        if (!isOpen() && !closed && connecting.compareAndSet(false, true)) {
            StoreThreads.daemon("concord-connect").newThread(this::open).start();
        }
    }

    private boolean isOpen() {
        Link known = link;
        return known != null && known.isOpen();
    }

    private void open() {
        try {
            if (isOpen()) {
                return;
            }
            Link made = dialer.connect("concord-heartbeat", new Replies());
            unansweredSince = 0;
            link = made;
            if (closed) {
                made.close();
            } else {
                send(made);
            }
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} could not connect for heartbeats", appender, e);
        } finally {
            attempted = true;
            connecting.set(false);
            appender.getEventAwaitForSignal().signal();
        }
    }

    void close() {
        closed = true;
        Link last = link;
        if (last != null) {
            last.close();
        }
    }

    private final class Replies implements Link.Receiver {
        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            unansweredSince = 0;
            if (kind != Link.Kind.APPEND_ENTRIES_REPLY) {
                return; // the main connection reports the follower's failure
            }
            AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(LinkServer.in(body));
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
                var _ = appender.onFollowerTerm(reply.getTerm());
            } else {
                appender.getFollower().updateLastRpcResponseTime();
            }
        }

        @Override
        public void closed() {}
    }
}
