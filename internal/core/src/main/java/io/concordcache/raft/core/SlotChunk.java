package io.concordcache.raft.core;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.List;

/** Some of the entries and key locks of the slots that a move carries. */
public record SlotChunk(List<KeyedEntry> entries, List<KeyLock> locks) {
    public SlotChunk {
        entries = List.copyOf(entries);
        locks = List.copyOf(locks);
    }

    /** An entry with its version and expiry time. */
    public record KeyedEntry(Bytes key, Entry entry) {}

    /** A lock acquired by {@link Command.LockKey}. */
    public record KeyLock(Bytes key, long token, long deadlineMillis) {}

    /** Returns the estimated heap use of the entries once they are stored. */
    public long heapBytes(Footprint costs, boolean bounded) {
        int slots =
                SlotSet.ofKeys(entries.stream().map(KeyedEntry::key).toList()).size();
        return costs.tableBytes(entries.size(), slots, bounded)
                + entries.stream()
                        .mapToLong(each -> costs.entryBytes(each.key, each.entry, bounded))
                        .sum();
    }

    SlotChunk only(SlotSet slots) {
        return new SlotChunk(
                entries.stream().filter(each -> slots.containsKey(each.key)).toList(),
                locks.stream().filter(each -> slots.containsKey(each.key)).toList());
    }
}
