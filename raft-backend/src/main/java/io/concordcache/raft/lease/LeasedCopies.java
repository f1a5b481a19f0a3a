package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Slot;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLongArray;
import org.jspecify.annotations.Nullable;

/**
 * Copies of entries at one client, from which it answers linearizable reads while it has a lease of a member
 * ({@link SubLeases}) and was not told to drop them. All times are nanoseconds of one monotonic clock of this client, of which
 * only differences count; {@code docs/adr/0023-sub-leases.md} says why it holds.
 *
 * <p>What the client has to do:
 *
 * <ul>
 *   <li>Before each read it asks {@link #ask} whether a lease is to be asked for. It sends that without waiting for it, and
 *       hands the answer to {@link #granted}.
 *   <li>It reads a key: {@link Copies#get}; if there is no copy, {@link Copies#begin}, then the read at the member of the lease,
 *       then {@link Copies#loaded} if the member said that the copy may be kept.
 *   <li>A {@link Invalidation} comes: {@link #drop}, and then the answer. No caller of the client may keep that waiting.
 *   <li>The connection is lost, or it goes to another member: {@link #lost}. It tells the member of before, if it can, that the
 *       lease has ended.
 * </ul>
 *
 * <p>Thread-safe; a read of a copy takes no lock. The entries lie in maps of the caller, which may evict what they want.
 */
public final class LeasedCopies {
    private static final int STRIPES = 1 << 12;
    /** So often in the time of a lease more is asked for. */
    private static final int RENEWALS = 3;

    /** Not oftener than so many times in the time after which a question is asked again. */
    private static final int SOONEST = 8;

    private static final class Lease {
        final long number;
        /** Only ever later. */
        volatile long end;

        Lease(long number, long end) {
            this.number = number;
            this.end = end;
        }
    }

    /** Copies of one cache that stand and fall together; another takes its place when they fall. */
    private static final class Scope {
        final Lease lease;

        Scope(Lease lease) {
            this.lease = lease;
        }
    }

    /**
     * What a read found, to be kept in a map.
     *
     * @param <V> an entry
     */
    public static final class Copy<V> {
        private final @Nullable V entry;
        private final Scope scope;
        /** Readers write it only if it is not set. */
        private boolean served;

        private Copy(@Nullable V entry, Scope scope) {
            this.entry = entry;
            this.scope = scope;
        }

        /** Null if there was none. */
        public @Nullable V entry() {
            return entry;
        }
    }

    /**
     * A lease, or more time for it, to be asked for.
     *
     * @param lease number of the lease that the client has; {@link SubLeases#NONE} for none
     * @param since when
     */
    public record Ask(long lease, long since) {}

    /** A read that goes to the member. */
    public static final class Load {
        private final Bytes key;
        private final Scope scope;
        private final long drops;

        private Load(Bytes key, Scope scope, long drops) {
            this.key = key;
            this.scope = scope;
            this.drops = drops;
        }

        /** Number of the lease, under which the member is to note the copy. */
        public long lease() {
            return scope.lease.number;
        }
    }

    private final long patience;
    private final Map<Long, Copies<?>> caches = new HashMap<>();
    /** How many drops came for the keys of each stripe. */
    private final AtomicLongArray drops = new AtomicLongArray(STRIPES);

    private @Nullable Lease lease;
    private @Nullable Ask asked;
    private volatile boolean begun;
    private volatile long nextAsk;

    /** @param patienceNanos after which a question that is not answered is asked again */
    public LeasedCopies(long patienceNanos) {
        this.patience = patienceNanos;
    }

    // The lease

    /**
     * What to ask the member for now; null for nothing. To be called by those who read, so that idle clients ask for nothing
     * and keep nobody waiting.
     */
    public @Nullable Ask ask(long now) {
        return begun && now - nextAsk < 0 ? null : askNow(now);
    }

    private synchronized @Nullable Ask askNow(long now) {
        if (begun && now - nextAsk < 0) {
            return null; // another thread was faster
        }
        Lease known = lease;
        if (known != null && now - known.end >= 0) {
            // The member may have ended it, too. If not, its clock may have stood still.
            end();
            known = null;
        }
        Ask next = new Ask(known == null ? SubLeases.NONE : known.number, now);
        asked = next;
        askAt(now + patience);
        return next;
    }

    private void askAt(long time) {
        nextAsk = time;
        begun = true;
    }

    /** The member has answered with a {@link SubLeases.Granted}. */
    public synchronized void granted(Ask ask, long number, long nanos, long now) {
        if (!ask.equals(asked)) {
            return; // it is about a lease of before, or another answer came first
        }
        asked = null;
        Lease known = lease;
        if (number == SubLeases.NONE) {
            end();
            askAt(now + nanos);
            return;
        }
        if (known == null || known.number != number || now - known.end >= 0) {
            end();
            begin(new Lease(number, ask.since + nanos));
        } else if (ask.since + nanos - known.end > 0) {
            known.end = ask.since + nanos;
        }
        askAt(now + Math.max(nanos / RENEWALS, patience / SOONEST));
    }

    private void begin(Lease next) {
        lease = next;
        caches.values().forEach(copies -> copies.scope = new Scope(next));
    }

    /**
     * The connection to the member is lost, or the client turns to another: no read that begins after this is answered from a
     * copy of before.
     *
     * @return number of the lease that has ended so; {@link SubLeases#NONE} if there was none
     */
    public synchronized long lost() {
        long ended = lease == null ? SubLeases.NONE : lease.number;
        asked = null;
        begun = false;
        end();
        return ended;
    }

    private void end() {
        if (lease != null) {
            lease = null;
            caches.values().forEach(Copies::end);
        }
    }

    // Drops

    /**
     * The member tells the client to drop something. When this returns, no read that begins is answered from it.
     *
     * @return whether a read was answered from it: the member wants to know
     */
    public synchronized boolean drop(Invalidation drop) {
        Lease known = lease;
        if (known == null || known.number != drop.lease()) {
            return false; // all that has ended
        }
        if (drop.everything()) {
            var unused = lost();
            return true;
        }
        boolean served = false;
        for (long cacheId : drop.caches()) {
            Copies<?> copies = caches.get(cacheId);
            if (copies != null) {
                copies.scope = new Scope(known);
                copies.map.clear();
                served = true;
            }
        }
        for (Slot slot : drop.keys()) {
            // Counted first, so that a read that is under way puts nothing there after it was removed.
            drops.incrementAndGet(stripe(slot.key()));
            Copies<?> copies = caches.get(slot.cacheId());
            served |= copies != null && copies.remove(slot.key());
        }
        return served;
    }

    private static int stripe(Bytes key) {
        int hash = key.hashCode();
        return (hash ^ (hash >>> 16)) & (STRIPES - 1);
    }

    // Copies

    /**
     * The copies of one cache; those that were made for it before are served no more.
     *
     * @param map where they lie: a map that locks a key while it computes it, such as that of Caffeine
     */
    public synchronized <V> Copies<V> copies(long cacheId, ConcurrentMap<Bytes, Copy<V>> map) {
        Copies<V> copies = new Copies<>(map);
        copies.scope = lease == null ? null : new Scope(lease);
        Copies<?> before = caches.put(cacheId, copies);
        if (before != null) {
            before.end(); // it would hear of no drop any more
        }
        return copies;
    }

    /** Copies of one cache are not used any more. */
    public synchronized void close(long cacheId) {
        Copies<?> copies = caches.remove(cacheId);
        if (copies != null) {
            copies.end();
        }
    }

    /**
     * Copies of the entries of one cache.
     *
     * @param <V> an entry
     */
    public final class Copies<V> {
        private final ConcurrentMap<Bytes, Copy<V>> map;
        /** Null while there is no lease. */
        private volatile @Nullable Scope scope;

        private Copies(ConcurrentMap<Bytes, Copy<V>> map) {
            this.map = map;
        }

        /**
         * The copy from which a read of this key may be answered; null if there is none. Whether the entry has expired by the
         * clock is up to the caller: the member tells the client to drop it only when the log says so.
         *
         * @param now taken after the read began
         */
        public @Nullable Copy<V> get(Bytes key, long now) {
            // The time first, then the copy: whoever writes the key after the first look need not be heard of.
            Scope current = scope;
            if (current == null || now - current.lease.end >= 0) {
                return null;
            }
            Copy<V> copy = map.get(key);
            if (copy == null || copy.scope != current) {
                return null;
            }
            if (!copy.served) {
                copy.served = true;
            }
            return copy;
        }

        /** A read of this key is about to be sent to the member; null if there is no lease to keep it under. */
        public @Nullable Load begin(Bytes key) {
            Scope current = scope;
            return current == null ? null : new Load(key, current, drops.get(stripe(key)));
        }

        /**
         * The member has answered the read, and said that the copy may be kept. It is, unless a drop may have passed it on the
         * way.
         *
         * @param entry null if there is none
         */
        public void loaded(Load load, @Nullable V entry) {
            // Under the lock of the key, as is the removal by a drop, which is counted before.
            map.compute(
                    load.key,
                    (key, present) -> scope == load.scope && drops.get(stripe(key)) == load.drops
                            ? new Copy<>(entry, load.scope)
                            : present);
        }

        private boolean remove(Bytes key) {
            Copy<V> copy = map.remove(key);
            return copy != null && copy.served;
        }

        private void end() {
            scope = null;
            map.clear();
        }
    }
}
