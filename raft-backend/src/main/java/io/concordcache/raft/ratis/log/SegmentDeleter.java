package io.concordcache.raft.ratis.log;

import io.concordcache.raft.commit.Threads;
import io.concordcache.raft.log.Log;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;

/**
 * Deletes purged segments, oldest first: a gap between files would fail the next start. A file that cannot be deleted stays first in
 * line. Thread-safe.
 */
final class SegmentDeleter {
    private static final Logger LOG = Log.of(SegmentDeleter.class);

    private final RetainedFiles retained;
    private final ThreadFactory threads = Threads.daemon("concord-purge");
    private final Queue<Segment> purged = new ConcurrentLinkedQueue<>();
    private final ReentrantLock deleting = new ReentrantLock();
    private volatile boolean closed;

    SegmentDeleter(RetainedFiles retained) {
        this.retained = retained;
    }

    /** Call in the order of the log. Does not block. */
    void add(List<Segment> segments) {
        purged.addAll(segments);
    }

    /** Deletes all that were added on another thread. Gigabytes take seconds, for which the log cannot wait. */
    CompletableFuture<Void> deleteInBackground() {
        return purged.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.completedFuture(null)
                        .thenComposeAsync(
                                unused -> delete(),
                                task -> threads.newThread(task).start());
    }

    /** Deletes all that were added on this thread; the result is complete. */
    CompletableFuture<Void> delete() {
        deleting.lock();
        try {
            for (Segment oldest = purged.peek(); oldest != null && !closed; oldest = purged.peek()) {
                oldest.delete(retained);
                purged.remove();
            }
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            LOG.warn("a file of the log could not be removed; the next snapshot tries again", e);
            return CompletableFuture.failedFuture(e);
        } finally {
            deleting.unlock();
        }
    }

    /** Leaves the remaining files to the next purge after a start. Does not wait. */
    void close() {
        closed = true;
    }

    boolean isDeleting() {
        return deleting.isLocked();
    }
}
