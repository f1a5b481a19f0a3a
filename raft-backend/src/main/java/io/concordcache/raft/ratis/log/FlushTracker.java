package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Tracks the flush index, up to which a log's entries count towards a quorum, and the appends that wait for it. Any
 * thread may read it and call {@link #requireSync}; other changes to an open log need the log's write lock.
 */
final class FlushTracker {
    private static final long NONE = RaftLog.INVALID_LOG_INDEX;

    record Waiter(long index, CompletableFuture<Long> written) {
        void complete() {
            written.complete(index);
        }
    }

    /** Whether every entry waits for its fsync. */
    private final boolean isForced;

    private final Queue<Waiter> waiters = new ArrayDeque<>();

    /** Entries up to this index count as written only after their fsync. */
    private final AtomicLong mustSync = new AtomicLong(NONE);

    private volatile long flushed = NONE;
    private volatile long covered = NONE;

    FlushTracker(boolean isForced) {
        this.isForced = isForced;
    }

    long index() {
        return flushed;
    }

    /** Returns the last index that the running fsync covers. */
    long covered() {
        return covered;
    }

    /** Records that existing files or a snapshot hold everything up to this index. */
    void advanceTo(long index) {
        flushed = Math.max(flushed, index);
    }

    /** See {@link MemberLog#requireSync}. */
    void requireSync(long index) {
        if (!isForced) {
            mustSync.accumulateAndGet(index, Math::max);
        }
    }

    /** Returns whether {@link #requireSync} applies to this entry. */
    boolean isSyncRequired(long index) {
        return index <= mustSync.get();
    }

    /** Returns whether this entry counts as written only after its fsync. */
    boolean awaitsSync(long index) {
        return isForced || isSyncRequired(index);
    }

    void written(long index) {
        if (!awaitsSync(index) && flushed >= index - 1) {
            flushed = index;
        }
    }

    CompletableFuture<Long> await(long index) {
        if (index <= flushed) {
            return CompletableFuture.completedFuture(index);
        }
        CompletableFuture<Long> written = new CompletableFuture<>();
        waiters.add(new Waiter(index, written));
        return written;
    }

    void failWaiters(long from, IOException why) {
        List<Waiter> ended =
                waiters.stream().filter(waiter -> waiter.index >= from).toList();
        waiters.removeAll(ended);
        ended.forEach(waiter -> waiter.written.completeExceptionally(why));
    }

    /** Excludes this entry and all later ones from the running fsync. */
    void truncating(long from) {
        covered = Math.min(covered, from - 1);
    }

    void truncated(long from) {
        flushed = Math.min(flushed, from - 1);
    }

    void beginSync(long lastWritten) {
        covered = lastWritten;
    }

    /** Returns whether a write may have waited for the running fsync. */
    boolean dependsOnSync(long lastWritten) {
        return isForced || flushed < lastWritten;
    }

    /** Ends the running fsync. Returns the waiters to complete once the lock is released. */
    List<Waiter> synced(long lastWritten) {
        advanceTo(isForced || covered < mustSync.get() ? covered : lastWritten);
        List<Waiter> served = new ArrayList<>();
        for (Waiter next = waiters.peek(); next != null && next.index <= flushed; next = waiters.peek()) {
            served.add(waiters.remove());
        }
        return served;
    }
}
