package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.commit.Logged;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.ratis.log.LogMemory;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Log entries as they came in, so that they need not be decoded when they are applied. A follower that lags keeps only the oldest,
 * and reads the others from its log. Thread-safe.
 */
final class DecodedEntryCache {
    /** Bytes that the objects of the smallest entry take. */
    private static final int ENTRY_OVERHEAD = 256;

    /** @param caller who waits for it here, null for nobody */
    record Written(LogEntry entry, @Nullable CompletableFuture<Logged> caller) {}

    /** @param size 0 on the leader, where the {@link io.concordcache.raft.ratis.WriteBacklog} counts it */
    private record Placed(long term, Written written, long size) {}

    private final LogMemory memory;
    private final NavigableMap<Long, Placed> entries = new TreeMap<>();
    private long bytes;

    DecodedEntryCache(LogMemory memory) {
        this.memory = memory;
    }

    /** This member, which leads, writes this entry. */
    synchronized void written(TermIndex at, Written entry) {
        uncount(entries.put(at.getIndex(), new Placed(at.getTerm(), entry, 0)));
    }

    /**
     * The leader has sent this entry. One that was applied before was sent again, and nobody would take it out.
     *
     * @return false if there is no room for it or a copy is here already, so that nobody else should keep it either
     */
    synchronized boolean sent(TermIndex at, LogEntry entry, long encodedBytes, long applied) {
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

    /** The entry that is applied now; null if it is not known here. */
    synchronized @Nullable Written take(TermIndex at) {
        while (!entries.isEmpty() && entries.firstKey() < at.getIndex()) {
            uncount(entries.remove(entries.firstKey())); // it came again while it was applied, or a snapshot loaded
        }
        Placed placed = entries.remove(at.getIndex());
        uncount(placed);
        // If the terms differ, another came in its place.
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
        memory.add(delta * LogMemory.COPIES_IN_FLIGHT);
    }
}
