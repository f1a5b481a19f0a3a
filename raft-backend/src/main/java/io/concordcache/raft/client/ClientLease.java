package io.concordcache.raft.client;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.lease.Invalidation;
import io.concordcache.raft.lease.LeasedNearCache;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.near.HeapEstimator;
import io.concordcache.raft.near.NearCacheMap;
import io.concordcache.raft.ratis.link.MemberChannels;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.NearCachePool;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Drives {@link LeasedNearCache} with a clock and messages: requests and renews a lease from the current member while
 * linearizable reads arrive, and applies that member's invalidations. Thread-safe and non-blocking.
 */
final class ClientLease implements MemberChannels.Listener {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** How long to wait before retrying with a member that does not support leases. */
    private static final long UNKNOWN_NANOS = TimeUnit.MINUTES.toNanos(1);
    /**
     * If the wall clock and the monotonic clock drift apart by more between two requests, the machine may have been
     * suspended.
     */
    private static final long CLOCK_GAP_MILLIS = 200;

    private final ServerPool servers;
    private final MemberChannels channels;
    private final long longest;
    private final NearCachePool pool;
    private final String name = UUID.randomUUID().toString();
    private final LeasedNearCache copies;
    /** The member that received the last lease request; null if there was none. */
    private final AtomicReference<@Nullable Member> grantor = new AtomicReference<>();

    /** Guarded by this. */
    private final Map<Long, SharedCache> caches = new HashMap<>();

    private volatile long wallGap = wallGap();

    private static final class SharedCache {
        private final LeasedNearCache.CacheView<Entry> copies;
        private final NearCacheMap<Bytes, LeasedNearCache.CachedRead<Entry>> map;
        private int readers;

        SharedCache(
                LeasedNearCache.CacheView<Entry> copies, NearCacheMap<Bytes, LeasedNearCache.CachedRead<Entry>> map) {
            this.copies = copies;
            this.map = map;
        }
    }

    /** @param longest the maximum lease duration; not zero */
    ClientLease(ServerPool servers, MemberChannels channels, Duration longest, NearCachePool pool) {
        this.pool = pool;
        this.servers = servers;
        this.channels = channels;
        this.longest = longest.toNanos();
        this.copies = new LeasedNearCache(TIMEOUT.toNanos());
    }

    /**
     * Returns the leased entries of one cache, which all its readers share; each reader must call {@link #close(long)}.
     */
    synchronized LeasedNearCache.CacheView<Entry> open(long cacheId, long maxEntries) {
        SharedCache shared = caches.computeIfAbsent(cacheId, id -> {
            NearCacheMap<Bytes, LeasedNearCache.CachedRead<Entry>> map = new NearCacheMap<>(
                    pool, maxEntries, (key, copy) -> HeapEstimator.ofNearCacheEntry(key, copy.entry()));
            return new SharedCache(copies.open(id, map), map);
        });
        shared.readers++;
        return shared.copies;
    }

    synchronized void close(long cacheId) {
        SharedCache shared = caches.get(cacheId);
        if (shared != null && --shared.readers == 0) {
            caches.remove(cacheId);
            copies.close(cacheId);
            shared.map.close();
        }
    }

    private static long wallGap() {
        return System.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    /** Requests or renews the lease if that is due. Called before each read. */
    void renewIfDue(long now) {
        LeasedNearCache.LeaseRequest ask = copies.nextLeaseRequest(now);
        if (ask != null) {
            send(ask);
        }
    }

    private void send(LeasedNearCache.LeaseRequest ask) {
        Member asked = servers.current();
        Member before = grantor.getAndSet(asked);
        long gap = wallGap();
        boolean isLate = Math.abs(gap - wallGap) > CLOCK_GAP_MILLIS;
        wallGap = gap;
        if (isLate || (before != null && !before.equals(asked))) {
            release(before);
            return; // the next read requests a new lease
        }
        var unused = channels.call(asked, new Request.Lease(name, ask.lease()), TIMEOUT)
                .whenComplete((response, failure) -> onLeaseResponse(asked, ask, response));
    }

    /** Stops serving entries under the current lease, and notifies the member that granted it. */
    private void release(@Nullable Member before) {
        long ended = copies.abandonLease();
        if (before != null && ended != SubLeases.NONE) {
            var unused = channels.call(before, new Request.Dropped(ended, 0, false), TIMEOUT);
        }
    }

    private void onLeaseResponse(Member asked, LeasedNearCache.LeaseRequest ask, @Nullable Response response) {
        long now = System.nanoTime();
        if (response instanceof Response.LeaseGrant granted) {
            boolean isLease = granted.lease() != SubLeases.NONE;
            long nanos = isLease ? Math.min(granted.nanos(), longest) : granted.nanos();
            copies.granted(ask, granted.lease(), nanos, now);
            Response.Invalidate surplus = granted.surplus();
            if (surplus != null) {
                invalidate(asked, surplus);
            }
        } else if (response instanceof Response.Failed failed && failed.kind() == Response.Failed.Kind.REJECTED) {
            copies.granted(ask, SubLeases.NONE, UNKNOWN_NANOS, now);
        }
    }

    @Override
    public void onPush(Member from, Response news) {
        if (news instanceof Response.Invalidate drop) {
            invalidate(from, drop);
        }
    }

    private void invalidate(Member from, Response.Invalidate drop) {
        boolean served = copies.drop(
                new Invalidation(name, drop.lease(), drop.number(), drop.keys(), drop.caches(), drop.everything()));
        var unused = channels.call(from, new Request.Dropped(drop.lease(), drop.number(), served), TIMEOUT);
    }

    @Override
    public void onDisconnect(Member member) {
        Member asked = grantor.get();
        if (asked != null
                && asked.address().equals(member.address())) { // by address: its id may have been discovered since
            var unused = copies.abandonLease();
        }
    }

    /** Releases the lease, so that no write waits for it. */
    void close() {
        release(grantor.get());
    }
}
