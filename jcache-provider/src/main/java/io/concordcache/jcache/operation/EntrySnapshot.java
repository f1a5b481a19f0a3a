package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import org.jspecify.annotations.Nullable;

/** A snapshot of an entry, with only the fields that a decision may depend on. */
record EntrySnapshot(long version, Bytes value) {
    static @Nullable EntrySnapshot of(@Nullable Entry entry) {
        return entry == null ? null : new EntrySnapshot(entry.version(), entry.value());
    }

    static @Nullable EntrySnapshot of(Outcome outcome) {
        Bytes value = outcome.beforeValue();
        return value == null ? null : new EntrySnapshot(outcome.beforeVersion(), value);
    }
}
