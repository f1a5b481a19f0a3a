package io.concordcache.raft.ratis.replication;

import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.LogRetention;
import io.concordcache.raft.ratis.log.MemberLog;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the leader's log for a follower that was sent a snapshot, for as long as it responds. Only the appender's thread
 * changes it.
 */
final class CatchUpHold implements LogRetention.Hold {
    /** A follower may be silent while it loads the snapshot. */
    private static final long SILENT_MILLIS = 60_000;

    private static final long PURGE_INTERVAL_MILLIS = 1_000;

    private final LogAppender appender;
    private volatile @Nullable TermIndex sent;
    private Timestamp purgedAt = Timestamp.currentTime();

    CatchUpHold(LogAppender appender) {
        this.appender = appender;
    }

    /** Call before a snapshot is sent. */
    void begin(SnapshotInfo snapshot) {
        sent = snapshot.getTermIndex();
        if (appender.getRaftLog() instanceof MemberLog log) {
            log.retention().add(this);
        }
    }

    /** Frees the entries that the follower has received, or all of them if it has fallen silent. */
    void advance() {
        if (sent == null || purgedAt.elapsedTimeMs() < PURGE_INTERVAL_MILLIS) {
            return;
        }
        purgedAt = Timestamp.currentTime();
        if (appender.getFollower().getLastRpcResponseTime().elapsedTimeMs() > SILENT_MILLIS) {
            end();
        } else if (appender.getRaftLog() instanceof MemberLog log) {
            log.resumePurge();
        }
    }

    void end() {
        if (sent != null && appender.getRaftLog() instanceof MemberLog log) {
            sent = null;
            log.retention().release(this);
            log.resumePurge();
        }
    }

    /** Returns the position of the snapshot that was sent if it ends at this index, or else null. */
    @Nullable
    TermIndex snapshotAt(long index) {
        TermIndex snapshot = sent;
        return snapshot != null && snapshot.getIndex() == index ? snapshot : null;
    }

    /** Also keeps the follower's last entry, whose term the next request names. */
    @Override
    public long index() {
        TermIndex snapshot = sent;
        return Math.max(
                snapshot == null ? -1 : snapshot.getIndex(),
                appender.getFollower().getMatchIndex() - 1);
    }

    @Override
    public long snapshotBytes() {
        SnapshotInfo latest = appender.getServer().getStateMachine().getLatestSnapshot();
        return latest == null
                ? 0
                : latest.getFiles().stream().mapToLong(FileInfo::getFileSize).sum();
    }

    @Override
    public String toString() {
        return RaftPeers.memberId(appender.getFollowerId());
    }
}
