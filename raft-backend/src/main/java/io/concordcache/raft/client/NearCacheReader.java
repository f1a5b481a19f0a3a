package io.concordcache.raft.client;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.lease.LeasedNearCache;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.near.BoundedStalenessCache;
import io.concordcache.raft.ratis.link.MemberChannels;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.NearCachePool;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one cache through the client's near cache. Linearizable reads use leased entries; weaker reads use entries of
 * bounded staleness, and the first of them subscribes to the cache's changes.
 */
final class NearCacheReader implements EntryReader {
    private static final Duration FENCE_TIMEOUT = Duration.ofSeconds(2);

    private final ServerPool servers;
    private final MemberChannels channels;
    private final RemoteReader reads;
    private final ReadBatcher joined;
    private final ChangeFeeds feeds;
    private final long cacheId;
    private final BoundedStalenessCache copies;
    /** Null if this client takes no leases. */
    private final @Nullable ClientLease lease;
    /** For linearizable reads, null if this client takes no leases. */
    private final LeasedNearCache.@Nullable CacheView<Entry> leased;

    private final LongAdder hits = new LongAdder();
    private final HitReporter.Recorder recorder;
    private ChangeFeeds.@Nullable Feed feed;
    private volatile boolean subscribed;
    private volatile boolean ended;

    /**
     * The components of a client that all its readers share.
     *
     * @param lease null if the client takes no leases
     */
    record Context(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ReadBatcher joined,
            ChangeFeeds feeds,
            @Nullable ClientLease lease,
            HitReporter reporter,
            NearCachePool pool) {}

    NearCacheReader(long cacheId, NearBounds bounds, Context context) {
        this.joined = context.joined;
        this.lease = context.lease;
        this.leased = lease == null ? null : lease.open(cacheId, bounds.maxEntries());
        this.servers = context.servers;
        this.channels = context.channels;
        this.reads = context.reads;
        this.feeds = context.feeds;
        this.cacheId = cacheId;
        this.copies = new BoundedStalenessCache(bounds, context.pool);
        this.recorder = context.reporter.open(cacheId);
    }

    @Override
    public @Nullable Entry get(Bytes key, ReadLevel level) {
        if (level == ReadLevel.LINEARIZABLE && lease != null && leased != null && !ended) {
            return linearizable(lease, leased, key);
        }
        if (level == ReadLevel.LINEARIZABLE || ended) {
            return reads.read(cacheId, List.of(key), level).entries().get(0);
        }
        Entry copy = cachedEntry(key, level);
        if (copy != null) {
            return copy;
        }
        BoundedStalenessCache.Load load = copies.begin(key);
        Response.Entries answer = reads.read(cacheId, List.of(key), level);
        Entry found = answer.entries().get(0);
        if (found != null) {
            copies.loaded(load, found, answer.index());
        } else {
            recorder.miss();
        }
        return found;
    }

    private @Nullable Entry linearizable(ClientLease from, LeasedNearCache.CacheView<Entry> kept, Bytes key) {
        LeasedNearCache.CachedRead<Entry> copy = leasedEntry(from, kept, key);
        if (copy != null) {
            return copy.entry();
        }
        LeasedNearCache.Load load = kept.begin(key);
        ReadBatcher.Result found = joined.read(cacheId, key, load == null ? SubLeases.NONE : load.lease());
        if (load != null && found.kept()) {
            kept.loaded(load, found.entry());
        }
        if (found.entry() == null) {
            recorder.miss();
        }
        return found.entry();
    }

    private LeasedNearCache.@Nullable CachedRead<Entry> leasedEntry(
            ClientLease from, LeasedNearCache.CacheView<Entry> kept, Bytes key) {
        servers.checkOpen();
        long now = System.nanoTime();
        from.renewIfDue(now);
        LeasedNearCache.CachedRead<Entry> copy = kept.get(key, now);
        Entry entry = copy == null ? null : copy.entry();
        if (copy == null || (entry != null && mayHaveExpired(entry.expiresAtMillis()))) {
            return null;
        }
        hits.increment();
        if (entry != null) {
            recorder.hit(key);
        }
        return copy;
    }

    /** An entry may have expired by the clock before the log has removed it. */
    private boolean mayHaveExpired(long expiresAtMillis) {
        return expiresAtMillis != Expiry.NEVER
                && expiresAtMillis <= reads.clock().latest();
    }

    /**
     * Returns the version of the near-cache entry, so that a value that is read twice need not be decoded a third time.
     */
    @Override
    public long revision(Bytes key) {
        LeasedNearCache.CachedRead<Entry> copy = leased == null || ended ? null : leased.get(key, System.nanoTime());
        Entry entry = copy == null ? null : copy.entry();
        return entry == null ? NO_REVISION : entry.version();
    }

    @Override
    public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        if (level != ReadLevel.LINEARIZABLE || revision == NO_REVISION || lease == null || leased == null || ended) {
            return false;
        }
        LeasedNearCache.CachedRead<Entry> copy = leasedEntry(lease, leased, key);
        Entry entry = copy == null ? null : copy.entry();
        return entry != null && entry.version() == revision && entry.expiresAtMillis() == expiresAtMillis;
    }

    @Override
    public BooleanSupplier watchAbsence(Bytes key) {
        ClientLease from = lease;
        LeasedNearCache.CacheView<Entry> kept = leased;
        if (from == null || kept == null || ended || linearizable(from, kept, key) != null) {
            return () -> false;
        }
        LeasedNearCache.CachedRead<Entry> miss = kept.get(key, System.nanoTime());
        return () -> miss != null && miss.equals(leasedEntry(from, kept, key));
    }

    @Override
    public @Nullable Entry copy(Bytes key, ReadLevel level) {
        if (level == ReadLevel.LINEARIZABLE && lease != null && leased != null && !ended) {
            LeasedNearCache.CachedRead<Entry> copy = leasedEntry(lease, leased, key);
            return copy == null ? null : copy.entry();
        }
        return level == ReadLevel.LINEARIZABLE || ended ? null : cachedEntry(key, level);
    }

    private @Nullable Entry cachedEntry(Bytes key, ReadLevel level) {
        servers.checkOpen();
        if (!subscribed) {
            subscribe();
        }
        long now = System.nanoTime();
        BoundedStalenessCache.Fence fence = copies.fence(now);
        if (fence != null) {
            send(fence);
        }
        Entry copy = copies.get(key, level == ReadLevel.SESSION ? reads.seenIndex() : -1, now);
        if (copy != null
                && (copy.expiresAtMillis() == Expiry.NEVER
                        || !copy.isExpiredAt(reads.clock().estimate()))) {
            hits.increment();
            recorder.hit(key);
            return copy;
        }
        return null;
    }

    private synchronized void subscribe() {
        if (!subscribed && !ended) {
            feed = feeds.open(cacheId, copies, copies);
            subscribed = true;
        }
    }

    private void send(BoundedStalenessCache.Fence fence) {
        Member asked = servers.current();
        var unused = channels.call(asked, new Request.Fence(), FENCE_TIMEOUT).whenComplete((response, failure) -> {
            if (response instanceof Response.Entries answer) {
                copies.onFenceResponse(fence, answer.index());
            } else if (failure != null) {
                servers.failOver(asked);
            }
        });
    }

    @Override
    public long copyHits() {
        return hits.sum();
    }

    @Override
    public synchronized void close() {
        if (ended) {
            return;
        }
        ended = true;
        if (feed != null) {
            feed.close();
            feed = null;
        }
        copies.close();
        recorder.close();
        if (lease != null) {
            lease.close(cacheId);
        }
    }
}
