package io.concordcache.raft.ratis.statemachine;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.CacheReader;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.StampedLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Makes multi-key commands atomic for concurrent readers. Single-key commands take no lock, and single-key reads are optimistic. */
final class ReadGuard {
    private final StampedLock lock = new StampedLock();
    private final Supplier<CacheState> state;

    ReadGuard(Supplier<CacheState> state) {
        this.state = state;
    }

    Applied apply(CacheMachine machine, LogEntry entry) {
        if (entry.commands().stream().noneMatch(Command::isAtomicOverKeys)) {
            return machine.apply(entry);
        }
        long locked = lock.writeLock();
        try {
            return machine.apply(entry);
        } finally {
            lock.unlockWrite(locked);
        }
    }

    @Nullable
    Entry get(CacheReader reader, Bytes key) {
        long seen = lock.tryOptimisticRead();
        Entry entry = reader.get(key);
        if (lock.validate(seen)) {
            return entry;
        }
        long locked = lock.readLock();
        try {
            return reader.get(key);
        } finally {
            lock.unlockRead(locked);
        }
    }

    boolean isAt(CacheReader reader, Bytes key, long revision, long expiresAtMillis) {
        long seen = lock.tryOptimisticRead();
        return reader.isAt(key, revision, expiresAtMillis) && lock.validate(seen);
    }

    List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys) {
        long locked = lock.readLock();
        try {
            List<@Nullable Entry> entries = new ArrayList<>(keys.size());
            for (Bytes key : keys) {
                entries.add(state.get().get(cacheId, key));
            }
            return entries;
        } finally {
            lock.unlockRead(locked);
        }
    }
}
