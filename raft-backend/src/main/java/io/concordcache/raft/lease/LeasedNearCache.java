package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Slot;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * The client side of {@link SubLeases}: a near cache that serves linearizable reads while the client holds a sub-lease
 * from a member and the entry has not been invalidated. All times are nanoseconds of the client's monotonic clock; only
 * differences are meaningful. See {@code docs/adr/0023-sub-leases.md} for the correctness argument.
 *
 * <p>The client must follow this protocol:
 * <ul>
 * <li>Before each read, call {@link #nextLeaseRequest}. If it returns a lease request, send that asynchronously and pass the
 *     response to {@link #granted}.
 * <li>To read a key, call {@link CacheView#get}. On a miss, call {@link CacheView#begin}, read from the member that granted
 *     the lease, and call {@link CacheView#loaded} if the member allows caching the entry.
 * <li>On an {@link Invalidation}, call {@link #drop} and then acknowledge it. Application threads must not be able to
 *     delay this.
 * <li>When the connection is lost or the client switches members, call {@link #abandonLease}, and if possible notify the
 *     previous member that the lease is released.
 * </ul>
 *
 * <p>Thread-safe; a hit takes no lock. The entries are stored in the caller's maps, which may evict freely.
 */
public final class LeasedNearCache {
    private static final int STRIPES = 1 << 12;
    /** Renewals per lease period. */
    private static final int RENEWALS = 3;

    /** The most renewals per request timeout. */
    private static final int MAX_RENEWALS_PER_TIMEOUT = 8;

    private static final class Lease {
        final long number;
        /** The expiry time; only increases. */
        volatile long end;

        Lease(long number, long end) {
            this.number = number;
            this.end = end;
        }
    }

    /** A generation of one cache's entries. Replacing it invalidates all of them at once. */
    private static final class Generation {
        final Lease lease;

        Generation(Lease lease) {
            this.lease = lease;
        }
    }

    /**
     * A near-cache entry: the cached result of a read.
     *
     * @param <V> the type of an entry
     */
    public static final class CachedRead<V> {
        private final @Nullable V entry;
        private final Generation scope;
        /** Readers write it only if it is not yet set. */
        private boolean served;

        private CachedRead(@Nullable V entry, Generation scope) {
            this.entry = entry;
            this.scope = scope;
        }

        /** Returns the entry, or null for a cached miss. */
        public @Nullable V entry() {
            return entry;
        }
    }

    /**
     * A request for a new lease or a renewal.
     *
     * @param lease the number of the client's current lease; {@link SubLeases#NONE} for none
     * @param since the time at which the request was created
     */
    public record LeaseRequest(long lease, long since) {}

    /** A read in flight to the member. */
    public static final class Load {
        private final Bytes key;
        private final Generation scope;
        private final long drops;

        private Load(Bytes key, Generation scope, long drops) {
            this.key = key;
            this.scope = scope;
            this.drops = drops;
        }

        /** Returns the number of the lease under which the member must register the entry. */
        public long lease() {
            return scope.lease.number;
        }
    }

    private final long timeout;
    private final Map<Long, CacheView<?>> caches = new HashMap<>();
    /** The number of invalidations received per stripe of keys. */
    private final AtomicLongArray drops = new AtomicLongArray(STRIPES);

    private @Nullable Lease lease;
    private @Nullable LeaseRequest asked;
    private volatile boolean begun;
    private volatile long nextAsk;

    /** @param timeoutNanos the time after which a lease request without a response is retried */
    public LeasedNearCache(long timeoutNanos) {
        this.timeout = timeoutNanos;
    }

    // The lease

    /**
     * Returns the lease request to send now, or null. Only readers call this, so idle clients hold no lease and delay
     * no writes.
     */
    public @Nullable LeaseRequest nextLeaseRequest(long now) {
        return begun && now - nextAsk < 0 ? null : createLeaseRequest(now);
    }

    private synchronized @Nullable LeaseRequest createLeaseRequest(long now) {
        if (begun && now - nextAsk < 0) {
            return null; // another thread was faster
        }
        Lease known = lease;
        if (known != null && now - known.end >= 0) {
            // The lease has expired. If the member still considers it valid, the member's clock may have been
            // suspended.
            end();
            known = null;
        }
        LeaseRequest next = new LeaseRequest(known == null ? SubLeases.NONE : known.number, now);
        asked = next;
        scheduleLeaseRequest(now + timeout);
        return next;
    }

    private void scheduleLeaseRequest(long time) {
        nextAsk = time;
        begun = true;
    }

    /** Handles the member's {@link SubLeases.Granted} response. */
    public synchronized void granted(LeaseRequest ask, long number, long nanos, long now) {
        if (!ask.equals(asked)) {
            return; // it is for an earlier lease, or another response arrived first
        }
        asked = null;
        Lease known = lease;
        if (number == SubLeases.NONE) {
            end();
            scheduleLeaseRequest(now + nanos);
            return;
        }
        if (known == null || known.number != number || now - known.end >= 0) {
            end();
            begin(new Lease(number, ask.since + nanos));
        } else if (ask.since + nanos - known.end > 0) {
            known.end = ask.since + nanos;
        }
        scheduleLeaseRequest(now + Math.max(nanos / RENEWALS, timeout / MAX_RENEWALS_PER_TIMEOUT));
    }

    private void begin(Lease next) {
        lease = next;
        caches.values().forEach(copies -> copies.scope = new Generation(next));
    }

    /**
     * Gives up the lease because the connection was lost or the client switches members. No read that starts afterwards
     * is served from an earlier entry.
     *
     * @return the number of that lease; {@link SubLeases#NONE} if there was none
     */
    public synchronized long abandonLease() {
        long ended = lease == null ? SubLeases.NONE : lease.number;
        asked = null;
        begun = false;
        end();
        return ended;
    }

    private void end() {
        if (lease != null) {
            lease = null;
            caches.values().forEach(CacheView::end);
        }
    }

    // Invalidations

    /**
     * Applies an invalidation. No read that starts after this method returns is served from the invalidated entries.
     *
     * @return whether any of them had served a read, which the client reports to the member
     */
    public synchronized boolean drop(Invalidation drop) {
        Lease known = lease;
        if (known == null || known.number != drop.lease()) {
            return false; // the entries of that lease are already gone
        }
        if (drop.everything()) {
            var unused = abandonLease();
            return true;
        }
        boolean served = false;
        for (long cacheId : drop.caches()) {
            CacheView<?> copies = caches.get(cacheId);
            if (copies != null) {
                copies.scope = new Generation(known);
                copies.map.clear();
                served = true;
            }
        }
        for (Slot slot : drop.keys()) {
            // Count first, so that a read in flight cannot store its result after the removal.
            drops.incrementAndGet(stripe(slot.key()));
            CacheView<?> copies = caches.get(slot.cacheId());
            served |= copies != null && copies.remove(slot.key());
        }
        return served;
    }

    private static int stripe(Bytes key) {
        int hash = key.hashCode();
        return (hash ^ (hash >>> 16)) & (STRIPES - 1);
    }

    // Near caches

    /**
     * Creates the near cache of a cache. An earlier one for the same cache stops serving.
     *
     * @param map the backing map; its {@code compute} must lock the key, as Caffeine's does
     */
    public synchronized <V> CacheView<V> open(long cacheId, ConcurrentMap<Bytes, CachedRead<V>> map) {
        CacheView<V> copies = new CacheView<>(map);
        copies.scope = lease == null ? null : new Generation(lease);
        CacheView<?> before = caches.put(cacheId, copies);
        if (before != null) {
            before.end(); // it would no longer receive invalidations
        }
        return copies;
    }

    /** Closes the near cache of a cache. */
    public synchronized void close(long cacheId) {
        CacheView<?> copies = caches.remove(cacheId);
        if (copies != null) {
            copies.end();
        }
    }

    /**
     * The near cache of one cache.
     *
     * @param <V> the type of an entry
     */
    public final class CacheView<V> {
        private final ConcurrentMap<Bytes, CachedRead<V>> map;
        /** Null while there is no lease. */
        private volatile @Nullable Generation scope;

        private CacheView(ConcurrentMap<Bytes, CachedRead<V>> map) {
            this.map = map;
        }

        /**
         * Returns the entry that may serve a read of this key, or null. The caller must check the entry's TTL: the
         * member invalidates it only once the log reaches its expiry time.
         *
         * @param now a time taken after the read started
         */
        public @Nullable CachedRead<V> get(Bytes key, long now) {
            // Check the lease before the entry: a write after that check is concurrent with this read, and need not be
            // seen.
            Generation current = scope;
            if (current == null || now - current.lease.end >= 0) {
                return null;
            }
            CachedRead<V> copy = map.get(key);
            if (copy == null || copy.scope != current) {
                return null;
            }
            if (!copy.served) {
                copy.served = true;
            }
            return copy;
        }

        /**
         * Call before sending a read of this key to the member. Returns null if there is no lease to cache the result
         * under.
         */
        public @Nullable Load begin(Bytes key) {
            Generation current = scope;
            return current == null ? null : new Load(key, current, drops.get(stripe(key)));
        }

        /**
         * Caches the result of a read that the member allowed to be cached, unless an invalidation may have overtaken
         * the response.
         *
         * @param entry null for a miss
         */
        public void loaded(Load load, @Nullable V entry) {
            // Runs under the key's lock, like the removal by an invalidation, which increments the counter first.
            map.compute(
                    load.key,
                    (key, present) -> scope == load.scope && drops.get(stripe(key)) == load.drops
                            ? new CachedRead<>(entry, load.scope)
                            : present);
        }

        private boolean remove(Bytes key) {
            CachedRead<V> copy = map.remove(key);
            return copy != null && copy.served;
        }

        private void end() {
            scope = null;
            map.clear();
        }
    }
}
