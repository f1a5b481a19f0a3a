package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.link.AdaptiveTimeout;
import io.concordcache.raft.link.Link;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppenderBase;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replicates the leader's log to one follower over a {@link Link}. New entries are sent inline, on the appending
 * thread. The appender's own thread connects, and sends heartbeats, snapshots and the entries that cannot be sent
 * inline.
 */
public final class LinkAppender extends LogAppenderBase {
    private static final Logger LOG = LoggerFactory.getLogger(LinkAppender.class);
    private static final RateLimitedLogger NOT_SENT = new RateLimitedLogger(LOG);
    /** The maximum number of requests with entries in flight. */
    private static final int MAX_OUTSTANDING = 8;
    /**
     * This many bytes fit in the socket buffers, so an inline send does not wait for the follower to read. It must not:
     * Ratis notifies appenders under the server lock, which blocks all other work of the leader.
     */
    private static final long INLINE_BYTES = 64 << 10;
    /** Entries this close to the end of the log are in memory. */
    private static final long INLINE_ENTRIES = 32;
    /** The connection is abandoned if a reply takes longer. For large requests see {@link AdaptiveTimeout}. */
    private static final long REPLY_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /**
     * The reply timeout while the follower replies to heartbeats on the same connection, so that only its disk is slow. A
     * resend would include newer entries and wait for another fsync, so under constant writes none would be acknowledged.
     */
    private static final long SLOW_REPLY_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** The maximum number of entries that are held back for batching. */
    private static final long MAX_BATCHED_ENTRIES = 512;

    private static final long HEARTBEAT_MILLIS = ElectionTimeout.BASE_MILLIS / 2;
    private static final long LONGEST_WAIT_MILLIS = 100;
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 200;

    /**
     * A request in flight.
     *
     * @param firstIndex the index of its first entry, or for a heartbeat the index after its previous entry: an idle
     *     leader also learns from heartbeats that a follower's log is shorter
     * @param commit the commit index that it carries
     */
    private record InFlightRequest(
            long firstIndex, boolean hasEntries, long commit, long bytes, Timestamp at, long nanos) {}

    private final ScheduledExecutorService timer;
    private final FollowerConnector connector;
    private final Supplier<ReplicationPriority> priority;
    private final Supplier<ClusterId> clusterId;
    private final AtomicBoolean batchScheduled = new AtomicBoolean();
    private final RateLimitedLogger snapshotLog = new RateLimitedLogger(LOG);
    private final long maxBytes;
    /** Guards the fields below, and the follower's next index. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<Long, InFlightRequest> outstanding = new HashMap<>();
    private int outstandingWithEntries;
    private long outstandingBytes;
    /** When the oldest request in flight became the oldest. Later requests queue behind it. */
    private long oldestSince;

    private long repliedAt = System.nanoTime();
    private long lastCallId;
    private int failures;
    private final AdaptiveTimeout replyTimeout = new AdaptiveTimeout(REPLY_TIMEOUT_NANOS);
    private final HeartbeatLink heartbeats;
    private final CatchUpHold hold = new CatchUpHold(this);
    private volatile @Nullable Link link;

    /** The commit index of the newest request, until a reply shows what the follower has made of it. Written under the lock. */
    private volatile long commitInFlight = RaftLog.INVALID_LOG_INDEX;

    /** The same for the newest heartbeat. */
    private volatile long commitInHeartbeat = RaftLog.INVALID_LOG_INDEX;

    /** Whether the last entries were too large to send inline. Avoids reading the next ones inline in vain. */
    private volatile boolean sendsLarge;

    /**
     * Creates an appender, which Ratis starts.
     *
     * @param timer monitors the links
     * @param priority how soon the follower needs the newest entries
     */
    public LinkAppender(
            RaftServer.Division division,
            LeaderState state,
            FollowerInfo follower,
            ScheduledExecutorService timer,
            FollowerConnector connector,
            Supplier<ReplicationPriority> priority,
            Supplier<ClusterId> clusterId) {
        super(division, state, follower);
        this.priority = priority;
        this.clusterId = clusterId;
        this.timer = timer;
        this.connector = connector;
        this.heartbeats = new HeartbeatLink(this, this::connect, timer, () -> link != null);
        this.maxBytes = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                        division.getRaftServer().getProperties())
                .getSize();
    }

    /** Connects to the follower. */
    private Link connect(String threadName, Link.Receiver receiver) throws IOException {
        return connector.connect(address(), threadName, receiver);
    }

    private InetSocketAddress address() {
        return FollowerConnector.addressOf(Member.parse(getFollower().getPeer().getAddress()));
    }

    @Override
    public long getCallId() {
        lock.lock();
        try {
            return lastCallId;
        } finally {
            lock.unlock();
        }
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return (left, right) -> Long.signum(left - right);
    }

    /**
     * Keeps the heartbeat rate of the base election timeout: a longer timeout tolerates pauses, and must not thin out
     * heartbeats.
     */
    @Override
    public long getHeartbeatWaitTimeMs() {
        FollowerInfo follower = getFollower();
        long sinceReply = follower.getLastRpcResponseTime().elapsedTimeMs();
        long sinceHeartbeat = follower.getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(
                super.getHeartbeatWaitTimeMs(),
                Math.max(HEARTBEAT_MILLIS - sinceReply, HEARTBEAT_MILLIS / 2 - sinceHeartbeat));
    }

    /** Signals that there is something to send. Never blocks, because Ratis may hold its locks. */
    @Override
    public void notifyLogAppender() {
        // The appending thread sees its own entry here, so no signal is lost.
        if (shouldSendAppendEntries() && !deferForBatching()) {
            sendNow();
        }
    }

    /** Sends pending entries inline, or wakes the appender's thread. Does not block. */
    void sendNow() {
        if (shouldSendAppendEntries() && !sendInline()) {
            getEventAwaitForSignal().signal();
        }
    }

    /** Returns the commit index that is on its way to the follower; negative for none. Does not block. */
    long commitInFlight() {
        return commitInFlight;
    }

    /**
     * As {@link #commitInFlight}, but ignores requests with entries. Those take effect only after the follower's disk and clients
     * have confirmed the entries.
     */
    long commitInHeartbeat() {
        return commitInHeartbeat;
    }

    /** Defers the new entries for batching if the follower's priority allows it. Returns whether it did. */
    private boolean deferForBatching() {
        ReplicationPriority now = priority.get();
        if (now == ReplicationPriority.AT_ONCE
                || getRaftLog().getNextIndex() - getFollower().getNextIndex() > MAX_BATCHED_ENTRIES) {
            return false;
        }
        if (batchScheduled.compareAndSet(false, true)) {
            try {
                var _ = timer.schedule(
                        () -> {
                            batchScheduled.set(false);
                            sendNow();
                        },
                        now.delayMicros(),
                        TimeUnit.MICROSECONDS);
            } catch (RejectedExecutionException e) {
                return false; // the member is closing
            }
        }
        return true;
    }

    private boolean sendInline() {
        Link to = link;
        if (to == null || sendsLarge || !isRunning() || !isNearTheEnd() || !lock.tryLock()) {
            return false;
        }
        try {
            return sendAll(to, INLINE_BYTES);
        } catch (IOException | RuntimeException e) {
            LOG.debug("{} could not send", this, e);
            to.close();
            return false;
        } finally {
            lock.unlock();
        }
    }

    private boolean isNearTheEnd() {
        return getRaftLog().getNextIndex() - getFollower().getNextIndex() <= INLINE_ENTRIES;
    }

    /** Sends pending requests while at most {@code maxBytes} are in flight. Returns false if some remain unsent. */
    private boolean sendAll(Link to, long maxBytes) throws IOException {
        while (shouldSendAppendEntries()) {
            boolean heartbeat = getHeartbeatWaitTimeMs() <= 0;
            if (!heartbeat && (outstandingWithEntries >= MAX_OUTSTANDING || outstandingBytes >= maxBytes)) {
                return false;
            }
            if (to != link || needsSnapshot()) {
                return false;
            }
            AppendEntriesRequestProto request = newAppendEntriesRequest(++lastCallId, heartbeat);
            if (request == null || (!heartbeat && request.getSerializedSize() > maxBytes - outstandingBytes)) {
                return false;
            }
            if (request.getSerializedSize() > INLINE_BYTES && !heartbeats.prepareForLargeRequest()) {
                return false;
            }
            send(to, request);
        }
        return true;
    }

    /** Ratis knows only the log and the latest snapshot, and would send that too. */
    @Override
    public @Nullable TermIndex getPrevious(long nextIndex) {
        TermIndex previous = super.getPrevious(nextIndex);
        return previous == null ? hold.snapshotAt(nextIndex - 1) : previous;
    }

    /** A cheap check of whether the follower may need entries that were purged. */
    private boolean needsSnapshot() {
        return getLeaderState().isFollowerBootstrapping(getFollower())
                ? !getFollower().hasAttemptedToInstallSnapshot()
                : hasAppendEntries() && shouldInstallSnapshot(true);
    }

    /**
     * Returns the next request, or null if there is nothing to send or a snapshot must be sent first.
     *
     * <p>Ratis 3.3.0's implementation does not clear its buffer when an entry was purged while being read, and then
     * fails for the rest of the leadership.
     */
    @Override
    public @Nullable AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat)
            throws RaftLogIOException {
        FollowerInfo follower = getFollower();
        long next = follower.getNextIndex();
        TermIndex previous = getPrevious(next);
        if (heartbeat || getHeartbeatWaitTimeMs() <= 0) {
            return getLeaderState().newAppendEntriesRequestProto(follower, List.of(), previous, callId);
        }
        if (previous == null && next > RaftLog.LEAST_VALID_LOG_INDEX && next != follower.getSnapshotIndex() + 1) {
            return null;
        }
        List<LogEntryProto> entries = read(next);
        return entries.isEmpty()
                ? null
                : getLeaderState().newAppendEntriesRequestProto(follower, entries, previous, callId);
    }

    /** Reads as many entries as fit in one request and can be read before the next heartbeat is due. */
    private List<LogEntryProto> read(long first) throws RaftLogIOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long half = getHeartbeatWaitTimeMs() / 2;
        long end = getRaftLog().getNextIndex();
        long bytes = 0;
        for (long index = first; index < end && (entries.isEmpty() || getHeartbeatWaitTimeMs() > half); index++) {
            LogEntryProto entry = getRaftLog().get(index);
            if (entry == null) {
                throw new RaftLogIOException("the log no longer has entry " + index);
            }
            bytes += entry.getSerializedSize();
            if (bytes > maxBytes && !entries.isEmpty()) {
                break;
            }
            entries.add(entry);
        }
        return entries;
    }

    private void send(Link to, AppendEntriesRequestProto request) throws IOException {
        int count = request.getEntriesCount();
        InFlightRequest sent = new InFlightRequest(
                count == 0
                        ? request.getPreviousLog().getIndex() + 1
                        : request.getEntries(0).getIndex(),
                count > 0,
                request.getLeaderCommit(),
                request.getSerializedSize(),
                Timestamp.currentTime(),
                System.nanoTime());
        if (outstanding.isEmpty()) {
            oldestSince = sent.nanos;
        }
        outstanding.put(lastCallId, sent);
        outstandingBytes += sent.bytes;
        if (count > 0) {
            outstandingWithEntries++;
            sendsLarge = sent.bytes > INLINE_BYTES;
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        } else {
            commitInHeartbeat = sent.commit;
        }
        commitInFlight = sent.commit;
        resetHeartbeatTrigger();
        getFollower().updateLastRpcSendTime(count == 0);
        if (!RaftFrames.send(to, Link.Kind.APPEND_ENTRIES, lastCallId, request)) {
            throw new IOException("the connection is closed");
        }
    }

    /**
     * Closes the connections too: elections wait for the appender to stop, and must not wait for a follower that is not
     * reading.
     */
    @Override
    public CompletableFuture<LifeCycle.State> stopAsync() {
        CompletableFuture<LifeCycle.State> ended = super.stopAsync();
        heartbeats.close();
        Link last = link;
        if (last != null) {
            last.close();
        }
        return ended;
    }

    @Override
    public void run() throws InterruptedException {
        heartbeats.start();
        try {
            while (isRunning()) {
                long pause = attempt();
                hold.advance();
                getLeaderState().checkHealth(getFollower());
                if (pause > 0) {
                    Thread.sleep(pause);
                } else {
                    long wait = Math.max(1, Math.min(LONGEST_WAIT_MILLIS, getHeartbeatWaitTimeMs()));
                    var _ = getEventAwaitForSignal().await(wait, TimeUnit.MILLISECONDS);
                }
            }
        } finally {
            heartbeats.close();
            hold.end();
            Link last = link;
            if (last != null) {
                last.close();
            }
        }
    }

    /** Connects if necessary and sends pending requests. Returns the backoff in milliseconds. */
    private long attempt() {
        Link to = link;
        try {
            if (to == null) {
                to = connect();
            }
            abandonIfUnresponsive(to);
            SnapshotInfo snapshot = shouldInstallSnapshot();
            if (snapshot != null) {
                hold.begin(snapshot);
                sendSnapshot(snapshot);
            }
            lock.lock();
            try {
                var _ = sendAll(to, Long.MAX_VALUE);
            } finally {
                lock.unlock();
            }
            return 0;
        } catch (IOException | RuntimeException e) {
            logFailure(e);
            if (e instanceof ConnectException) {
                hold.end(); // the follower has stopped
            }
            if (to != null) {
                to.close();
            }
            lock.lock();
            try {
                return pause(++failures);
            } finally {
                lock.unlock();
            }
        }
    }

    /** Logs a send failure. An unreachable follower is routine, but a local failure deserves a warning. */
    private void logFailure(Exception failure) {
        boolean isOwn = failure instanceof RaftLogIOException || failure instanceof RuntimeException;
        if (isOwn && isRunning()) {
            Throwable cause = failure.getCause(); // Ratis reports there what it could not read
            NOT_SENT.warn("{} could not send: {}", this, String.valueOf(cause == null ? failure : cause));
        } else {
            LOG.debug("{} could not send", this, failure);
        }
    }

    /** A transfer that fails is retried several times a second. */
    private void sendSnapshot(SnapshotInfo snapshot) throws IOException {
        String follower = getFollower().getName();
        boolean isLogged = snapshotLog.tryAcquire();
        if (isLogged) {
            LOG.info(
                    "{} needs the snapshot at {}{}", follower, snapshot.getTermIndex(), snapshotLog.suppressedSuffix());
        }
        try {
            new SnapshotSender(this, this::connect, snapshot, heartbeats::progressed).send(clusterId.get());
        } catch (IOException e) {
            if (isLogged) {
                LOG.info("{} did not receive the snapshot; retrying: {}", follower, e.getMessage());
            }
            throw e;
        }
    }

    private static long pause(int failures) {
        return Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(failures, 10));
    }

    private Link connect() throws IOException {
        ReplyReceiver answers = new ReplyReceiver();
        Link connected = connector.connectForTerm(address(), answers, this::isRunning);
        heartbeats.onMainConnected();
        lock.lock();
        try {
            answers.of = connected;
            link = connected;
            if (!connected.isOpen()) {
                disconnected(connected);
                throw new IOException("the follower closed the connection");
            }
        } finally {
            lock.unlock();
        }
        return connected;
    }

    private void abandonIfUnresponsive(Link to) {
        long now = System.nanoTime();
        lock.lock();
        try {
            InFlightRequest oldest = outstanding.isEmpty() ? null : outstanding.get(oldest());
            long toleratedPause = ElectionTimeout.toleratedPauseNanos(getServer());
            if (oldest == null) {
                return;
            }
            long timeout = Math.max(replyTimeout.nanos(oldest.bytes), toleratedPause);
            long waited = now - oldestSince;
            if (waited > timeout && (now - repliedAt > timeout || waited > SLOW_REPLY_TIMEOUT_NANOS)) {
                replyTimeout.onTimeout(oldest.bytes);
                to.abort();
            }
        } finally {
            lock.unlock();
        }
    }

    /** Handles a closed connection: the requests in flight will be resent. */
    private void disconnected(@Nullable Link ended) {
        lock.lock();
        try {
            if (ended != null && link == ended) {
                link = null;
                resetForResend();
            }
        } finally {
            lock.unlock();
        }
    }

    private void resetForResend() {
        discardOutstanding();
        getFollower().computeNextIndex(getNextIndexForError(getFollower().getMatchIndex() + 1));
    }

    private void discardOutstanding() {
        outstanding.clear();
        outstandingWithEntries = 0;
        outstandingBytes = 0;
        commitInFlight = RaftLog.INVALID_LOG_INDEX;
        commitInHeartbeat = RaftLog.INVALID_LOG_INDEX;
    }

    private long oldest() {
        return Collections.min(outstanding.keySet());
    }

    private @Nullable InFlightRequest completeRequest(long callId) {
        lock.lock();
        try {
            boolean isOldest = !outstanding.isEmpty() && callId == oldest();
            InFlightRequest sent = outstanding.remove(callId);
            if (sent != null) {
                long now = System.nanoTime();
                repliedAt = now;
                if (isOldest) {
                    replyTimeout.onResponse(sent.bytes, now - oldestSince);
                    oldestSince = now;
                }
                outstandingBytes -= sent.bytes;
                if (sent.hasEntries()) {
                    outstandingWithEntries--;
                }
                if (sent.commit >= commitInFlight) {
                    commitInFlight = RaftLog.INVALID_LOG_INDEX;
                }
                if (sent.commit >= commitInHeartbeat) {
                    commitInHeartbeat = RaftLog.INVALID_LOG_INDEX;
                }
            }
            return sent;
        } finally {
            lock.unlock();
        }
    }

    /** Receives the replies of one connection. */
    private final class ReplyReceiver implements Link.Receiver {
        private volatile @Nullable Link of;

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            InFlightRequest sent = completeRequest(id);
            if (kind == Link.Kind.FAILURE) {
                throw new IOException("the follower failed: " + StandardCharsets.UTF_8.decode(body));
            }
            if (kind != Link.Kind.APPEND_ENTRIES_REPLY) {
                throw new IOException("unexpected reply of kind " + kind);
            }
            replied(AppendEntriesReplyProto.parseFrom(LinkServer.in(body)), sent);
        }

        @Override
        public void closed() {
            boolean hasLostCommit = commitInFlight > getFollower().getCommitIndex();
            disconnected(of);
            if (hasLostCommit) {
                triggerHeartbeat(); // there may be no entry to resend
            }
            getEventAwaitForSignal().signal();
        }
    }

    private void replied(AppendEntriesReplyProto reply, @Nullable InFlightRequest sent) {
        if (sent != null) {
            getFollower().updateLastRespondedAppendEntriesSendTime(sent.at);
        }
        getFollower().updateLastRpcResponseTime();
        heartbeats.progressed();
        switch (reply.getResult()) {
            case SUCCESS -> {
                succeeded();
                getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
                long matched = sent == null ? reply.getMatchIndex() : matched(reply, sent.firstIndex, sent.commit);
                if (getFollower().updateMatchIndex(matched)) {
                    getFollower().updateNextIndex(matched + 1);
                    getLeaderState().onFollowerSuccessAppendEntries(getFollower());
                }
            }
            case NOT_LEADER -> {
                if (onFollowerTerm(reply.getTerm())) {
                    return;
                }
            }
            case INCONSISTENCY -> inconsistent(reply, sent);
            case UNRECOGNIZED -> LOG.warn("{}: unknown reply result {}", this, reply.getResultValue());
        }
        getLeaderState().onAppendEntriesReply(this, reply);
        if (shouldSendAppendEntries()) {
            notifyLogAppender();
        }
    }

    /**
     * Returns the index up to which a successful reply proves that the logs match. Ratis reports no match index for a
     * heartbeat, so after a lost reply an idle leader would never learn that a follower has caught up. Only committed
     * entries are inferred, so this commits nothing.
     *
     * @param firstIndex the index of the request's first entry, or the index after its previous entry
     * @param stable the request's commit index. A former leader may report a higher one, whose entries it must not acknowledge until
     *     its clients have invalidated their keys
     */
    static long matched(AppendEntriesReplyProto reply, long firstIndex, long stable) {
        long committed = Math.min(stable, reply.getFollowerCommit());
        return Math.max(reply.getMatchIndex(), Math.min(firstIndex - 1, committed));
    }

    private void succeeded() {
        lock.lock();
        try {
            failures = 0;
        } finally {
            lock.unlock();
        }
    }

    /** Handles a log mismatch, which also invalidates all later requests in flight. */
    private void inconsistent(AppendEntriesReplyProto reply, @Nullable InFlightRequest sent) {
        lock.lock();
        try {
            if (sent == null) {
                return; // already discarded after an earlier mismatch
            }
            discardOutstanding();
            // A follower whose next index lies beyond this log has diverged, and detects that from this log's last
            // entry.
            long wanted = Math.min(reply.getNextIndex(), getRaftLog().getNextIndex());
            getFollower().setNextIndex(getNextIndexForInconsistency(sent.firstIndex, wanted));
        } finally {
            lock.unlock();
        }
    }
}
