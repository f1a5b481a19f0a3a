package io.concordcache.raft.core;

import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The estimated heap use of a {@link CacheState}, in bytes. It is local to a replica and never affects how the log is applied. One
 * writer; any thread may read, and may see a command half counted.
 *
 * <p>The eviction policy of a bounded cache exists on the leader only. It is counted on every member, since any may become the leader.
 */
@SuppressWarnings("EnumOrdinal") // an index of an array in memory only
public final class Footprint {
    /** The definition, reader and revisions of an empty cache. */
    public static final int CACHE_BYTES = 2048;

    /** The sizing rule counts this for an entry, beside its key and value. */
    static final int NOMINAL_ENTRY_BYTES = 140;

    /** What the bytes are used for. */
    enum Counter {
        /** Entries that may not be evicted for the budget, and the hash tables of all caches. */
        PINNED,
        /** Entries that may be. */
        EVICTABLE,
        /** The keys that {@link PutFromLoadValidator}s remember or hold. */
        GUARDS,
        HISTORY,
        /** The sessions of clients, with the outcomes that they remember. */
        SESSIONS,
        CACHES,
        /** See {@link #surplusBytes}. */
        SURPLUS,
        /** Keys and values alone; part of the first two. */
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

    /** Everything but commands in parts, for which see {@link CacheState#transferBytes}. */
    public long totalBytes() {
        return get(Counter.PINNED)
                + evictableBytes()
                + guardBytes()
                + historyBytes()
                + sessionBytes()
                + get(Counter.CACHES);
    }

    /** What evicting all entries of the {@link CacheDefinition#isEvictableForBudget evictable} caches would free. */
    public long evictableBytes() {
        return get(Counter.EVICTABLE);
    }

    /** Of the keys that caches remember or lock for the sake of Hibernate's loads. */
    public long guardBytes() {
        return get(Counter.GUARDS);
    }

    /** Of the history of removed keys, which has a fixed upper bound. */
    public long historyBytes() {
        return get(Counter.HISTORY);
    }

    /** Of the sessions of clients; their outcomes stay until the client's next write. */
    public long sessionBytes() {
        return get(Counter.SESSIONS);
    }

    /** By how much the entries that cannot be evicted cost more than the sizing rule assumes; negative if they cost less. */
    public long surplusBytes() {
        return get(Counter.SURPLUS);
    }

    /** Of keys and values alone. */
    public long payloadBytes() {
        return get(Counter.PAYLOAD);
    }

    /** The number of entries in all caches. */
    public long entries() {
        return get(Counter.ENTRIES);
    }

    /**
     * What an entry costs, without its slots in hash tables, which outlive it.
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

    /** The same for an entry that is stored. */
    public long entryBytes(Bytes key, Entry entry, boolean bounded) {
        return entryBytes(key, entry.valueLength(), entry.expiresAtMillis() != Expiry.NEVER, bounded);
    }

    /** Whether a hash table that once held {@code peak} entries is worth rebuilding for the {@code size} that it holds now. */
    public static boolean isSparse(long size, long peak) {
        return peak > 4096 && size < peak / 4;
    }

    int policyBytes() {
        return policyBytes;
    }

    /** Of the hash tables for each entry at the peak size of a cache; a bounded one also has those of the policy and its sketch. */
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
