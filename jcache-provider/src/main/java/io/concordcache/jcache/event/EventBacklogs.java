package io.concordcache.jcache.event;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.JvmHeap;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the undelivered events of all caches and sessions of a store. They count as buffers, and may use the part of the memory
 * budget that replicated data leaves free, at the expense of near caches. Beyond that, caches that exceed their share
 * drop new events. Thread-safe.
 */
public final class EventBacklogs {
    /** The heap overhead in bytes of a queued change or event, excluding its key and values. */
    static final int EVENT_OVERHEAD = 160;

    private static final long STALL_NANOS = TimeUnit.SECONDS.toNanos(1);

    /** The values refer to their keys, and so are weak too; each backlog keeps its instance reachable. */
    private static final Map<MemoryBudget, WeakReference<EventBacklogs>> INSTANCES = new WeakHashMap<>();

    private final MemoryBudget memory;

    /** Guarded by this, like all backlog state. */
    private long total;

    private int nonEmpty;

    private EventBacklogs(MemoryBudget memory) {
        this.memory = memory;
    }

    /** Opens a backlog that shares its limit with all others of this budget. */
    static synchronized Backlog open(MemoryBudget memory) {
        WeakReference<EventBacklogs> known = INSTANCES.get(memory);
        EventBacklogs shared = known == null ? null : known.get();
        if (shared == null) {
            shared = new EventBacklogs(memory);
            INSTANCES.put(memory, new WeakReference<>(shared));
        }
        return shared.new Backlog();
    }

    /** Estimates the heap that a queued change uses. */
    static long bytesOf(Change change) {
        return EVENT_OVERHEAD + change.key().length() + length(change.before()) + length(change.after());
    }

    static long length(@Nullable Entry entry) {
        return entry == null ? 0 : entry.value().length();
    }

    /** The undelivered events of one cache. */
    final class Backlog {
        private long bytes;
        private long drainedNanos;
        private long lastStamp;
        private boolean lastAdmitted = true;
        private long operationBytes;
        private long decodedStamp;
        private long decodedBytes;

        /**
         * The largest operation since the backlog was last empty. It is exempt from the limit, so that one large
         * operation does not make a fast listener lose events.
         */
        private long largestOperationBytes;

        private boolean closed;

        /** Counts a change, unless it is to be dropped. The changes of one operation are admitted or dropped together, unless they would fill the heap. */
        boolean admit(Change change, long size) {
            synchronized (EventBacklogs.this) {
                if (change.stamp() != lastStamp) {
                    lastStamp = change.stamp();
                    operationBytes = 0;
                    lastAdmitted = !isOverLimit();
                }
                lastAdmitted &= bytes <= Math.max(memory.maxBytes(), JvmHeap.maxBytes() / 4);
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

        boolean isDrainingNearLimit() {
            synchronized (EventBacklogs.this) {
                return bytes > memory.spareBytes() / (2L * Math.max(1, nonEmpty))
                        && System.nanoTime() - drainedNanos < STALL_NANOS;
            }
        }

        private boolean isOverLimit() {
            if (bytes <= largestOperationBytes) {
                return false;
            }
            long limit = memory.spareBytes();
            return total - largestOperationBytes > limit && bytes > limit / Math.max(1, nonEmpty);
        }

        /** Adjusts the byte count; {@code delta} is negative for delivered events. */
        void add(long delta) {
            synchronized (EventBacklogs.this) {
                if (closed) {
                    return;
                }
                if (delta < 0 || bytes == 0) {
                    drainedNanos = System.nanoTime();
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
}
