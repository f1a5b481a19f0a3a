package io.concordcache.jcache;

import io.concordcache.raft.core.shard.SlotSet;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * The keys and hash slots of one cache that {@link DeferredInvalidations} has yet to remove. What is added during an attempt is
 * not settled by that attempt. Thread-safe; does not block.
 */
final class PendingInvalidations {
    /** The slot of a key that holds back all calls on its cache. */
    static final int ANY_SLOT = -1;

    record Key(Object key, int slot, long sequence) {}

    /** Held during an attempt. */
    final ReentrantLock flushing = new ReentrantLock();

    private final int maxKeys;
    private final Map<Object, Key> keys = new HashMap<>();
    private long sequence;
    private SlotSet uncleared = SlotSet.NONE;

    /** The slots that were added since the running attempt called {@link #takeClear}. */
    private SlotSet addedSinceTaken = SlotSet.NONE;

    /** The slots of the keys; null when it must be recomputed. */
    private @Nullable BitSet slotsOfKeys;

    PendingInvalidations(int maxKeys) {
        this.maxKeys = maxKeys;
    }

    synchronized void add(Object key, int slot) {
        Key added = new Key(key, slot, ++sequence);
        if (keys.size() >= maxKeys || (slot == ANY_SLOT && !uncleared.isEmpty())) {
            addClearOf(List.of(added));
        } else {
            keys.put(key, added);
            slotsOfKeys = null;
        }
    }

    synchronized void addClear(SlotSet slots) {
        uncleared = uncleared.union(slots);
        addedSinceTaken = addedSinceTaken.union(slots);
        if (slots.equals(SlotSet.ALL)) {
            keys.clear();
            slotsOfKeys = null;
        }
    }

    /** Adds a clear that covers the keys. */
    void addClearOf(List<Key> covered) {
        addClear(SlotSet.where(slotsOf(covered)::get));
    }

    private static BitSet slotsOf(Iterable<Key> some) {
        BitSet slots = new BitSet();
        for (Key key : some) {
            if (key.slot == ANY_SLOT) {
                slots.set(0, SlotSet.SLOTS);
                break;
            }
            slots.set(key.slot);
        }
        return slots;
    }

    /** Returns whether a key of this slot may have a stale entry. */
    synchronized boolean concerns(int slot) {
        if (slot == ANY_SLOT) {
            return !isEmpty();
        }
        if (slotsOfKeys == null) {
            slotsOfKeys = slotsOf(keys.values());
        }
        return uncleared.contains(slot) || slotsOfKeys.get(slot);
    }

    synchronized boolean isEmpty() {
        return keys.isEmpty() && uncleared.isEmpty();
    }

    /** Returns the keys that may be in these slots. */
    synchronized List<Key> keysIn(SlotSet slots) {
        return keys.values().stream()
                .filter(key -> key.slot == ANY_SLOT || slots.contains(key.slot))
                .toList();
    }

    /** Returns those of the slots that are to be cleared; null for none. The caller holds {@link #flushing}. */
    synchronized @Nullable SlotSet takeClear(SlotSet slots) {
        addedSinceTaken = SlotSet.NONE;
        SlotSet due = uncleared.intersection(slots);
        return due.isEmpty() ? null : due;
    }

    synchronized void settle(List<Key> removed) {
        removed.forEach(key -> keys.remove(key.key, key));
        slotsOfKeys = null;
    }

    /** Settles the last {@link #takeClear}. */
    synchronized void settle(SlotSet cleared) {
        uncleared = uncleared.minus(cleared.minus(addedSinceTaken));
    }
}
