package io.concordcache.raft.near;

import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.memory.NearCachePool;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * A near cache with bounded staleness: keeps entries of one cache until the change feed invalidates them. All times are
 * nanoseconds of the local {@code LeaseClock}.
 *
 * <p>An entry is served only while the node knows that it has received every change that was acknowledged before some
 * moment within the staleness bound. A fence establishes that moment: the node notes the time and requests the index of
 * the last acknowledged write from a member; once the feed has reached that index, the noted time is the moment. So no
 * entry is considered fresher than it is, however late messages arrive and whichever members they come from.
 *
 * <p>Thread-safe; reads take no lock.
 */
public final class BoundedStalenessCache implements ChangeListener {
    private static final int STRIPES = 1 << 10;
    private static final long NO_INDEX = -1;
    private static final long FENCE_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** An entry, with the generation of the feed that invalidates it and the number of releases of its slot. */
    private record CachedEntry(Entry entry, long generation, int releases) {}

    /**
     * All changes that were acknowledged before {@code since} have been received, as long as the generation is
     * unchanged.
     */
    private record Freshness(long generation, long since) {}

    /** A request for the index of the last acknowledged write, when it was sent, and after how many interruptions of the feed. */
    public record Fence(long asked, long interruptions) {}

    /** The latest fence, and the earliest time for the next one. */
    private record SentFence(Fence fence, long nextAt) {}

    private record FenceResponse(Fence fence, long index) {}

    /**
     * A read that is sent to a member.
     *
     * @param atLeast the response is cached only if it reflects at least this log index
     */
    public record Load(Bytes key, long generation, int releases, long changes, long atLeast) {}

    private final long maxStalenessNanos;
    private final NearCacheMap<Bytes, CachedEntry> copies;
    /** How many changes have been received for the keys of each stripe. */
    private final AtomicLongArray changes = new AtomicLongArray(STRIPES);

    /** How often each hash slot has left the shard; null before the first move. */
    private volatile @Nullable AtomicIntegerArray releases;

    /** Incremented when changes were missed or the cache is cleared, which invalidates all earlier entries. */
    private volatile long generation;

    /** The log index of the batch of changes that is being delivered, or was delivered last. */
    private volatile long begunIndex = NO_INDEX;
    /** The log index up to which all changes have been delivered. */
    private volatile long endedIndex = NO_INDEX;

    private volatile @Nullable Freshness fresh;
    private volatile @Nullable SentFence asking;
    private @Nullable FenceResponse answered;
    private long interruptions;

    /** Creates an empty near cache, which must be closed. */
    public BoundedStalenessCache(NearBounds bounds, NearCachePool pool) {
        this.maxStalenessNanos = bounds.maxStaleness().toNanos();
        this.copies = new NearCacheMap<>(
                pool, bounds.maxEntries(), (key, copy) -> HeapEstimator.ofNearCacheEntry(key, copy.entry));
    }

    public long maxStalenessNanos() {
        return maxStalenessNanos;
    }

    // Reads

    /**
     * Returns the entry of a key, or null if there is none that may be served.
     *
     * @param seen the log index that the reader has seen; no older state is served
     */
    public @Nullable Entry get(Bytes key, long seen, long now) {
        // Read in this order: an entry that is read later is no older.
        Freshness known = fresh;
        if (known == null
                || now - known.since > maxStalenessNanos
                || known.generation != generation
                || endedIndex < seen) {
            return null;
        }
        CachedEntry copy = copies.get(key);
        return copy != null && copy.generation == known.generation && copy.releases == releasesOf(key)
                ? copy.entry
                : null;
    }

    /** Starts a load. Call it before sending the read to a member. */
    public Load begin(Bytes key) {
        // Read the index last: it must cover every change that was already counted, because loaded() will not detect
        // those.
        long from = generation;
        long noticed = changes.get(stripe(key));
        return new Load(key, from, releasesOf(key), noticed, begunIndex);
    }

    private int releasesOf(Bytes key) {
        AtomicIntegerArray bySlot = releases;
        return bySlot == null ? 0 : bySlot.get(SlotSet.slotOf(key));
    }

    /**
     * Completes a load. Caches the entry unless a change of its key may have overtaken the response.
     *
     * @param index the log index that the member had applied when it read the entry
     */
    public void loaded(Load load, Entry entry, long index) {
        if (load.atLeast == NO_INDEX || index < load.atLeast) {
            return; // the response may lack changes that were received before the read began
        }
        // Runs under the key's lock, as does an invalidation, which counts the change first.
        copies.compute(
                load.key,
                (key, present) -> changes.get(stripe(key)) == load.changes
                        ? new CachedEntry(entry, load.generation, load.releases)
                        : present);
    }

    private static int stripe(Bytes key) {
        int hash = key.hashCode();
        return (hash ^ (hash >>> 16)) & (STRIPES - 1);
    }

    /** Returns the number of entries; at most the bound. */
    public long size() {
        return copies.size();
    }

    public void resize(long maxEntries) {
        copies.resize(maxEntries);
    }

    /** Frees all entries, and caches none from now on. */
    public void close() {
        missed();
        copies.close();
    }

    // The feed; called by one thread at a time

    /** Called before the changes up to this log index are delivered. */
    public void beginChanges(long index) {
        begunIndex = index;
    }

    @Override
    public boolean needsValues() {
        return false;
    }

    @Override
    public void changed(Change change) {
        switch (change.kind()) {
            case CLEARED, DESTROYED, SLOTS_CLEARED -> clear();
            case SLOTS_RELEASED -> release(SlotSet.of(change.key()));
            case SLOTS_ACTIVATED -> {} // misses are not cached
            case CREATED, UPDATED, REMOVED, EXPIRED, EVICTED, TOUCHED, ATTACHED, DETACHED -> {
                changes.incrementAndGet(stripe(change.key()));
                var _ = copies.remove(change.key());
            }
        }
    }

    private void release(SlotSet slots) {
        AtomicIntegerArray known = releases;
        AtomicIntegerArray bySlot = known == null ? new AtomicIntegerArray(SlotSet.SLOTS) : known;
        for (int slot : slots.toArray()) {
            bySlot.incrementAndGet(slot);
        }
        releases = bySlot;
        // Only frees memory: it can miss a concurrent load.
        copies.keySet().stream().filter(slots::containsKey).toList().forEach(copies::remove);
    }

    /** Called after all changes up to this log index have been delivered. */
    public synchronized void endChanges(long index) {
        endedIndex = index;
        refresh();
    }

    private synchronized void clear() {
        generation++;
        Freshness known = fresh;
        fresh = known == null ? null : new Freshness(generation, known.since);
        copies.clear();
    }

    /** Invalidates everything: the next changes may come from a member that lags behind the previous one. */
    @Override
    public synchronized void missed() {
        interruptions++;
        begunIndex = NO_INDEX;
        endedIndex = NO_INDEX;
        fresh = null;
        asking = null; // otherwise no fence would be sent for a third of the staleness bound
        answered = null; // after a recovery the log may never reach its index
        clear();
    }

    // Fences

    /** Returns a fence to send now, or null if none is due. Readers call this, so that idle nodes send no requests. */
    public @Nullable Fence fence(long now) {
        Freshness known = fresh;
        SentFence open = asking;
        if ((known != null && now - known.since < maxStalenessNanos / 3) || (open != null && now - open.nextAt < 0)) {
            return null;
        }
        return newFence(now);
    }

    private synchronized @Nullable Fence newFence(long now) {
        SentFence open = asking;
        if (open != null && now - open.nextAt < 0) {
            return null; // another thread was faster
        }
        Fence next = new Fence(now, interruptions);
        asking = new SentFence(next, now + maxStalenessNanos / 3);
        return next;
    }

    /**
     * Records the response to a fence.
     *
     * @param index at least the index of the last write that was acknowledged when the fence was sent
     */
    public synchronized void onFenceResponse(Fence fence, long index) {
        FenceResponse before = answered;
        // A fence that waits for the feed is not replaced by the next, or a lagging feed would never count as fresh.
        // One from before an interruption is, because it may be old or refer to a lost log.
        if (before == null
                || before.fence.interruptions < fence.interruptions
                || fence.asked - before.fence.asked > maxStalenessNanos) {
            answered = new FenceResponse(fence, index);
            refresh();
        }
    }

    /** Records that a fence has failed, so that a read soon sends another. */
    public synchronized void onFenceFailure(Fence fence) {
        SentFence open = asking;
        if (open != null && open.fence.equals(fence)) {
            asking = new SentFence(fence, fence.asked + Math.min(FENCE_RETRY_NANOS, maxStalenessNanos / 3));
        }
    }

    private void refresh() {
        FenceResponse last = answered;
        if (last == null || last.index > endedIndex) {
            return;
        }
        answered = null;
        Freshness known = fresh;
        if (known == null || known.since - last.fence.asked < 0) {
            fresh = new Freshness(generation, last.fence.asked);
        }
    }
}
