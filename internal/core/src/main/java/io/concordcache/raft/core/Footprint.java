package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The estimated heap use of a {@link CacheState}, in bytes. It is local to a replica and never affects how the log is
 * applied. Single writer; any thread may read, and may see a partly counted command.
 *
 * <p>The eviction policy of a bounded cache exists on the leader only. It is counted on every member, since any may
 * become the leader.
 */
@SuppressWarnings("EnumOrdinal") // only indexes an in-memory array
public final class Footprint {
    /** The overhead of an empty cache: its definition, reader and revisions. */
    public static final int CACHE_BYTES = 2048;

    /** The step in which {@link #historyBytes} grows. */
    public static final int HISTORY_STEP_BYTES = WriteHistory.GENERATION_BYTES;

    /** The per-entry overhead that the sizing rule assumes, in addition to key and value. */
    static final int NOMINAL_ENTRY_BYTES = 140;

    /** The categories of heap use. */
    enum Counter {
        /** Entries that may not be evicted for the budget, and the hash tables of all caches. */
        PINNED,
        /** Entries that may be evicted for the budget. */
        EVICTABLE,
        /** The keys tracked by {@link PutFromLoadValidator}s. */
        GUARDS,
        HISTORY,
        /** Client sessions, with their retained outcomes. */
        SESSIONS,
        CACHES,
        /** See {@link #surplusBytes}. */
        SURPLUS,
        /** Keys and values only; included in the first two. */
        PAYLOAD,
        /** Not bytes: the number of entries. */
        ENTRIES
    }

    private final HeapLayout layout;
    private final AtomicLongArray counters = new AtomicLongArray(Counter.values().length);
    private final int entryBytes;
    private final int deadlineBytes;
    private final int policyBytes;

    Footprint(HeapLayout layout) {
        this.layout = layout;
        int hashNode = layout.object(3, Integer.BYTES);
        entryBytes = hashNode + layout.object(1, Long.BYTES);
        deadlineBytes = Long.BYTES + layout.object(1, Long.BYTES) + layout.object(5, 1);
        policyBytes = hashNode + layout.object(4, 3 * Integer.BYTES) + layout.object(0, 2 * Long.BYTES + Integer.BYTES);
    }

    /** Returns the total, excluding incomplete chunked commands, see {@link CacheState#transferBytes}. */
    public long totalBytes() {
        return get(Counter.PINNED)
                + evictableBytes()
                + guardBytes()
                + historyBytes()
                + sessionBytes()
                + get(Counter.CACHES);
    }

    /**
     * Returns the bytes that evicting all entries of the {@link CacheDefinition#isEvictableForBudget evictable} caches
     * would free.
     */
    public long evictableBytes() {
        return get(Counter.EVICTABLE);
    }

    /** Returns the bytes of the keys that are tracked or soft-locked to validate Hibernate's loads. */
    public long guardBytes() {
        return get(Counter.GUARDS);
    }

    /** Returns the bytes of the history of removed keys, which has a fixed upper bound. */
    public long historyBytes() {
        return get(Counter.HISTORY);
    }

    /** Returns the bytes of client sessions. Outcomes are retained until the client's next write. */
    public long sessionBytes() {
        return get(Counter.SESSIONS);
    }

    /** Returns how much more the unevictable entries cost than the sizing rule assumes; negative if they cost less. */
    public long surplusBytes() {
        return get(Counter.SURPLUS);
    }

    /** Returns the bytes of keys and values only. */
    public long payloadBytes() {
        return get(Counter.PAYLOAD);
    }

    /** Returns the number of entries in all caches. */
    public long entries() {
        return get(Counter.ENTRIES);
    }

    /**
     * Returns the heap use of an entry, excluding its hash table slots, which outlive it.
     *
     * @param expires whether it has a TTL
     * @param bounded whether its cache is bounded
     */
    public long entryBytes(Bytes key, int valueLength, boolean expires, boolean bounded) {
        return entryBytes
                + layout.bytes(key.length())
                + layout.array(valueLength)
                + (expires ? deadlineBytes : 0)
                + (bounded ? policyBytes : 0);
    }

    /** Returns the heap use of a stored entry, excluding its hash table slots. */
    public long entryBytes(Bytes key, Entry entry, boolean bounded) {
        return entryBytes(key, entry.valueLength(), entry.expiresAtMillis() != Expiry.NEVER, bounded);
    }

    /** Estimates the heap use of entries on another member, in this many slots of a partition. */
    public static long estimate(CacheDefinition cache, long entries, long payloadBytes, int slots) {
        Footprint costs = new Footprint(HeapLayout.COMPRESSED);
        boolean expires = !cache.expiry().equals(ExpiryRule.ETERNAL);
        long padded = costs.entryBytes(Bytes.EMPTY, Long.BYTES, expires, cache.isBounded());
        return payloadBytes + entries * padded + costs.tableBytes(entries, Math.min(entries, slots), cache.isBounded());
    }

    /** Returns the heap use of the hash tables for entries in this many slots of a partition. */
    long tableBytes(long entries, long slots, boolean bounded) {
        return entries * slotBytes(bounded) + slots * SlotMap.TABLE_BYTES;
    }

    /** Whether a hash table that once held {@code peak} entries is worth rebuilding for the {@code size} that it holds now. */
    public static boolean isSparse(long size, long peak) {
        return peak > 4096 && size < peak / 4;
    }

    int policyBytes() {
        return policyBytes;
    }

    /**
     * Returns the hash table bytes per entry at a cache's peak size, including the eviction policy and its sketch if
     * bounded.
     */
    int slotBytes(boolean bounded) {
        int slots = 2 * layout.referenceBytes();
        return bounded ? 2 * slots + Long.BYTES : slots;
    }

    HeapLayout layout() {
        return layout;
    }

    void add(Counter counter, long delta) {
        counters.setRelease(counter.ordinal(), counters.getPlain(counter.ordinal()) + delta);
    }

    private long get(Counter counter) {
        return counters.getAcquire(counter.ordinal());
    }
}
