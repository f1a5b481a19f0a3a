package io.concordcache.raft.core;

import io.concordcache.raft.core.Footprint.Counter;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Entry;

/** Tracks one cache's share of the {@link Footprint}. Confined to the writer thread. */
final class CacheFootprint {
    private final Footprint total;
    private boolean bounded;
    private Counter counter;
    /** Excludes the overhead of the eviction policy. */
    private long entryBytes;

    private long payloadBytes;
    private int entries;
    /** Hash tables do not shrink by themselves. */
    private int peakEntries;
    /** The bytes currently charged to {@link #counter}. */
    private long charged;

    private long chargedSlots;
    private long slotTableBytes;
    private long surplus;

    CacheFootprint(Footprint total, CacheDefinition definition) {
        this.total = total;
        bounded = definition.isBounded();
        counter = counter(definition);
    }

    private static Counter counter(CacheDefinition definition) {
        return definition.isEvictableForBudget() ? Counter.EVICTABLE : Counter.PINNED;
    }

    /** Returns the size of keys and values. Another thread may see a stale value. */
    long payloadBytes() {
        return payloadBytes;
    }

    /** Returns the heap use of the entries, excluding the eviction policy and hash tables. */
    long entryBytes() {
        return entryBytes;
    }

    int peakEntries() {
        return peakEntries;
    }

    void added(Bytes key, Entry entry) {
        count(key, entry, 1);
    }

    void removed(Bytes key, Entry entry) {
        count(key, entry, -1);
    }

    private void count(Bytes key, Entry entry, int sign) {
        long payload = sign * ((long) key.length() + entry.valueLength());
        entryBytes += sign * total.entryBytes(key, entry, false);
        payloadBytes += payload;
        entries += sign;
        peakEntries = Math.max(peakEntries, entries);
        total.add(Counter.PAYLOAD, payload);
        total.add(Counter.ENTRIES, sign);
        charge();
    }

    /** Called after the hash table was rebuilt for its current size. */
    void compacted() {
        peakEntries = entries;
        charge();
    }

    /** Called after each change of a partition, whose tables are freed with their slots. */
    void slotTablesResized(long bytes) {
        slotTableBytes = bytes;
        compacted();
    }

    void redefined(CacheDefinition definition) {
        total.add(counter, -charged);
        charged = 0;
        bounded = definition.isBounded();
        counter = counter(definition);
        charge();
    }

    /** Subtracts all entries from the total, when the cache is cleared or destroyed. */
    void release() {
        total.add(counter, -charged);
        total.add(Counter.PINNED, -chargedSlots);
        total.add(Counter.SURPLUS, -surplus);
        total.add(Counter.PAYLOAD, -payloadBytes);
        total.add(Counter.ENTRIES, -entries);
    }

    private void charge() {
        long now = entryBytes + (bounded ? (long) entries * total.policyBytes() : 0);
        long slots = (long) peakEntries * total.slotBytes(bounded) + slotTableBytes;
        total.add(counter, now - charged);
        total.add(Counter.PINNED, slots - chargedSlots);
        charged = now;
        chargedSlots = slots;
        if (counter == Counter.PINNED || surplus != 0) {
            long nominal = payloadBytes + (long) entries * Footprint.NOMINAL_ENTRY_BYTES;
            long over = counter == Counter.PINNED ? now + slots - nominal : 0;
            total.add(Counter.SURPLUS, over - surplus);
            surplus = over;
        }
    }
}
