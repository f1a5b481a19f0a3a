package io.concordcache.raft.client;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.near.BoundedStalenessCache;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.memory.NearCachePool;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    private final @Nullable LeasedCacheRegistry registry;
    /** For linearizable reads, null if this client takes no leases. */
    private final @Nullable LeasedCache leased;

    /** How long a read waits for a lease or a revalidation before it goes to the member itself. */
    private final Duration preparationTimeout;

    private final ClientCounters counters;
    private final NearReadCounter served;
    private final HitReporter.Recorder recorder;
    private final AbsenceSampler absences;
    private @Nullable ChangeFeed feed;
    private volatile boolean subscribed;
    private volatile boolean ended;

    /**
     * The components of a client that all its readers share.
     *
     * @param registry null if the client takes no leases
     */
    record Context(
            ServerPool servers,
            MemberChannels channels,
            RemoteReader reads,
            ReadBatcher joined,
            ChangeFeeds feeds,
            @Nullable LeasedCacheRegistry registry,
            HitReporter reporter,
            NearCachePool pool,
            ClientCounters counters,
            Duration operationTimeout) {
        AbsenceSampler absenceSampler(long cacheId) {
            return new AbsenceSampler(key ->
                    channels.call(servers.current(), new StatusRequest.AbsenceCause(cacheId, key), operationTimeout));
        }
    }

    NearCacheReader(long cacheId, NearBounds bounds, Context context) {
        this.joined = context.joined;
        this.counters = context.counters;
        this.served = counters.openHitCounter(cacheId);
        this.preparationTimeout = context.operationTimeout.dividedBy(5);
        this.registry = context.registry;
        this.leased = registry == null ? null : registry.open(cacheId, bounds.maxEntries());
        this.servers = context.servers;
        this.channels = context.channels;
        this.reads = context.reads;
        this.feeds = context.feeds;
        this.cacheId = cacheId;
        this.copies = new BoundedStalenessCache(bounds, context.pool);
        this.recorder = context.reporter.open(cacheId);
        this.absences = context.absenceSampler(cacheId);
    }

    @Override
    public @Nullable Entry get(Bytes key, ReadLevel level) {
        LeasedCache cache = leasedFor(level);
        if (cache != null) {
            LeasedNearCache.CachedRead<Entry> cached = leasedEntry(cache, key);
            return cached != null
                    ? hit(key, cached.entry())
                    : readThrough(cache, List.of(key)).get(0);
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

    /** Returns the leased near cache if it serves this level, or null. */
    private @Nullable LeasedCache leasedFor(ReadLevel level) {
        return level == ReadLevel.LINEARIZABLE && !ended ? leased : null;
    }

    @Override
    public @Nullable List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel level) {
        LeasedCache cache = leasedFor(level);
        if (cache == null || keys.isEmpty()) {
            return null;
        }
        List<@Nullable Entry> cached = leasedEntries(cache, keys);
        return cached != null ? cached : readThrough(cache, keys);
    }

    private List<@Nullable Entry> readThrough(LeasedCache cache, List<Bytes> keys) {
        long began = System.nanoTime();
        servers.checkAvailable(ReadLevel.LINEARIZABLE, began);
        var _ = joined.await(cache.prepare(keys), preparationTimeout, began);
        List<@Nullable Entry> found =
                joined.await(cachedOrRead(cache, keys), joined.attemptTimeout(keys.size()), began);
        return found != null ? found : joined.retry(cacheId, keys, began);
    }

    @Override
    public @Nullable CompletableFuture<List<@Nullable Entry>> getAllAsync(List<Bytes> keys, ReadLevel level) {
        LeasedCache cache = leasedFor(level);
        if (cache == null || keys.isEmpty() || servers.isInOutage()) {
            return null;
        }
        return cache.prepare(keys)
                .thenCompose(prepared -> cachedOrRead(cache, keys))
                .thenApply(found -> {
                    if (found == null) {
                        throw new StoreUnavailableException("not read: the first attempt has failed");
                    }
                    return found;
                });
    }

    @Override
    public boolean isLocal(Bytes key) {
        LeasedCache cache = leasedFor(ReadLevel.LINEARIZABLE);
        return cache != null && leasedEntry(cache, key) != null;
    }

    @Override
    public @Nullable Entry peek(Bytes key) {
        LeasedCache cache = leasedFor(ReadLevel.LINEARIZABLE);
        LeasedNearCache.CachedRead<Entry> copy = cache == null ? null : leasedEntry(cache, key);
        return copy == null ? null : copy.entry();
    }

    @Override
    public @Nullable CompletableFuture<List<@Nullable Entry>> prefetch(List<Bytes> keys) {
        CompletableFuture<List<@Nullable Entry>> read = getAllAsync(keys, ReadLevel.LINEARIZABLE);
        return read == null || leased == null ? null : read.thenCombine(leased.acquireLease(), (found, lease) -> found);
    }

    private CompletableFuture<@Nullable List<@Nullable Entry>> cachedOrRead(LeasedCache cache, List<Bytes> keys) {
        List<@Nullable Entry> cached = leasedEntries(cache, keys);
        if (cached != null) {
            return CompletableFuture.<@Nullable List<@Nullable Entry>>completedFuture(cached);
        }
        return cache.read(keys).whenComplete((found, failure) -> {
            if (found != null && found.contains(null)) {
                recorder.miss();
            }
        });
    }

    private LeasedNearCache.@Nullable CachedRead<Entry> leasedEntry(LeasedCache cache, Bytes key) {
        servers.checkOpen();
        LeasedNearCache.CachedRead<Entry> copy = cache.get(key);
        return copy == null || mayHaveExpired(copy.entry()) ? null : copy;
    }

    /** Returns the entries and counts the hits, or returns null if the near cache cannot serve all keys. */
    private @Nullable List<@Nullable Entry> leasedEntries(LeasedCache cache, List<Bytes> keys) {
        servers.checkOpen();
        List<LeasedNearCache.CachedRead<Entry>> cached = cache.getAll(keys);
        if (cached == null || cached.stream().anyMatch(copy -> mayHaveExpired(copy.entry()))) {
            return null;
        }
        List<@Nullable Entry> entries = new ArrayList<>(keys.size());
        for (int i = 0; i < keys.size(); i++) {
            entries.add(hit(keys.get(i), cached.get(i).entry()));
        }
        return entries;
    }

    /** Counts a hit, and returns its entry. */
    private @Nullable Entry hit(Bytes key, @Nullable Entry entry) {
        if (entry == null) {
            served.misses.increment();
        } else {
            served.hits.increment();
            recorder.leasedHit(key);
        }
        return entry;
    }

    /** An entry may have expired by the clock before the log has removed it. */
    private boolean mayHaveExpired(@Nullable Entry entry) {
        return entry != null
                && entry.expiresAtMillis() != Expiry.NEVER
                && entry.isExpiredAt(reads.clock().latest());
    }

    /**
     * Derives a revision from the near-cache entry's version, so that a value that is read twice need not be decoded a third time.
     */
    @Override
    public long revision(Bytes key) {
        long mask = reads.revisionMask();
        LeasedNearCache.CachedRead<Entry> copy =
                leased == null || ended ? null : leased.view().get(key, LeaseClock.nanos());
        Entry entry = copy == null ? null : copy.entry();
        return entry == null ? NO_REVISION : entry.version() ^ mask;
    }

    @Override
    public Change.@Nullable Kind absenceCause(Bytes prefix, Bytes key) {
        return absences.causeOf(prefix, key);
    }

    @Override
    public long clears(Bytes prefix) {
        return leased == null ? 0 : leased.view().fullInvalidations();
    }

    @Override
    public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        LeasedCache cache = leasedFor(level);
        if (cache == null || revision == NO_REVISION) {
            return false;
        }
        LeasedNearCache.CachedRead<Entry> copy = leasedEntry(cache, key);
        Entry entry = copy == null ? null : copy.entry();
        return entry != null
                && (entry.version() ^ reads.revisionMask()) == revision
                && entry.expiresAtMillis() == expiresAtMillis
                && hit(key, entry) != null;
    }

    @Override
    public BooleanSupplier watchAbsence(Bytes key) {
        LeasedCache cache = leasedFor(ReadLevel.LINEARIZABLE);
        if (cache == null || get(key, ReadLevel.LINEARIZABLE) != null) {
            return () -> false;
        }
        LeasedNearCache.CachedRead<Entry> miss = cache.get(key);
        return () -> miss != null && miss.entry() == null && miss.equals(leasedEntry(cache, key));
    }

    @Override
    public @Nullable Entry copy(Bytes key, ReadLevel level) {
        LeasedCache cache = leasedFor(level);
        if (cache != null) {
            LeasedNearCache.CachedRead<Entry> copy = leasedEntry(cache, key);
            return copy == null || copy.entry() == null ? null : hit(key, copy.entry());
        }
        return level == ReadLevel.LINEARIZABLE || ended ? null : cachedEntry(key, level);
    }

    private @Nullable Entry cachedEntry(Bytes key, ReadLevel level) {
        servers.checkOpen();
        if (!subscribed) {
            subscribe();
        }
        long now = LeaseClock.nanos();
        BoundedStalenessCache.Fence fence = copies.fence(now);
        if (fence != null) {
            send(fence);
        }
        Entry copy = copies.get(key, level == ReadLevel.SESSION ? reads.seenIndex() : -1, now);
        if (copy != null
                && (copy.expiresAtMillis() == Expiry.NEVER
                        || !copy.isExpiredAt(reads.clock().estimate()))) {
            served.hits.increment();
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

    private synchronized void renewFeed() {
        if (feed != null) {
            if (feed.isDropped()) {
                feed = feeds.open(cacheId, copies, copies);
            }
            feed.followLog(copies.maxStalenessNanos());
        }
    }

    private void send(BoundedStalenessCache.Fence fence) {
        renewFeed();
        Member asked = servers.current();
        var _ = channels.call(asked, new Request.Fence(), FENCE_TIMEOUT).whenComplete((response, failure) -> {
            if (response instanceof Response.Entries answer) {
                copies.onFenceResponse(fence, answer.index());
                return;
            }
            if (failure != null) {
                servers.failOver(asked);
            }
            copies.onFenceFailure(fence);
        });
    }

    @Override
    public void resize(long maxEntries) {
        copies.resize(maxEntries);
        if (leased != null) {
            leased.resize(maxEntries);
        }
    }

    @Override
    public long copyHits() {
        return served.total();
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
        counters.closeHitCounter(served);
        if (registry != null) {
            registry.close(cacheId);
        }
    }
}
