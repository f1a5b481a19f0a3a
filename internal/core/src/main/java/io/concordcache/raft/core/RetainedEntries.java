package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The replaced or removed entries of one cache that an open {@link StateView} still needs. The state's writer adds
 * them, and the view's reader consumes them.
 *
 * <p>Nothing is retained for a key that the reader has passed, nor for an entry whose version is newer than the view.
 */
final class RetainedEntries {
    private final long viewStamp;
    private final Footprint costs;
    private final AtomicLong viewBytes;
    private final AtomicLong ownBytes = new AtomicLong();
    private final Map<Bytes, Entry> entries = new ConcurrentHashMap<>();

    /** The last key that the reader no longer needs; null if there is none. */
    private volatile @Nullable Bytes passed;

    /**
     * Creates an empty set for the view at this timestamp.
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

    /** Accounts for the entries of a cleared or destroyed cache, which now only the view retains. */
    void detached(long bytes) {
        count(bytes);
    }

    /** Returns the view's keys in order. A key that changes during the call may appear twice. */
    List<Bytes> sortedKeys(Map<Bytes, Entry> current, int expected) {
        List<Bytes> keys = new ArrayList<>(expected + expected / 16);
        // Current entries first: one that is removed concurrently is retained before its removal.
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
     * Returns the view's entry for a key, or null.
     *
     * @param current the cache's entry, read just before this call
     */
    @Nullable
    Entry get(Bytes key, @Nullable Entry current) {
        Entry retained = entries.get(key);
        return retained == null && current != null && isInView(current) ? current : retained;
    }

    /** Records that the reader no longer needs any key up to this one. */
    void pass(Bytes key) {
        passed = key;
        Entry retained = entries.remove(key);
        if (retained != null) {
            count(-costs.entryBytes(key, retained, false));
        }
    }

    /** Releases all retained entries. */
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
