package io.concordcache.raft.ratis.log;

import io.concordcache.raft.commit.StoreThreads;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Deletes purged segments, oldest first: a gap between files would fail the next start. A file that cannot be deleted stays first in
 * line. Thread-safe.
 */
final class SegmentDeleter {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentDeleter.class);

    private final RetainedFiles retained;
    private final ThreadFactory threads = StoreThreads.daemon("concord-purge");
    private final Queue<Segment> purged = new ConcurrentLinkedQueue<>();
    private final ReentrantLock deleting = new ReentrantLock();
    /** The background deletions that have been started and may still change files. */
    private final AtomicInteger pending = new AtomicInteger();

    SegmentDeleter(RetainedFiles retained) {
        this.retained = retained;
    }

    /** Queues segments for deletion. Call in log order. Does not block. */
    void add(List<Segment> segments) {
        purged.addAll(segments);
    }

    /** Deletes the queued segments on another thread: gigabytes take seconds, and the log cannot wait that long. */
    CompletableFuture<Void> deleteInBackground() {
        if (purged.isEmpty()) {
            return CompletableFuture.completedFuture(null);
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread thread = threads.newThread(() -> {
            try {
                deletePending();
                done.complete(null);
            } catch (IOException e) {
                LOG.warn("cannot delete a log segment; retrying after the next snapshot", e);
                done.completeExceptionally(e);
            }
        });
        pending.incrementAndGet();
        try {
            thread.start();
        } catch (OutOfMemoryError noThread) {
            pending.decrementAndGet();
            throw noThread;
        }
        return done;
    }

    private void deletePending() throws IOException {
        try {
            delete();
        } finally {
            pending.decrementAndGet();
        }
    }

    /** Deletes the queued segments on the calling thread. */
    void delete() throws IOException {
        deleting.lock();
        try {
            for (Segment oldest = purged.peek(); oldest != null; oldest = purged.peek()) {
                oldest.delete(retained);
                purged.remove();
            }
        } finally {
            deleting.unlock();
        }
    }

    /** Returns whether a deletion is in progress. One whose future has completed is not. */
    boolean isDeleting() {
        return deleting.isLocked() || pending.get() > 0;
    }
}
