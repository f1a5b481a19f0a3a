package io.concordcache.raft.near;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The client side of {@code SubLeases}: a near cache that serves linearizable reads while the client holds a sub-lease
 * from a member and the entry has not been invalidated. All times are nanoseconds of the client's {@code LeaseClock}; only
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
 * <p>Entries outlive their lease. They serve again when the member resumes it. Under another lease they are <i>unverified</i> until they
 * are loaded again, for which the member need not send unchanged values.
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

        /** The number of the newest invalidation received. Guarded by the near cache. */
        long lastInvalidation;

        Lease(long number, long end) {
            this.lastInvalidation = number;
            this.number = number;
            this.end = end;
        }
    }

    /** A generation of one cache's entries. Replacing it invalidates all of them at once. */
    private static final class Generation {
        final Lease lease;

        /** How far the search for unverified entries has come; null before it begins. Guarded by this. */
        @Nullable
        Iterator<? extends Map.Entry<Bytes, ? extends CachedRead<?>>> scan;

        boolean wasRescanned;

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
        private final @Nullable Generation scope;
        private final boolean isOwnWrite;
        /** Readers write it only if it is not yet set. */
        private boolean served;

        private CachedRead(@Nullable V entry, @Nullable Generation scope, boolean isOwnWrite) {
            this.isOwnWrite = isOwnWrite;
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
     * @param lease the number of the client's current lease; {@link SubLeaseGrant#NO_LEASE} for none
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

    private volatile @Nullable Lease lease;
    private @Nullable LeaseRequest asked;
    private volatile boolean begun;
    private volatile long nextAsk;

    /** @param timeoutNanos the time after which a lease request without a response is retried */
    public LeasedNearCache(long timeoutNanos) {
        this.timeout = timeoutNanos;
    }

    // The lease

    /** Returns the nanoseconds until the next lease request is due; 0 if it is. */
    public long nanosUntilLeaseRequest(long now) {
        return begun ? Math.max(0, nextAsk - now) : 0;
    }

    /** Returns the lease request to send now, or null. An idle client does not call this, so it delays no writes. */
    public @Nullable LeaseRequest nextLeaseRequest(long now) {
        return begun && now - nextAsk < 0 ? null : createLeaseRequest(now);
    }

    private synchronized @Nullable LeaseRequest createLeaseRequest(long now) {
        if (begun && now - nextAsk < 0) {
            return null; // another thread was faster
        }
        Lease known = lease;
        LeaseRequest next = new LeaseRequest(known == null ? SubLeaseGrant.NO_LEASE : known.number, now);
        asked = next;
        scheduleLeaseRequest(now + timeout);
        return next;
    }

    private void scheduleLeaseRequest(long time) {
        nextAsk = time;
        begun = true;
    }

    /** Returns the number of the lease, which may have lapsed; {@link SubLeaseGrant#NO_LEASE} if there is none. */
    public long leaseNumber() {
        Lease known = lease;
        return known == null ? SubLeaseGrant.NO_LEASE : known.number;
    }

    /** Returns whether there is a lease that expires after this time. */
    public boolean isLeasedAt(long time) {
        Lease known = lease;
        return known != null && time - known.end < 0;
    }

    /** Handles the member's response. The caller then acknowledges the invalidation in it, if there is one. */
    public synchronized void granted(LeaseRequest ask, SubLeaseGrant granted, long now) {
        applyMissed(granted.surplus()); // first, because readers rely on the lease as soon as it is extended
        granted(ask, granted.lease(), granted.nanos(), now);
    }

    private void applyMissed(@Nullable Invalidation missed) {
        if (missed != null) {
            var _ = drop(missed);
        }
    }

    synchronized void granted(LeaseRequest ask, long number, long nanos, long now) {
        if (!ask.equals(asked)) {
            return; // it is for an earlier lease, or another response arrived first
        }
        asked = null;
        Lease known = lease;
        if (number == SubLeaseGrant.NO_LEASE) {
            end();
            scheduleLeaseRequest(now + nanos);
            return;
        }
        long end = ask.since + nanos;
        if (known == null || known.number != number) {
            begin(new Lease(number, end));
        } else if (nanos > 0 && end - known.end > 0) {
            known.end = end;
        }
        long delay = Math.max(nanos / RENEWALS, timeout / MAX_RENEWALS_PER_TIMEOUT);
        scheduleLeaseRequest(now + (end - now > 0 ? Math.min(delay, end - now) : delay));
    }

    /** Handles a request that failed, so that it is repeated before its timeout. */
    public synchronized void failed(LeaseRequest ask, long now) {
        if (ask.equals(asked)) {
            asked = null;
            scheduleLeaseRequest(now + timeout / MAX_RENEWALS_PER_TIMEOUT);
        }
    }

    private void begin(Lease next) {
        lease = next;
        caches.values().forEach(copies -> copies.scope = new Generation(next));
    }

    /**
     * Gives up the lease because the connection was lost or the client switches members. No read that starts afterwards
     * is served from an earlier entry.
     *
     * @return the number of that lease; {@link SubLeaseGrant#NO_LEASE} if there was none
     */
    public synchronized long abandonLease() {
        long ended = leaseNumber();
        asked = null;
        begun = false;
        end();
        return ended;
    }

    /**
     * Replaces the lease with one that another member has granted meanwhile, so that no read waits for a lease request. The entries become
     * unverified, as after {@link #abandonLease}.
     *
     * @param since the time at which that request, which named no lease, was created
     * @return the number of the previous lease; {@link SubLeaseGrant#NO_LEASE} if there was none
     */
    public synchronized long replaceLease(long since, long number, long nanos, long now) {
        long ended = abandonLease();
        LeaseRequest ask = new LeaseRequest(SubLeaseGrant.NO_LEASE, since);
        asked = ask;
        granted(ask, number, nanos, now);
        return ended;
    }

    private void end() {
        if (lease != null) {
            lease = null;
            caches.values().forEach(copies -> copies.scope = null);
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
            return false; // the entries of that lease are already unverified
        }
        if (drop.everything()) {
            var _ = abandonLease();
            return true;
        }
        if (drop.number() - known.lastInvalidation > 0) {
            known.lastInvalidation = drop.number();
        }
        boolean served = false;
        for (long cacheId : drop.caches()) {
            CacheView<?> copies = caches.get(cacheId);
            if (copies != null) {
                copies.scope = new Generation(known); // in constant time, because writes wait
                copies.fullInvalidations.incrementAndGet();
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
        private final OwnWritePolicy ownWrites = new OwnWritePolicy();
        private final AtomicLong fullInvalidations = new AtomicLong();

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
                if (copy.isOwnWrite) {
                    ownWrites.onFirstRead();
                }
            }
            return copy;
        }

        /** Returns the entries of all keys as of one instant, or null if {@link #get} does not serve them all. */
        @SuppressWarnings("ReferenceEquality") // an equal entry may have been loaded after that instant
        public @Nullable List<CachedRead<V>> getAll(List<Bytes> keys, LongSupplier clock) {
            List<CachedRead<V>> copies = new ArrayList<>(keys.size());
            for (Bytes key : keys) {
                CachedRead<V> copy = map.get(key);
                if (copy == null) {
                    return null;
                }
                copies.add(copy);
            }
            // An entry that was cached before this time, and may serve a read that starts at it, is current at this
            // time.
            long now = clock.getAsLong();
            for (int i = 0; i < keys.size(); i++) {
                if (get(keys.get(i), now) != copies.get(i)) {
                    return null;
                }
            }
            return copies;
        }

        /** Returns how often the member has invalidated this cache as a whole. */
        public long fullInvalidations() {
            return fullInvalidations.get();
        }

        /** Returns the entry of a key even if it may be stale, or null. */
        public @Nullable CachedRead<V> peek(Bytes key) {
            return map.get(key);
        }

        /** Returns the keys of further unverified entries, each at most once per lease. */
        public List<Bytes> nextUnverified(int maxKeys, long maxBytes) {
            Generation current = scope;
            if (current == null) {
                return List.of();
            }
            List<Bytes> keys = new ArrayList<>();
            synchronized (current) {
                var scan = current.scan == null ? map.entrySet().iterator() : current.scan;
                for (long bytes = 0; keys.size() < maxKeys && bytes < maxBytes && scan.hasNext(); ) {
                    Map.Entry<Bytes, ? extends CachedRead<?>> next = scan.next();
                    CachedRead<?> copy = next.getValue();
                    if (copy.scope != current) {
                        keys.add(next.getKey());
                        bytes += next.getKey().length();
                    }
                }
                current.scan = scan;
            }
            return keys;
        }

        /** Makes {@link #nextUnverified} start again after a failed revalidation; only once, since the failure may be permanent. */
        public void rescan() {
            Generation current = scope;
            if (current != null) {
                synchronized (current) {
                    if (!current.wasRescanned) {
                        current.wasRescanned = true;
                        current.scan = null;
                    }
                }
            }
        }

        /** Removes an entry that has turned out to be stale. */
        public void discard(Bytes key, CachedRead<V> copy) {
            map.remove(key, copy);
        }

        /** Returns whether to cache the value that this client is about to write. */
        public boolean admitOwnWrite(Bytes key) {
            if (!ownWrites.admit()) {
                return false;
            }
            CachedRead<V> copy = map.get(key);
            if (copy != null && copy.entry == null) {
                copy.served = true; // a miss that is followed by a load is no reason for the member to back off
            }
            return true;
        }

        /** Keeps a value that this client has written as an unverified entry. */
        public void written(Bytes key, V entry) {
            map.put(key, new CachedRead<>(entry, null, true));
        }

        /**
         * As {@link #begin(Bytes)}, but called after the response: for a read that follows a write in one request, and must survive the
         * invalidation by that write. Returns null if a later invalidation has overtaken the response.
         *
         * @param number the lease under which the member has registered the key
         * @param sequence its {@code SubLeases.sequence} before it did
         */
        public @Nullable Load beginAfter(Bytes key, long number, long sequence) {
            synchronized (LeasedNearCache.this) {
                Lease known = lease;
                return known != null && known.number == number && known.lastInvalidation - sequence <= 0
                        ? begin(key)
                        : null;
            }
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
                            ? replacement(present, entry, load.scope)
                            : present);
        }

        private CachedRead<V> replacement(@Nullable CachedRead<V> present, @Nullable V entry, Generation current) {
            if (present != null && present.scope == current && Objects.equals(present.entry, entry)) {
                return present;
            }
            CachedRead<V> copy = new CachedRead<>(entry, current, present != null && present.isOwnWrite);
            copy.served = present != null && present.served;
            return copy;
        }

        private boolean remove(Bytes key) {
            CachedRead<V> copy = map.remove(key);
            if (copy != null && copy.isOwnWrite && !copy.served) {
                ownWrites.onInvalidatedUnread();
                return true; // the member's backoff would also affect readers
            }
            return copy != null && copy.served;
        }

        private void end() {
            scope = null;
            map.clear();
        }
    }
}
