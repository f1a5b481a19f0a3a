package io.concordcache.raft.member.history;

import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.ResponseCodec;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The recent changes of the watched caches, with their old values, which the log lacks. It is bounded by age and by the memory budget,
 * and drops the oldest changes first. Readers get only stable changes. Has no thread, and takes no lock of its callers. Thread-safe.
 */
public final class ChangeHistory {
    static final long MAX_AGE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The maximum age of changes that a connected reader has yet to read. */
    private static final long MAX_UNREAD_AGE_NANOS = 5 * MAX_AGE_NANOS;

    /** A page has at most this size, unless it is one change, so that a client with a small heap can receive it. */
    private static final int PAGE_BYTES = 256 << 10;

    /** Below the timeout of another member's request for changes. */
    private static final long STABLE_WAIT_NANOS = TimeUnit.MILLISECONDS.toNanos(1_200);

    private static final int MAX_CHECKPOINTS = 256;
    private static final int BATCH_OVERHEAD = 176;
    private static final int CHANGE_OVERHEAD = 48;
    private static final int ENTRY_OVERHEAD = 32;

    /** Follows the changes of one cache. Both methods are called with the history's lock, and must take none. */
    public interface Reader {
        /** Returns the log index up to which it has read. */
        long readIndex();

        /** Called when there is more to read. */
        void wake();
    }

    /** The changes of one cache in one log entry. */
    private static final class Batch {
        final WatchedCache cache;
        final long index;
        final long stampBefore;
        final long stamp;
        final long nanos;
        final List<Change> changes = new ArrayList<>(1);
        long bytes = BATCH_OVERHEAD;
        long writtenBytes;

        Batch(WatchedCache cache, long index, long stampBefore, long stamp, long nanos) {
            this.cache = cache;
            this.index = index;
            this.stampBefore = stampBefore;
            this.stamp = stamp;
            this.nanos = nanos;
        }
    }

    private static final class WatchedCache {
        final NavigableMap<Long, Batch> batches = new TreeMap<>();
        final Set<Reader> readers = new HashSet<>();
        /** All changes after this log entry are present. */
        Checkpoint floor;

        long renewedNanos;

        WatchedCache(Checkpoint floor) {
            this.floor = floor;
        }
    }

    private record Checkpoint(long index, long stamp) {}

    private final BufferPool.BorrowingAccount account;
    private final HeapLayout layout;
    private final Supplier<ClusterId> clusterId;
    private final LongSupplier nanoTime;
    private final Map<Long, WatchedCache> caches = new HashMap<>();
    private final Deque<Batch> oldestFirst = new ArrayDeque<>();

    /** The first entries of recent terms. A log that was rolled back differs from its predecessor at one of them. */
    private final Deque<Checkpoint> checkpoints = new ArrayDeque<>();

    /** The caches that have changes beyond the stable index. */
    private final Set<WatchedCache> withheld = new HashSet<>();

    private long stableIndex = -1;
    private boolean isCheckpointDue;
    private long index = -1;
    private long stamp = Stamp.ZERO;
    private long bytes;

    /** The batch that may exceed the limit while it is unread, and by how much, so that any write can be delivered. */
    private @Nullable Batch exempt;

    private long exemptBytes;

    public ChangeHistory(
            BufferPool.BorrowingAccount account,
            HeapLayout layout,
            Supplier<ClusterId> clusterId,
            LongSupplier nanoTime) {
        this.account = account;
        this.layout = layout;
        this.clusterId = clusterId;
        this.nanoTime = nanoTime;
    }

    /** Starts or renews the recording of a cache; returns whether it has started. */
    synchronized boolean watch(long cacheId) {
        boolean isNew = !caches.containsKey(cacheId);
        var _ = renew(cacheId);
        return isNew;
    }

    private WatchedCache renew(long cacheId) {
        WatchedCache cache = caches.computeIfAbsent(cacheId, id -> new WatchedCache(new Checkpoint(index, stamp)));
        cache.renewedNanos = nanoTime.getAsLong();
        return cache;
    }

    /** Watches a cache until the subscription is closed, and prefers the changes that this reader still needs. */
    public synchronized CacheStore.Subscription add(long cacheId, Reader reader) {
        WatchedCache cache = renew(cacheId);
        cache.readers.add(reader);
        return () -> {
            synchronized (this) {
                cache.readers.remove(reader);
            }
        };
    }

    synchronized List<Long> watched() {
        return caches.keySet().stream().sorted().toList();
    }

    synchronized List<Long> withReaders() {
        return caches.entrySet().stream()
                .filter(each -> !each.getValue().readers.isEmpty())
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Drops old changes, and ends the watches that were not renewed. */
    synchronized void expire() {
        long now = nanoTime.getAsLong();
        caches.values().removeIf(cache -> cache.readers.isEmpty() && now - cache.renewedNanos > MAX_AGE_NANOS);
        while (caches.isEmpty() && !oldestFirst.isEmpty()) {
            dropOldest();
        }
        trim();
    }

    /** Records an applied log entry, unless it is being replayed. Raft's own entries leave the timestamp unchanged. */
    public synchronized void append(long entryIndex, long entryStamp, List<Change> changes) {
        if (entryIndex <= index) {
            return;
        }
        if (!caches.isEmpty() && !changes.isEmpty()) {
            record(entryIndex, entryStamp, changes);
        }
        boolean isRaftEntry = entryStamp == stamp;
        index = entryIndex;
        stamp = entryStamp;
        if (isRaftEntry || isCheckpointDue) {
            addCheckpoint();
        }
        isCheckpointDue = isRaftEntry;
        trim();
    }

    /** Lets readers have the changes up to this log index. Returns whether it has woken a reader. */
    public synchronized boolean advanceStable(long stable) {
        stableIndex = stable;
        notifyAll();
        boolean hasWoken = false;
        for (WatchedCache cache : withheld) {
            cache.readers.forEach(Reader::wake);
            hasWoken |= !cache.readers.isEmpty();
        }
        withheld.removeIf(cache -> cache.batches.higherKey(stable) == null);
        return hasWoken;
    }

    /**
     * Waits until the entries that are applied now are stable, for about one default lease at most. Does not wait on a member that has
     * not heard from a leader since its start.
     */
    public synchronized void awaitStable() {
        long applied = index;
        long deadline = System.nanoTime() + STABLE_WAIT_NANOS;
        try {
            for (long left = STABLE_WAIT_NANOS;
                    left > 0 && stableIndex >= 0 && stableIndex < applied;
                    left = deadline - System.nanoTime()) {
                TimeUnit.NANOSECONDS.timedWait(this, left);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void record(long entryIndex, long entryStamp, List<Change> changes) {
        if (exempt != null && !isUnread(exempt)) {
            exempt = null;
            exemptBytes = 0;
        }
        long before = bytes;
        for (Change change : changes) {
            WatchedCache cache = caches.get(change.cacheId());
            if (cache == null || change.kind() == Change.Kind.ATTACHED || change.kind() == Change.Kind.DETACHED) {
                continue;
            }
            Batch batch = cache.batches.get(entryIndex);
            if (batch == null) {
                batch = new Batch(cache, entryIndex, stamp, entryStamp, nanoTime.getAsLong());
                oldestFirst.add(batch);
                cache.batches.put(entryIndex, batch);
                bytes += batch.bytes;
                if (entryIndex > stableIndex) {
                    withheld.add(cache);
                } else {
                    cache.readers.forEach(Reader::wake);
                }
            }
            addTo(batch, change);
        }
        if (bytes != before) {
            account.add(bytes - before);
        }
    }

    private void addTo(Batch batch, Change change) {
        long written = heapBytes(change.after());
        long size = CHANGE_OVERHEAD + layout.bytes(change.key().length()) + heapBytes(change.before()) + written;
        batch.changes.add(change);
        batch.bytes += size;
        batch.writtenBytes += written; // the state has the same objects, and counts them too
        bytes += size;
        if (Math.max(size, batch.writtenBytes) >= exemptBytes) {
            exempt = batch;
            exemptBytes = Math.max(size, batch.writtenBytes);
        }
    }

    private long heapBytes(@Nullable Entry entry) {
        return entry == null ? 0 : ENTRY_OVERHEAD + layout.array(entry.value().length());
    }

    private void addCheckpoint() {
        checkpoints.add(new Checkpoint(index, stamp));
        if (checkpoints.size() > MAX_CHECKPOINTS) {
            checkpoints.removeFirst();
        }
    }

    /** Continues after a snapshot, whose changes are unknown. */
    public synchronized void skipTo(long snapshotIndex, long snapshotStamp) {
        if (snapshotIndex > index) {
            index = snapshotIndex;
            stamp = snapshotStamp;
            addCheckpoint();
            clear();
        }
    }

    /** Drops all changes. */
    public synchronized void clear() {
        while (!oldestFirst.isEmpty()) {
            dropOldest();
        }
        for (WatchedCache cache : caches.values()) {
            cache.floor = new Checkpoint(index, stamp);
            cache.readers.forEach(Reader::wake);
        }
    }

    private void trim() {
        if (oldestFirst.isEmpty()) {
            return;
        }
        long now = nanoTime.getAsLong();
        long limit = account.limit();
        while (!oldestFirst.isEmpty() && !keeps(oldestFirst.getFirst(), now, limit)) {
            dropOldest();
        }
    }

    private boolean keeps(Batch oldest, long now, long limit) {
        long age = now - oldest.nanos;
        return (bytes <= limit && age <= MAX_AGE_NANOS)
                || (age <= MAX_UNREAD_AGE_NANOS && isUnread(oldest) && bytes - exemptBytes <= account.peakLimit());
    }

    private static boolean isUnread(Batch batch) {
        return batch.cache.readers.stream().anyMatch(reader -> reader.readIndex() < batch.index);
    }

    private void dropOldest() {
        Batch oldest = oldestFirst.removeFirst();
        oldest.cache.batches.remove(oldest.index);
        oldest.cache.floor = new Checkpoint(oldest.index, oldest.stamp);
        bytes -= oldest.bytes;
        account.add(-oldest.bytes);
        if (oldest == exempt) {
            exempt = null;
            exemptBytes = 0;
        }
    }

    /** Returns the position after the last applied log entry. */
    public synchronized ChangeCursor end() {
        return new ChangeCursor(clusterId.get(), index, stamp, 0);
    }

    /** Returns the oldest changes of a cache. */
    public synchronized Response.ChangePage readOldest(long cacheId) {
        WatchedCache cache = caches.get(cacheId);
        return cache == null
                ? page(List.of(), end())
                : readPage(cache, new ChangeCursor(clusterId.get(), cache.floor.index, cache.floor.stamp, 0), end());
    }

    /** Returns whether a position lies in the log that this member has applied. */
    public synchronized boolean isInLog(ChangeCursor cursor) {
        return cursor.belongsTo(clusterId.get())
                && !cursor.isAfter(end())
                && cursor.agreesWith(index, stamp)
                && checkpoints.stream().allMatch(known -> cursor.agreesWith(known.index, known.stamp));
    }

    /**
     * Returns the next changes of a cache, or null if some of them are not here. The page ends where it begins if there is nothing new.
     *
     * @param until the end of the last log entry to include; null for no limit
     */
    public synchronized Response.@Nullable ChangePage read(
            long cacheId, ChangeCursor after, @Nullable ChangeCursor until) {
        WatchedCache cache = caches.get(cacheId);
        if (cache == null || after.index() < cache.floor.index) {
            return null;
        }
        return readPage(cache, after, until == null || until.index() > index ? end() : until);
    }

    private Response.ChangePage readPage(WatchedCache cache, ChangeCursor after, ChangeCursor end) {
        if (!end.isAfter(after)) {
            return page(List.of(), after);
        }
        List<Change> changes = new ArrayList<>();
        long size = 0;
        for (Batch batch :
                cache.batches.subMap(after.index(), false, end.index(), true).values()) {
            if (batch.index > stableIndex) {
                ChangeCursor before = new ChangeCursor(end.cluster(), batch.index - 1, batch.stampBefore, 0);
                return page(changes, before.isAfter(after) ? before : after);
            }
            for (int i = batch.index == after.index() + 1 ? after.offset() : 0; i < batch.changes.size(); i++) {
                size += ResponseCodec.sizeBound(batch.changes.get(i));
                if (size > PAGE_BYTES && !changes.isEmpty()) {
                    return page(changes, new ChangeCursor(end.cluster(), batch.index - 1, batch.stampBefore, i));
                }
                changes.add(batch.changes.get(i));
            }
        }
        return page(changes, end);
    }

    private Response.ChangePage page(List<Change> changes, ChangeCursor end) {
        return new Response.ChangePage(false, changes, end, Stamp.millis(stamp));
    }
}
