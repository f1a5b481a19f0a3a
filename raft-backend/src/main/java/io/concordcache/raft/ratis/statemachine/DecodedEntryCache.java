package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.log.LogMemoryBudget;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Caches decoded log entries from their arrival until they are applied, to avoid decoding them again. A lagging
 * follower keeps only the oldest, and reads the others from its log. Thread-safe.
 */
final class DecodedEntryCache {
    /** The heap size of the smallest decoded entry. */
    private static final int ENTRY_OVERHEAD = 256;

    /** @param caller the local future that waits for the entry, or null */
    record Written(LogEntry entry, @Nullable CompletableFuture<AppendResult> caller) {}

    /** @param size 0 on the leader, where the {@link io.concordcache.raft.ratis.WriteBacklog} accounts for it */
    private record Placed(long term, Written written, long size) {}

    private final LogMemoryBudget memory;
    private final NavigableMap<Long, Placed> entries = new TreeMap<>();
    private long bytes;

    DecodedEntryCache(LogMemoryBudget memory) {
        this.memory = memory;
    }

    /** On the leader: caches an entry that is being appended. */
    synchronized void written(TermIndex at, Written entry) {
        uncount(entries.put(at.getIndex(), new Placed(at.getTerm(), entry, 0)));
    }

    /**
     * On a follower: caches a received entry. Ignores a resent one that is already applied, which would never be
     * removed.
     *
     * @return false if the cache is full or already has the entry, in which case the caller should not retain it either
     */
    synchronized boolean received(TermIndex at, LogEntry entry, long encodedBytes, long applied) {
        if (at.getIndex() <= applied) {
            return true;
        }
        long size = encodedBytes + ENTRY_OVERHEAD;
        Placed held = entries.get(at.getIndex());
        if (bytes + size > memory.inFlightLimit() || (held != null && held.term == at.getTerm())) {
            return false;
        }
        count(size);
        uncount(entries.put(at.getIndex(), new Placed(at.getTerm(), new Written(entry, null), size)));
        return true;
    }

    /** Removes and returns the entry to apply, or null if it is not cached. */
    synchronized @Nullable Written take(TermIndex at) {
        while (!entries.isEmpty() && entries.firstKey() < at.getIndex()) {
            uncount(entries.remove(entries.firstKey())); // resent while being applied, or covered by a snapshot
        }
        Placed placed = entries.remove(at.getIndex());
        uncount(placed);
        // If the terms differ, the cached entry was overwritten in the log.
        return placed != null && placed.term == at.getTerm() ? placed.written : null;
    }

    synchronized void clear() {
        entries.clear();
        count(-bytes);
    }

    private void uncount(@Nullable Placed gone) {
        if (gone != null && gone.size > 0) {
            count(-gone.size);
        }
    }

    private void count(long delta) {
        bytes += delta;
        memory.add(delta * LogMemoryBudget.COPIES_IN_FLIGHT);
    }
}
