package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Collections;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link Partition}, in one table per hash slot, so that a move takes time in proportion to the entries that it moves.
 * Single writer; reads and weakly consistent iteration may run concurrently with it.
 */
final class SlotMap<V> extends AbstractMap<Bytes, V> {
    /** The heap of a slot's table, beyond what {@link Footprint#slotBytes} counts for its entries. */
    static final int TABLE_BYTES = 88;

    private final AtomicReferenceArray<@Nullable Map<Bytes, V>> tables = new AtomicReferenceArray<>(SlotSet.SLOTS);

    private volatile int size;
    private int tableCount;

    /** Returns the entries of one slot. */
    Map<Bytes, V> slot(int slot) {
        Map<Bytes, V> table = tables.get(slot);
        return table == null ? Map.of() : table;
    }

    long overheadBytes() {
        return (long) SlotSet.SLOTS * Integer.BYTES + (long) tableCount * TABLE_BYTES;
    }

    @Override
    public @Nullable V get(@Nullable Object key) {
        return key instanceof Bytes bytes ? slot(SlotSet.slotOf(bytes)).get(bytes) : null;
    }

    @Override
    public boolean containsKey(@Nullable Object key) {
        return get(key) != null;
    }

    @Override
    public @Nullable V put(Bytes key, V value) {
        int slot = SlotSet.slotOf(key);
        var table = tables.get(slot);
        if (table == null) {
            table = new ConcurrentHashMap<>(1);
            tables.set(slot, table);
            tableCount++;
        }
        var before = table.put(key, value);
        resize(before == null ? 1 : 0);
        return before;
    }

    @Override
    public @Nullable V remove(@Nullable Object key) {
        if (!(key instanceof Bytes bytes) || !containsKey(bytes)) {
            return null;
        }
        int slot = SlotSet.slotOf(bytes);
        var before = slot(slot).remove(bytes);
        resize(-1);
        if (slot(slot).isEmpty()) {
            tables.set(slot, null);
            tableCount--;
        }
        return before;
    }

    private void resize(int delta) {
        int before = size; // single writer
        size = before + delta;
    }

    @Override
    public void clear() {
        for (int slot = 0; slot < SlotSet.SLOTS; slot++) {
            tables.set(slot, null);
        }
        size = 0;
        tableCount = 0;
    }

    @Override
    public Set<Map.Entry<Bytes, V>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return size;
            }

            @Override
            public Iterator<Map.Entry<Bytes, V>> iterator() {
                return new SlotIterator();
            }
        };
    }

    private final class SlotIterator implements Iterator<Map.Entry<Bytes, V>> {
        private Iterator<Map.Entry<Bytes, V>> current = Collections.emptyIterator();
        private int nextSlot;

        @Override
        public boolean hasNext() {
            while (!current.hasNext() && nextSlot < SlotSet.SLOTS) {
                current = slot(nextSlot++).entrySet().iterator();
            }
            return current.hasNext();
        }

        @Override
        public Map.Entry<Bytes, V> next() {
            var _ = hasNext();
            return current.next();
        }
    }
}
