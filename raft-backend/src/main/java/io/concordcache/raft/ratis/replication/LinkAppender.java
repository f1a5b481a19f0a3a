package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.link.AdaptiveTimeout;
import io.concordcache.raft.ratis.link.Link;
import io.concordcache.raft.ratis.link.LinkCompression;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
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

/**
 * Sends the log of a leader to one follower over a {@link Link}. New entries leave on the thread that appended them; a thread
 * of its own connects, sends heartbeats, snapshots and what has to wait.
 */
public final class LinkAppender extends LogAppenderBase {
    private static final Logger LOG = Log.of(LinkAppender.class);
    private static final RateLimitedLogger NOT_SENT = new RateLimitedLogger(LOG);
    /** Requests with entries under way at most. */
    private static final int MAX_OUTSTANDING = 8;
    /**
     * So many bytes fit into the buffers of the socket, so that who appends need not wait for the follower to read. Ratis
     * notifies appenders under the lock of the server, which all that the leader does waits for.
     */
    private static final long INLINE_BYTES = 64 << 10;
    /** What is so near the end of the log is in memory. */
    private static final long INLINE_ENTRIES = 32;
    /** A connection that leaves a request without an answer for so long is given up; for large ones see {@link AdaptiveTimeout}. */
    private static final long ANSWER_NANOS = TimeUnit.MILLISECONDS.toNanos(1500);

    /** No more entries than these are kept waiting for others. */
    private static final long MOST_GATHERED = 512;

    private static final long HEARTBEAT_MILLIS = ElectionTimeout.BASE_MILLIS / 2;
    private static final long LONGEST_WAIT_MILLIS = 100;
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 200;

    /**
     * A request under way.
     *
     * @param firstIndex of its entries, or which they would have if it had any: an idle leader finds out by requests without
     *     entries, too, that the log of a follower ends sooner
     */
    private record Sent(long firstIndex, boolean hasEntries, long bytes, Timestamp at, long nanos) {}

    private final ScheduledExecutorService timer;
    private final LinkCompression compression;
    private final @Nullable Tls tls;
    private final Supplier<ReplicationPriority> urgency;
    private final Supplier<ClusterId> clusterId;
    private final AtomicBoolean gathering = new AtomicBoolean();
    private final long maxBytes;
    /** Guards what follows, and the follower's next index. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Map<Long, Sent> outstanding = new HashMap<>();
    private int outstandingWithEntries;
    private long outstandingBytes;
    /** Since when the oldest request under way is the next that is to be answered; later ones wait behind it. */
    private long oldestSince;

    private long lastCallId;
    private int failures;
    private final AdaptiveTimeout patience = new AdaptiveTimeout(ANSWER_NANOS);
    private final HeartbeatLink heartbeats;
    private volatile @Nullable Link link;

    /** Whether the last entries were too large to be sent inline, so that the next are not read for it in vain. */
    private volatile boolean sendsLarge;

    /**
     * An appender that starts when told to.
     *
     * @param timer watches links
     * @param urgency how soon the follower needs the newest entries
     */
    public LinkAppender(
            RaftServer.Division division,
            LeaderState state,
            FollowerInfo follower,
            ScheduledExecutorService timer,
            LinkCompression compression,
            @Nullable Tls tls,
            Supplier<ReplicationPriority> urgency,
            Supplier<ClusterId> clusterId) {
        super(division, state, follower);
        this.urgency = urgency;
        this.clusterId = clusterId;
        this.timer = timer;
        this.compression = compression;
        this.tls = tls;
        this.heartbeats = new HeartbeatLink(this, this::connect, timer, () -> link != null);
        this.maxBytes = RaftServerConfigKeys.Log.Appender.bufferByteLimit(
                        division.getRaftServer().getProperties())
                .getSize();
    }

    /** Connects to the follower. */
    private Link connect(String threadName, Link.Receiver receiver) throws IOException {
        Member address = Member.parse(getFollower().getPeer().getAddress());
        return Link.connect(
                InetSocketAddress.createUnresolved(address.host(), address.port()),
                threadName,
                timer,
                compression,
                tls,
                receiver);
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

    /** As often as for the base election timeout: a longer one is meant for pauses, and not for fewer heartbeats. */
    @Override
    public long getHeartbeatWaitTimeMs() {
        FollowerInfo follower = getFollower();
        long sinceReply = follower.getLastRpcResponseTime().elapsedTimeMs();
        long sinceHeartbeat = follower.getLastHeartbeatSendTime().elapsedTimeMs();
        return Math.min(
                super.getHeartbeatWaitTimeMs(),
                Math.max(HEARTBEAT_MILLIS - sinceReply, HEARTBEAT_MILLIS / 2 - sinceHeartbeat));
    }

    /** There is something to send. May be called under locks of Ratis, so it waits for nothing. */
    @Override
    public void notifyLogAppender() {
        // Who has appended something sees it here, so nothing is missed.
        if (shouldSendAppendEntries() && !gather()) {
            sendNow();
        }
    }

    /** Sends what there is, or has it sent by the thread of this appender; does not wait. */
    void sendNow() {
        if (shouldSendAppendEntries() && !sendInline()) {
            getEventAwaitForSignal().signal();
        }
    }

    /** Whether the new entries are sent a little later, with those that come meanwhile. */
    private boolean gather() {
        ReplicationPriority now = urgency.get();
        if (now == ReplicationPriority.AT_ONCE
                || getRaftLog().getNextIndex() - getFollower().getNextIndex() > MOST_GATHERED) {
            return false;
        }
        if (gathering.compareAndSet(false, true)) {
            try {
                var unused = timer.schedule(
                        () -> {
                            gathering.set(false);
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

    /** Sends what is due, as long as no more bytes are under way then; false if not all was sent. */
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
            send(to, request);
        }
        return true;
    }

    /** Whether the log no longer has what the follower needs, or perhaps; a cheap look. */
    private boolean needsSnapshot() {
        return getLeaderState().isFollowerBootstrapping(getFollower())
                ? !getFollower().hasAttemptedToInstallSnapshot()
                : hasAppendEntries() && shouldInstallSnapshot(true);
    }

    /**
     * The next request for the follower; null if there is nothing to send, or a snapshot has to go first.
     *
     * <p>That of Ratis 3.3.0 reads entries into a buffer which stays as it is when one cannot be read, since the log has deleted the
     * file meanwhile, and then fails for as long as this member leads.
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

    /** From there on as many entries as one request may have, and as can be read before the next heartbeat is due. */
    private List<LogEntryProto> read(long first) throws RaftLogIOException {
        List<LogEntryProto> entries = new ArrayList<>();
        long half = getHeartbeatWaitTimeMs() / 2;
        long end = getRaftLog().getNextIndex();
        long bytes = 0;
        for (long index = first; index < end && (entries.isEmpty() || getHeartbeatWaitTimeMs() > half); index++) {
            LogEntryProto entry = getRaftLog().get(index);
            if (entry == null) {
                throw new RaftLogIOException("the log has no entry " + index + " any more");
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
        Sent sent = new Sent(
                count == 0
                        ? request.getPreviousLog().getIndex() + 1
                        : request.getEntries(0).getIndex(),
                count > 0,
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
            if (sendsLarge) {
                heartbeats.connect();
            }
            getFollower().increaseNextIndex(request.getEntries(count - 1).getIndex() + 1);
        }
        resetHeartbeatTrigger();
        getFollower().updateLastRpcSendTime(count == 0);
        if (!to.send(Link.Kind.APPEND_ENTRIES, lastCallId, request)) {
            throw new IOException("the connection is closed");
        }
    }

    /** Elections and the next leader wait until this has ended, and so must not wait for a follower that reads nothing. */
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
                getLeaderState().checkHealth(getFollower());
                if (pause > 0) {
                    Thread.sleep(pause);
                } else {
                    long wait = Math.max(1, Math.min(LONGEST_WAIT_MILLIS, getHeartbeatWaitTimeMs()));
                    var unused = getEventAwaitForSignal().await(wait, TimeUnit.MILLISECONDS);
                }
            }
        } finally {
            heartbeats.close();
            Link last = link;
            if (last != null) {
                last.close();
            }
        }
    }

    /** Connects if need be and sends what is due; returns for how long to do nothing, in milliseconds. */
    private long attempt() {
        Link to = link;
        try {
            if (to == null) {
                to = connect();
            }
            giveUpIfSilent(to);
            SnapshotInfo snapshot = shouldInstallSnapshot();
            if (snapshot != null) {
                new SnapshotSender(this, this::connect, snapshot, heartbeats::progressed).send(clusterId.get());
            }
            lock.lock();
            try {
                var unused = sendAll(to, Long.MAX_VALUE);
            } finally {
                lock.unlock();
            }
            return 0;
        } catch (IOException | RuntimeException e) {
            tell(e);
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

    /** Followers come and go; that this member cannot read its own log is worth a line. */
    private void tell(Exception failure) {
        boolean isOwn = failure instanceof RaftLogIOException || failure instanceof RuntimeException;
        if (isOwn && isRunning()) {
            Throwable cause = failure.getCause(); // Ratis tells there what it could not read
            NOT_SENT.warn("{} could not send: {}", this, String.valueOf(cause == null ? failure : cause));
        } else {
            LOG.debug("{} could not send", this, failure);
        }
    }

    private static long pause(int failures) {
        return Math.min(LONGEST_PAUSE_MILLIS, FIRST_PAUSE_MILLIS << Math.min(failures, 10));
    }

    private Link connect() throws IOException {
        Answers answers = new Answers();
        Link connected = connect("concord-append", answers);
        lock.lock();
        try {
            answers.of = connected;
            link = connected;
            if (!connected.isOpen()) {
                forget(connected);
                throw new IOException("the follower closed the connection");
            }
        } finally {
            lock.unlock();
        }
        return connected;
    }

    private void giveUpIfSilent(Link to) {
        long now = System.nanoTime();
        lock.lock();
        try {
            Sent oldest = outstanding.isEmpty() ? null : outstanding.get(oldest());
            long toleratedPause = ElectionTimeout.toleratedPauseNanos(getServer());
            if (oldest != null && now - oldestSince > Math.max(patience.nanos(oldest.bytes), toleratedPause)) {
                patience.late(oldest.bytes);
                to.abandon();
            }
        } finally {
            lock.unlock();
        }
    }

    /** The connection ended: what was under way is sent again. */
    private void forget(@Nullable Link ended) {
        lock.lock();
        try {
            if (ended != null && link == ended) {
                link = null;
                sendAgain();
            }
        } finally {
            lock.unlock();
        }
    }

    private void sendAgain() {
        outstanding.clear();
        outstandingWithEntries = 0;
        outstandingBytes = 0;
        getFollower().computeNextIndex(getNextIndexForError(getFollower().getMatchIndex() + 1));
    }

    private long oldest() {
        return Collections.min(outstanding.keySet());
    }

    private @Nullable Sent answered(long callId) {
        lock.lock();
        try {
            boolean isOldest = !outstanding.isEmpty() && callId == oldest();
            Sent sent = outstanding.remove(callId);
            if (sent != null) {
                if (isOldest) {
                    long now = System.nanoTime();
                    patience.answered(sent.bytes, now - oldestSince);
                    oldestSince = now;
                }
                outstandingBytes -= sent.bytes;
                if (sent.hasEntries()) {
                    outstandingWithEntries--;
                }
            }
            return sent;
        } finally {
            lock.unlock();
        }
    }

    /** What comes back over one connection. */
    private final class Answers implements Link.Receiver {
        private volatile @Nullable Link of;

        @Override
        public void received(Link.Kind kind, long id, ByteBuffer body) throws IOException {
            Sent sent = answered(id);
            if (kind == Link.Kind.FAILURE) {
                throw new IOException("the follower failed: " + StandardCharsets.UTF_8.decode(body));
            }
            if (kind != Link.Kind.APPEND_ENTRIES_REPLY) {
                throw new IOException("an answer of kind " + kind);
            }
            replied(AppendEntriesReplyProto.parseFrom(LinkServer.in(body)), sent);
        }

        @Override
        public void closed() {
            forget(of);
            getEventAwaitForSignal().signal();
        }
    }

    private void replied(AppendEntriesReplyProto reply, @Nullable Sent sent) {
        if (sent != null) {
            getFollower().updateLastRespondedAppendEntriesSendTime(sent.at);
        }
        getFollower().updateLastRpcResponseTime();
        heartbeats.progressed();
        switch (reply.getResult()) {
            case SUCCESS -> {
                succeeded();
                getLeaderState().onFollowerCommitIndex(getFollower(), reply.getFollowerCommit());
                long matched = sent == null ? reply.getMatchIndex() : matched(reply, sent.firstIndex);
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
            case UNRECOGNIZED -> LOG.warn("{}: an unknown reply {}", this, reply.getResultValue());
        }
        getLeaderState().onAppendEntriesReply(this, reply);
        if (shouldSendAppendEntries()) {
            notifyLogAppender();
        }
    }

    /**
     * Up to where a successful reply proves that the logs match. Ratis reports nothing for a heartbeat, so after a lost reply an
     * idle leader would never learn that a follower has caught up. Only committed entries count, so this commits nothing.
     *
     * @param firstIndex of the request's entries, or the one that follows its previous entry
     */
    static long matched(AppendEntriesReplyProto reply, long firstIndex) {
        return Math.max(reply.getMatchIndex(), Math.min(firstIndex - 1, reply.getFollowerCommit()));
    }

    private void succeeded() {
        lock.lock();
        try {
            failures = 0;
        } finally {
            lock.unlock();
        }
    }

    /** The log of the follower differs, so requests behind this one are of no use either. */
    private void inconsistent(AppendEntriesReplyProto reply, @Nullable Sent sent) {
        lock.lock();
        try {
            if (sent == null) {
                return; // it was behind one that was
            }
            outstanding.clear();
            outstandingWithEntries = 0;
            outstandingBytes = 0;
            // A follower that asks for more than this log has is diverged, and learns so from the last entry here.
            long wanted = Math.min(reply.getNextIndex(), getRaftLog().getNextIndex());
            getFollower().setNextIndex(getNextIndexForInconsistency(sent.firstIndex, wanted));
        } finally {
            lock.unlock();
        }
    }
}
