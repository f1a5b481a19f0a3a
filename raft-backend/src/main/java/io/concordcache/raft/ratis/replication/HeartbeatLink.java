package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.Link;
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

/**
 * A second connection to a follower, for heartbeats while the first is busy. There a heartbeat waits until large entries are sent,
 * and until the threads that read on either side have applied what is committed. That can outlast an election timeout, although both
 * members are healthy.
 *
 * <p>Its heartbeats name no entry and no commit index, so their order relative to entries does not matter, and their replies prove
 * only that the follower is reachable. It is opened when it is first needed.
 */
final class HeartbeatLink {
    private static final Logger LOG = Log.of(HeartbeatLink.class);

    /** A heartbeat on the first connection is due after half of the base election timeout, and takes far less than the rest. */
    private static final long SILENT_MILLIS = 300;

    private static final long PERIOD_MILLIS = 100;
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** A first connection that has had no reply for so long is stuck, not busy: another member may be able to lead. */
    private static final long STUCK_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LogAppender appender;
    private final SnapshotSender.Dialer dialer;
    private final ScheduledExecutorService timer;
    private final BooleanSupplier isFirstConnected;
    private final AtomicBoolean connecting = new AtomicBoolean();

    /** Since when a heartbeat is unanswered; 0 if none is. With one at a time, sending never blocks the timer. */
    private volatile long unansweredSince;

    private volatile @Nullable Link link;
    private volatile boolean closed;
    private volatile long progressNanos = System.nanoTime();

    HeartbeatLink(
            LogAppender appender,
            SnapshotSender.Dialer dialer,
            ScheduledExecutorService timer,
            BooleanSupplier isFirstConnected) {
        this.appender = appender;
        this.dialer = dialer;
        this.timer = timer;
        this.isFirstConnected = isFirstConnected;
    }

    /** Watches the follower until {@link #close}. */
    void start() {
        checkAfter(SILENT_MILLIS);
    }

    /** The follower has answered entries, a heartbeat on the first connection, or a piece of a snapshot. */
    void progressed() {
        progressNanos = System.nanoTime();
    }

    private void checkAfter(long millis) {
        try {
            var unused = timer.schedule(this::check, millis, TimeUnit.MILLISECONDS);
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
        if (untilLate <= 0 && isFirstConnected.getAsBoolean() && System.nanoTime() - progressNanos < STUCK_NANOS) {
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
                    > Math.max(ANSWER_NANOS, ElectionTimeout.toleratedPauseNanos(appender.getServer()))) {
                to.abandon();
            }
            return;
        }
        unansweredSince = System.nanoTime() | 1;
        try {
            var heartbeat =
                    appender.getLeaderState().newAppendEntriesRequestProto(appender.getFollower(), List.of(), null, 0);
            var unused = to.send(Link.Kind.APPEND_ENTRIES, 0, heartbeat);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} could not send a heartbeat", appender, e);
            to.close();
        }
    }

    /** Opens the connection on a thread of its own, unless it is open. Does not block. */
    void connect() {
        if (!isOpen() && !closed && connecting.compareAndSet(false, true)) {
            Threads.daemon("concord-connect").newThread(this::open).start();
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
            connecting.set(false);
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
                return; // the first connection reports why the follower fails
            }
            AppendEntriesReplyProto reply = AppendEntriesReplyProto.parseFrom(LinkServer.in(body));
            if (reply.getResult() == AppendEntriesReplyProto.AppendResult.NOT_LEADER) {
                var unused = appender.onFollowerTerm(reply.getTerm());
            } else {
                appender.getFollower().updateLastRpcResponseTime();
            }
        }

        @Override
        public void closed() {}
    }
}
