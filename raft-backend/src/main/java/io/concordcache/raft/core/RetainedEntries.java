package io.concordcache.raft.core;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The entries of one cache that an open {@link StateView} still needs, although they have been replaced or removed. The state's writer
 * adds them, and the view's reader takes them.
 *
 * <p>Nothing is retained for a key that the reader has passed, nor for an entry that is newer than the view: its version tells.
 */
final class RetainedEntries {
    private final long viewStamp;
    private final Footprint costs;
    private final AtomicLong viewBytes;
    private final AtomicLong ownBytes = new AtomicLong();
    private final Map<Bytes, Entry> entries = new ConcurrentHashMap<>();

    /** The last key that the reader has passed for good; null for none. */
    private volatile @Nullable Bytes passed;

    /**
     * Retains entries for the view of this stamp.
     *
     * @param viewBytes counts the heap that is retained for all caches of the view
     */
    RetainedEntries(long viewStamp, Footprint costs, AtomicLong viewBytes) {
        this.viewStamp = viewStamp;
        this.costs = costs;
        this.viewBytes = viewBytes;
    }

    /** Call before this entry leaves the cache's map. */
    void replacing(Bytes key, Entry before) {
        Bytes last = passed;
        if (isInView(before) && (last == null || key.compareTo(last) > 0) && entries.putIfAbsent(key, before) == null) {
            count(costs.entryBytes(key, before, false));
        }
    }

    /** The cache was cleared or destroyed, so that only the view holds its entries, which take so many bytes. */
    void detached(long bytes) {
        count(bytes);
    }

    /** The keys of the view in their order; one that changes during the call may be there twice. */
    List<Bytes> sortedKeys(Map<Bytes, Entry> current, int expected) {
        List<Bytes> keys = new ArrayList<>(expected + expected / 16);
        // The current ones first: an entry that leaves meanwhile is retained before it does.
        current.forEach((key, entry) -> {
            if (isInView(entry)) {
                keys.add(key);
            }
        });
        entries.keySet().forEach(keys::add);
        Collections.sort(keys);
        return keys;
    }

    /**
     * The entry that the view has for a key, null for none.
     *
     * @param current what the cache had just before this call
     */
    @Nullable
    Entry get(Bytes key, @Nullable Entry current) {
        Entry retained = entries.get(key);
        return retained == null && current != null && isInView(current) ? current : retained;
    }

    /** The reader needs no key up to this one again. */
    void pass(Bytes key) {
        passed = key;
        Entry retained = entries.remove(key);
        if (retained != null) {
            count(-costs.entryBytes(key, retained, false));
        }
    }

    /** The reader needs nothing of this cache again. */
    void close() {
        entries.clear();
        viewBytes.addAndGet(-ownBytes.getAndSet(0));
    }

    private boolean isInView(Entry entry) {
        return entry.version() <= viewStamp;
    }

    private void count(long bytes) {
        ownBytes.addAndGet(bytes);
        viewBytes.addAndGet(bytes);
    }
}
