package io.concordcache.raft.core;

import io.concordcache.raft.core.Footprint.Counter;

/** The share of one cache's entries in the {@link Footprint}. For the writer's thread. */
final class CacheFootprint {
    private final Footprint total;
    private boolean bounded;
    private Counter counter;
    /** As if the cache were unbounded. */
    private long entryBytes;

    private long payloadBytes;
    private int entries;
    /** Hash tables do not shrink by themselves. */
    private int peakEntries;
    /** What is in {@link #counter} now. */
    private long charged;

    private long chargedSlots;
    private long surplus;

    CacheFootprint(Footprint total, CacheDefinition definition) {
        this.total = total;
        bounded = definition.isBounded();
        counter = counter(definition);
    }

    private static Counter counter(CacheDefinition definition) {
        return definition.isEvictableForBudget() ? Counter.EVICTABLE : Counter.PINNED;
    }

    /** Of keys and values. Another thread may see an older value. */
    long payloadBytes() {
        return payloadBytes;
    }

    /** Of the entries, without an eviction policy and hash tables. */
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

    /** The hash table was rebuilt for the entries that it has now. */
    void compacted() {
        peakEntries = entries;
        charge();
    }

    void redefined(CacheDefinition definition) {
        total.add(counter, -charged);
        charged = 0;
        bounded = definition.isBounded();
        counter = counter(definition);
        charge();
    }

    /** The entries are dropped all at once. */
    void release() {
        total.add(counter, -charged);
        total.add(Counter.PINNED, -chargedSlots);
        total.add(Counter.SURPLUS, -surplus);
        total.add(Counter.PAYLOAD, -payloadBytes);
        total.add(Counter.ENTRIES, -entries);
    }

    private void charge() {
        long now = entryBytes + (bounded ? (long) entries * total.policyBytes() : 0);
        long slots = (long) peakEntries * total.slotBytes(bounded);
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
