package io.concordcache.jcache.event;

import io.concordcache.raft.core.Change;
import io.concordcache.raft.store.MemoryBudget;

/**
 * Bounds the events that wait for the listeners of all caches of a store. They count as buffers, and may take whatever the
 * replicated data leaves of the memory budget, at the cost of near caches. Beyond that, the caches with more than their share lose
 * new events. Thread-safe.
 */
public final class EventBacklogs {
    private final MemoryBudget memory;

    /** Guarded by this, as all state of the backlogs. */
    private long total;

    private int nonEmpty;

    /** Creates the one instance for a store. */
    public EventBacklogs(MemoryBudget memory) {
        this.memory = memory;
    }

    /** The undelivered events of one cache. */
    final class Backlog {
        private long bytes;
        private long lastStamp;
        private boolean lastAdmitted = true;
        private long operationBytes;
        private long decodedStamp;
        private long decodedBytes;

        /** Since the backlog was last empty. It is exempt, so that one large operation does not cost a fast listener events. */
        private long largestOperationBytes;

        private boolean closed;

        /** Counts a change, unless it is to be dropped. The changes of one operation are admitted or dropped together. */
        boolean admit(Change change, long size) {
            synchronized (EventBacklogs.this) {
                if (change.stamp() != lastStamp) {
                    lastStamp = change.stamp();
                    operationBytes = 0;
                    lastAdmitted = !isOverLimit();
                }
                if (!lastAdmitted) {
                    return false;
                }
                add(size);
                operationBytes += size;
                largestOperationBytes = Math.max(largestOperationBytes, operationBytes);
            }
            memory.trimNearCaches();
            return true;
        }

        /** Counts the decoded form of an admitted change, which may be much larger. */
        void addDecoded(Change change, long size) {
            synchronized (EventBacklogs.this) {
                decodedBytes = size + (change.stamp() == decodedStamp ? decodedBytes : 0);
                decodedStamp = change.stamp();
                add(size);
                largestOperationBytes = Math.max(largestOperationBytes, decodedBytes);
            }
        }

        private boolean isOverLimit() {
            if (bytes <= largestOperationBytes) {
                return false;
            }
            long limit = memory.spareBytes();
            return total - largestOperationBytes > limit && bytes > limit / Math.max(1, nonEmpty);
        }

        /** Counts bytes; negative for those of events that were delivered. */
        void add(long delta) {
            synchronized (EventBacklogs.this) {
                if (closed) {
                    return;
                }
                nonEmpty -= bytes > 0 ? 1 : 0;
                bytes += delta;
                nonEmpty += bytes > 0 ? 1 : 0;
                largestOperationBytes = bytes > 0 ? largestOperationBytes : 0;
                total += delta;
                memory.addBufferBytes(delta);
            }
        }

        void close() {
            synchronized (EventBacklogs.this) {
                add(-bytes);
                closed = true;
            }
        }
    }

    Backlog open() {
        return new Backlog();
    }
}
