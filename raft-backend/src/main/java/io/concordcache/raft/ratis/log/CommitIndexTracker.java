package io.concordcache.raft.ratis.log;

import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.LongFunction;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/** Tracks a log's commit index, and how far Ratis' state machine updater has followed it. Thread-safe. */
final class CommitIndexTracker {
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;
    private static final int FAR = 512;

    private final LongFunction<@Nullable TermIndex> log;
    /**
     * Indexes of Ratis' own entries, such as configurations, whose commit Ratis must process. Also the lock for
     * commits.
     */
    private final NavigableSet<Long> ofRatis = new ConcurrentSkipListSet<>();

    private volatile long committed = NONE;
    private volatile long snapshot = NONE;
    private volatile long followed = NONE;

    /** @param log returns the term and index of an entry, or null if the log lacks it */
    CommitIndexTracker(LongFunction<@Nullable TermIndex> log) {
        this.log = log;
    }

    /** Initializes the indexes from the snapshot with which the log is opened; -1 for none. */
    void initialize(long snapshotIndex) {
        snapshot = snapshotIndex;
        committed = snapshotIndex;
        followed = snapshotIndex;
    }

    /** Records an appended entry. */
    void added(LogEntryProto entry) {
        if (!entry.hasStateMachineLogEntry()) {
            ofRatis.add(entry.getIndex());
        }
    }

    void removedFrom(long index) {
        ofRatis.tailSet(index, true).clear();
    }

    void removedUpTo(long index) {
        ofRatis.headSet(index, true).clear();
    }

    boolean isRatisEntry(long index) {
        return ofRatis.contains(index);
    }

    /** Returns the commit index, or -1 if nothing is committed. */
    long index() {
        return committed;
    }

    /** Returns the last index of the newest snapshot, or -1 if there is none. */
    long snapshot() {
        return snapshot;
    }

    void snapshot(long index) {
        synchronized (ofRatis) {
            snapshot = Math.max(snapshot, index);
            committed = Math.max(committed, index);
        }
    }

    /** Returns whether the log contains the entry with this term and index. */
    boolean contains(long term, long index) {
        TermIndex at = log.apply(index);
        return at != null && at.getTerm() == term;
    }

    /**
     * Advances the commit index at Ratis' request. A leader commits entries of earlier terms only through an entry of
     * its own term (Raft, section 5.4.2). Returns whether Ratis' updater must be woken, because the state machine may
     * not apply all the newly committed entries by itself.
     */
    boolean update(long next, long term, boolean isLeader) {
        synchronized (ofRatis) {
            long before = committed;
            if (next <= before || (isLeader && !contains(term, next))) {
                return false;
            }
            committed = next;
            Long first = ofRatis.higher(before);
            return isLeader || (first != null && first <= next);
        }
    }

    /**
     * On the leader: commits the entries that a quorum has, up to the first of Ratis' own entries.
     *
     * @return whether entries remain that Ratis must commit
     */
    boolean commitReplicated(long reached, long term) {
        synchronized (ofRatis) {
            Long first = ofRatis.higher(committed);
            long next = first == null || first > reached ? reached : first - 1;
            if (next > committed && contains(term, next)) {
                committed = next;
            }
            return next < reached;
        }
    }

    /** Returns the last applied index that Ratis' updater has processed, or -1 for none. */
    long followed() {
        return followed;
    }

    void followed(long index) {
        followed = index;
    }

    /** Returns whether the commit index is far ahead of Ratis' updater. */
    boolean isFarAhead() {
        return committed - followed >= FAR;
    }
}
