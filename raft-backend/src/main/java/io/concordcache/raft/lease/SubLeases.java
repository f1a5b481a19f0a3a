package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.near.Invalidation;
import io.concordcache.raft.near.LeasedNearCache;
import io.concordcache.raft.near.SubLeaseGrant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The sub-leases that a member grants to clients under its own read lease. A client may serve reads from its near cache
 * until its lease expires or the entry is invalidated. {@link LeasedNearCache} is the client side. All times are
 * nanoseconds of the member's monotonic clock; only differences are meaningful. See {@code docs/adr/0023-sub-leases.md}
 * for the correctness argument.
 *
 * <p>The member must follow this protocol:
 * <ul>
 * <li>When a client requests, renews or resumes a lease, call {@link #renew}.
 * <li>When a client wants to cache what it reads, call {@link #tryRegister} after the linearizable read.
 * <li>Before appending entries to the log, as follower or leader, call {@link #appending}. Send the
 *     {@link Invalidation}s to the clients, and pass their acknowledgements to {@link #acknowledge}.
 * <li>Never acknowledge an index beyond {@link #confirmed} to a leader, not even in response to a heartbeat or a
 *     snapshot installation. As the leader, treat nothing beyond it as stable: pass the lower index to
 *     {@link ReadLeases#stabilize}.
 * <li>Before a snapshot replaces the log, call {@link #replacing}.
 * <li>To release the member's own lease, revoke that lease locally and then
 *     call {@link #revokeAll}. Release it only once {@link #allLeasesEnded} is true.
 * </ul>
 *
 * <p>An expired lease has <i>lapsed</i>: it keeps its registrations and queues its invalidations, and no write waits for it.
 *
 * <p>A leader change needs no action, because the new leader also waits for this member. One instance lives as long as
 * the process, across restarts of the Raft server.
 *
 * <p>A single node has no leader and no lease of its own, so it can always grant sub-leases. There an entry is stable
 * once it is {@link #confirmed} and applied. As in a cluster, its reads must return only stable values
 * ({@link ReadLeases#isSettled}), or one client could see a write while another still serves the old value.
 *
 * <p>Thread-safe; no method blocks.
 */
public final class SubLeases {
    /** A lease shortened by this factor on one clock expires in time on any other, despite drift. */
    private static final double DRIFT_FACTOR = (1 - ReadLeases.RATE_BOUND) / (1 + ReadLeases.RATE_BOUND);

    /** Renewals per lease period. */
    private static final int RENEWALS = 3;

    /** How long a lapsed lease can be resumed. */
    private static final long MAX_LAPSE_NANOS = 3_600_000_000_000L;

    /** The most heap that the queued invalidations of a lapsed lease may take, which also bounds their message. */
    private static final long MAX_QUEUED_BYTES = 4 << 20;

    /** After forgetting this many registrations, a call leaves further lapsed leases to the next, because writes wait. */
    private static final int MAX_TRIMMED = 50_000;

    /** Above this fraction of the budget, clients' oldest entries are invalidated to make room for new ones. */
    private static final double TRIM_ABOVE = 0.8;

    /** Records that a client may have cached a key. */
    private static final class Registration {
        final Lease lease;
        final KeyHolderIndex.HeldKey<Lease> held;
        final long number;
        final long expiresAtMillis;

        Registration(Lease lease, KeyHolderIndex.HeldKey<Lease> held, long number, long expiresAtMillis) {
            this.lease = lease;
            this.held = held;
            this.number = number;
            this.expiresAtMillis = expiresAtMillis;
        }
    }

    /** An unacknowledged invalidation. */
    private static final class PendingInvalidation {
        final Invalidation drop;
        final long since;
        /** The first log index that is held back; {@link Long#MAX_VALUE} for none. */
        long index;
        /** The surplus entries that the client may hold until it acknowledges. */
        final List<Registration> surplus;

        PendingInvalidation(Invalidation drop, long since, long index, List<Registration> surplus) {
            this.drop = drop;
            this.since = since;
            this.index = index;
            this.surplus = surplus;
        }
    }

    private static final class Lease {
        final long number;
        final String client;
        /** Least recently granted first. */
        final Map<KeyHolderIndex.HeldKey<Lease>, Registration> copies = new LinkedHashMap<>();
        /** Unacknowledged invalidations by number, oldest first. */
        final Map<Long, PendingInvalidation> unacknowledged = new LinkedHashMap<>();

        long end;
        boolean calledBack;

        boolean hasLapsed;
        long queuedBytes;

        /** The invalidations from the last lapse, until the client acknowledges them. */
        @Nullable
        Invalidation missed;

        // Invalidations collected for the log entry being processed, or since the lease lapsed
        final List<Slot> keys = new ArrayList<>();
        final Set<Long> caches = new LinkedHashSet<>();

        Lease(long number, String client) {
            this.number = number;
            this.client = client;
        }
    }

    private final LongUnaryOperator own;
    private final long longest;
    private final int mostCopies;
    private final IndexBudget budget;
    private final Map<Long, Lease> leases = new HashMap<>();

    /** Oldest first. */
    private final Map<Long, Lease> lapsed = new LinkedHashMap<>();

    private final KeyHolderIndex<Lease> holders = new KeyHolderIndex<>();
    private final TreeSet<Registration> expiring =
            new TreeSet<>(Comparator.<Registration>comparingLong(note -> note.expiresAtMillis)
                    .thenComparingLong(note -> note.number));
    private final KeyWriteSketch writeSketch = new KeyWriteSketch();
    private final MoveTracker moves = new MoveTracker();
    private final ClientProbation probation;
    private final InvalidationCollector touching = new InvalidationCollector();

    /** The log indexes that are held back, each with its number of unacknowledged invalidations. */
    private final TreeMap<Long, Integer> heldBack = new TreeMap<>();

    private volatile boolean holdsBack;
    /** Leases granted before a restart may be valid until this time. */
    private long quietUntil;

    private boolean quiet;
    /** A lower bound on the next lease expiry. */
    private long nextEnd;

    private long indexBytes;
    private long notes;
    private long invalidationsSent;
    private long lapses;
    private long lastNumber;
    private long newestIndex;
    private long newestMillis = Long.MIN_VALUE;

    /**
     * Creates the sub-leases of a starting member.
     *
     * @param own maps a time to the remaining nanoseconds of this member's own lease: {@link ReadLeases#remainingNanos}, or
     *     {@link Long#MAX_VALUE} for a single node. Called under this object's lock; must not block
     * @param first a random number, so that lease numbers of another member or an earlier process are not mistaken for
     *     these
     * @param longestNanos the maximum lease duration
     * @param mostCopies the number of keys tracked per client; may briefly be twice as many
     * @param lastIndex the last index of the log; entries up to it are not inspected
     */
    public SubLeases(LongUnaryOperator own, long first, long longestNanos, int mostCopies, long lastIndex) {
        this(own, first, longestNanos, mostCopies, lastIndex, IndexBudget.UNLIMITED);
    }

    /** Creates sub-leases with a limit on the bytes that tracking all clients' entries may use. */
    public SubLeases(
            LongUnaryOperator own, long first, long longestNanos, int mostCopies, long lastIndex, IndexBudget budget) {
        this.budget = budget;
        this.own = own;
        this.probation = new ClientProbation(longestNanos);
        this.lastNumber = first;
        this.longest = longestNanos;
        this.mostCopies = mostCopies;
        this.newestIndex = lastIndex;
        writeSketch.writeAll(lastIndex);
    }

    /**
     * Holds back the whole log until any leases granted before a restart have expired. Call it before this member
     * acknowledges any index. The member can detect such leases by a marker on disk, written before the first grant and
     * removed at shutdown if {@link #allLeasesEnded}.
     *
     * @param nanos the maximum duration of those leases
     */
    public synchronized void awaitEarlierLeases(long nanos, long now) {
        quiet = true;
        quietUntil = now + nanos;
        holdsBack = true;
    }

    // Leases

    /**
     * Grants, renews or resumes a client's lease. Send the response immediately or not at all.
     *
     * @param client identifies the client process, for probation
     * @param number the client's current lease; {@link SubLeaseGrant#NO_LEASE} for none
     * @param now a time taken after the request arrived
     */
    public synchronized SubLeaseGrant renew(String client, long number, long now) {
        expireLeases(now);
        // Under the lock, so that a thread that revokes the member's lease and then the sub-leases sees all that relied
        // on it.
        long length = Math.min(longest, own.applyAsLong(now));
        Lease lease = find(number);
        if (lease == null || lease.calledBack || !lease.client.equals(client)) {
            if (length <= 0 || probation.excludes(client, now)) {
                return new SubLeaseGrant(SubLeaseGrant.NO_LEASE, longest / RENEWALS, null);
            }
            lease = open(client, now + length);
        } else if (length <= 0 || (lease.hasLapsed ? probation.excludes(client, now) : isLate(lease, now))) {
            return new SubLeaseGrant(number, 0, null);
        } else if (lease.hasLapsed) {
            resume(lease, now + length, now);
        } else if (now + length - lease.end > 0) {
            lease.end = now + length;
        }
        // Each grant repeats the missed invalidations, because the previous one may have been lost.
        return new SubLeaseGrant(
                lease.number,
                (long) (length * DRIFT_FACTOR),
                lease.missed != null ? lease.missed : surplus(lease, now));
    }

    private @Nullable Lease find(long number) {
        Lease lease = leases.get(number);
        return lease != null ? lease : lapsed.get(number);
    }

    private Lease open(String client, long end) {
        do {
            lastNumber++;
        } while (lastNumber == SubLeaseGrant.NO_LEASE);
        Lease lease = new Lease(lastNumber, client);
        activate(lease, end);
        return lease;
    }

    private void activate(Lease lease, long end) {
        if (leases.isEmpty() || nextEnd - end > 0) {
            nextEnd = end;
        }
        lease.end = end;
        leases.put(lease.number, lease);
    }

    /** Stops waiting for an expired lease, and queues the invalidations that its client may not have received. */
    private void lapse(Lease lease) {
        leases.remove(lease.number);
        lapsed.put(lease.number, lease);
        lease.hasLapsed = true;
        for (PendingInvalidation pending : lease.unacknowledged.values()) {
            release(pending.index);
            pending.drop.keys().forEach(key -> collect(lease, key));
            lease.caches.addAll(pending.drop.caches());
        }
        lease.unacknowledged.clear();
        lease.missed = null;
    }

    private void collect(Lease lease, Slot key) {
        lease.keys.add(key);
        if (lease.hasLapsed) {
            countQueued(lease, budget.keyBytes(key.key().length()));
        }
    }

    private void countQueued(Lease lease, long bytes) {
        lease.queuedBytes += bytes;
        indexBytes += bytes;
        budget.count().accept(bytes);
    }

    private void resume(Lease lease, long end, long now) {
        lapsed.remove(lease.number);
        lease.hasLapsed = false;
        countQueued(lease, -lease.queuedBytes);
        activate(lease, end);
        if (!lease.keys.isEmpty() || !lease.caches.isEmpty()) {
            lease.missed = takeCollected(lease, Long.MAX_VALUE, now);
        }
    }

    /** Turns the collected keys and caches into an invalidation that holds back the log from this index. */
    private Invalidation takeCollected(Lease lease, long index, long now) {
        Invalidation drop = new Invalidation(
                lease.client, lease.number, ++lastNumber, List.copyOf(lease.keys), List.copyOf(lease.caches), false);
        lease.keys.clear();
        lease.caches.clear();
        return addPending(lease, new PendingInvalidation(drop, now, index, List.of()));
    }

    /** Forgets the oldest lapsed leases, if they are too old or take memory that is needed. Their clients must revalidate. */
    private void trimLapsed(long now) {
        long before = notes;
        while (!lapsed.isEmpty() && before - notes < MAX_TRIMMED) {
            Lease oldest = lapsed.values().iterator().next();
            if (now - oldest.end <= MAX_LAPSE_NANOS
                    && indexBytes <= budget.limit().getAsLong() * TRIM_ABOVE) {
                return;
            }
            forget(oldest);
        }
    }

    /** Returns whether an acknowledgement is so overdue that extending the lease would only delay writes. */
    private boolean isLate(Lease lease, long now) {
        return !lease.unacknowledged.isEmpty()
                && now - lease.unacknowledged.values().iterator().next().since > longest / RENEWALS;
    }

    private @Nullable Invalidation surplus(Lease lease, long now) {
        long many = Math.max(lease.copies.size() - mostCopies, overBudget(lease));
        if (many <= 0 || lease.unacknowledged.values().stream().anyMatch(pending -> !pending.surplus.isEmpty())) {
            return null;
        }
        List<Registration> oldest = lease.copies.values().stream().limit(many).toList();
        List<Slot> keys = oldest.stream().map(note -> note.held.slot).toList();
        Invalidation drop = new Invalidation(lease.client, lease.number, ++lastNumber, keys, List.of(), false);
        return addPending(lease, new PendingInvalidation(drop, now, Long.MAX_VALUE, oldest));
    }

    /**
     * Returns how many entries of this lease must be invalidated to meet the budget. It always keeps an equal share.
     */
    private long overBudget(Lease lease) {
        double wanted = budget.limit().getAsLong() * TRIM_ABOVE;
        if (indexBytes <= wanted) {
            return 0;
        }
        long affordable = (long) (notes * wanted / indexBytes);
        return Math.min(notes - affordable, lease.copies.size() - affordable / leases.size());
    }

    /**
     * Statistics of the current sub-leases.
     *
     * @param leases the number of clients with a lease
     * @param copies the total number of keys that they may have cached
     * @param drops the number of invalidations sent since the start
     * @param waiting the number of unacknowledged invalidations
     */
    public record Counts(long leases, long copies, long drops, long waiting) {}

    public synchronized Counts counts() {
        long copies = 0;
        long waiting = 0;
        for (Lease lease : leases.values()) {
            copies += lease.copies.size();
            waiting += lease.unacknowledged.size();
        }
        return new Counts(leases.size(), copies, invalidationsSent, waiting);
    }

    /** Returns how many leases have expired by now. */
    public synchronized long lapses(long now) {
        expireLeases(now);
        return lapses;
    }

    /** Removes a lease that its client has released and no longer serves reads under. */
    public synchronized void releaseLease(long number) {
        Lease lease = find(number);
        if (lease != null) {
            forget(lease);
        }
    }

    private void forget(Lease lease) {
        leases.remove(lease.number);
        lapsed.remove(lease.number);
        countQueued(lease, -lease.queuedBytes);
        List.copyOf(lease.copies.values()).forEach(this::forget);
        lease.unacknowledged.values().forEach(pending -> release(pending.index));
        lease.unacknowledged.clear();
    }

    private void expireLeases(long now) {
        trimLapsed(now);
        if (leases.isEmpty() || now - nextEnd <= 0) {
            return;
        }
        long next = now + longest;
        for (Lease lease : List.copyOf(leases.values())) {
            if (now - lease.end > 0) {
                if (lease.unacknowledged.values().stream().anyMatch(pending -> pending.index != Long.MAX_VALUE)) {
                    probation.start(lease.client, now);
                }
                lapses++;
                if (lease.calledBack) {
                    forget(lease);
                } else {
                    lapse(lease);
                }
            } else if (next - lease.end > 0) {
                next = lease.end;
            }
        }
        nextEnd = next;
    }

    // Near-cache entries

    /**
     * Returns whether a client may cache the result of a read, and if so registers it as a holder of the key. The
     * response must carry the decision.
     *
     * @param number the client's lease; {@link SubLeaseGrant#NO_LEASE} for none
     * @param applied this member's applied index before the key was read
     * @param expiresAtMillis the entry's expiry time; {@link Expiry#NEVER} for a miss
     */
    public synchronized boolean tryRegister(long number, Slot key, long applied, long expiresAtMillis, long now) {
        Lease lease = find(number);
        if (lease == null
                || lease.calledBack
                || lease.copies.size() >= 2 * mostCopies
                || indexBytes >= budget.limit().getAsLong()
                || writeSketch.writtenAt(key) > applied // the value may already be stale
                || expiresAtMillis <= newestMillis
                || !writeSketch.shouldCache(key)) {
            return false;
        }
        KeyHolderIndex.HeldKey<Lease> held = holders.hold(key);
        Registration before = lease.copies.get(held);
        if (before != null) {
            forget(before); // the new one goes to the end
            held = holders.hold(key);
        }
        Registration note = new Registration(lease, held, ++lastNumber, expiresAtMillis);
        count(note, 1);
        held.holders.add(lease);
        lease.copies.put(held, note);
        if (expiresAtMillis != Expiry.NEVER) {
            expiring.add(note);
        }
        return true;
    }

    /** Returns a number that is not below that of any invalidation so far, and below that of all later ones. */
    public synchronized long sequence() {
        return lastNumber;
    }

    /** Adds a note to the budget or subtracts it. Its lease must not be among the key's holders at this point. */
    private void count(Registration note, int sign) {
        long bytes = budget.registrationBytes()
                + (note.expiresAtMillis == Expiry.NEVER ? 0 : budget.expiryBytes())
                + (note.held.holders.isEmpty()
                        ? budget.keyBytes(note.held.slot.key().length())
                        : 0);
        notes += sign;
        indexBytes += sign * bytes;
        budget.count().accept(sign * bytes);
    }

    private void forget(Registration note) {
        if (note.lease.copies.remove(note.held, note)) {
            holders.release(note.held, note.lease);
            count(note, -1);
            if (note.expiresAtMillis != Expiry.NEVER) {
                expiring.remove(note);
            }
        }
    }

    // Invalidations

    /**
     * Call before an entry is appended to this member's log.
     *
     * @param leaderMillis the entry's leader time
     * @return the invalidations to send
     */
    public synchronized List<Invalidation> appending(long at, long leaderMillis, List<Command> commands, long now) {
        expireLeases(now);
        reached(at);
        newestMillis = Math.max(newestMillis, leaderMillis);
        if (leases.isEmpty() && lapsed.isEmpty()) {
            writeSketch.writeAll(at);
            return List.of();
        }
        touching.index = at;
        for (int i = 0; i < commands.size(); i++) { // avoids allocating an iterator
            Command command = commands.get(i);
            MoveTracker.Move move = moves.observe(command);
            if (move != null) {
                touching.slots(move.partitionId(), move.slots());
            } else if (command.mayChangeAnyRead()) {
                return revokeAllFrom(at, now);
            } else if (!(command instanceof Command.Part)) {
                command.touches(touching);
            }
        }
        while (!expiring.isEmpty() && expiring.first().expiresAtMillis <= newestMillis) {
            touching.drop(expiring.first());
        }
        return touching.affected.isEmpty() ? List.of() : touching.drain(now);
    }

    /** Optional, before a release is appended: narrows its invalidations from the candidates of the move to the frozen slots. */
    public synchronized void releasing(long partitionId, Partition.Outgoing move) {
        moves.frozen(partitionId, move);
    }

    /** Handles log truncation: invalidations that held back a later index now hold back the rewritten one. */
    private void reached(long at) {
        if (at <= newestIndex && !heldBack.isEmpty() && heldBack.lastKey() > at) {
            for (Lease lease : leases.values()) {
                for (PendingInvalidation pending : lease.unacknowledged.values()) {
                    if (pending.index > at && pending.index != Long.MAX_VALUE) {
                        hold(at); // first, because confirmed() reads holdsBack without the lock
                        release(pending.index);
                        pending.index = at;
                    }
                }
            }
        }
        newestIndex = at;
    }

    /** Unregisters the keys that a log entry writes, and collects the invalidations to send. */
    private final class InvalidationCollector implements Command.Touched {
        final Set<Lease> affected = new LinkedHashSet<>();
        long index;

        @Override
        public void key(long cacheId, Bytes key) {
            writeSketch.write(cacheId, key, index);
            KeyHolderIndex.HeldKey<Lease> held = holders.find(cacheId, key);
            if (held != null) {
                dropAll(held);
            }
        }

        /** Names the keys, unless they are too many for a message. */
        void slots(long partitionId, SlotSet slots) {
            List<KeyHolderIndex.HeldKey<Lease>> moving = holders.ofCache(partitionId).stream()
                    .filter(held -> slots.containsKey(held.slot.key()))
                    .toList();
            if (moving.stream()
                            .mapToLong(held -> 2L * Long.BYTES + held.slot.key().length())
                            .sum()
                    > MAX_QUEUED_BYTES) {
                cache(partitionId);
            } else {
                writeSketch.writeAll(index); // affects only the reads in flight
                moving.forEach(this::dropAll);
            }
        }

        private void dropAll(KeyHolderIndex.HeldKey<Lease> held) {
            for (Lease lease : List.copyOf(held.holders)) {
                Registration note = lease.copies.get(held);
                if (note != null) {
                    drop(note);
                }
            }
        }

        void drop(Registration note) {
            forget(note);
            collect(note.lease, note.held.slot);
            affected.add(note.lease);
        }

        @Override
        public void cache(long cacheId) {
            writeSketch.writeAll(index);
            for (KeyHolderIndex.HeldKey<Lease> held : List.copyOf(holders.ofCache(cacheId))) {
                for (Lease lease : List.copyOf(held.holders)) {
                    Registration note = lease.copies.get(held);
                    if (note != null) {
                        forget(note);
                    }
                    lease.caches.add(cacheId);
                    affected.add(lease);
                }
            }
        }

        List<Invalidation> drain(long now) {
            List<Invalidation> drops = new ArrayList<>(affected.size());
            for (Lease lease : affected) {
                if (!lease.hasLapsed) {
                    drops.add(takeCollected(lease, index, now));
                } else if (lease.queuedBytes > MAX_QUEUED_BYTES) {
                    forget(lease);
                }
            }
            affected.clear();
            return drops;
        }
    }

    /**
     * Call before a snapshot up to this index replaces this member's log.
     *
     * @return the invalidations to send
     */
    public synchronized List<Invalidation> replacing(long lastIndex, long now) {
        writeSketch.writeAll(lastIndex);
        return revokeAll(now);
    }

    /**
     * Revokes all sub-leases. The whole log is held back until the clients have acknowledged or their leases have
     * expired.
     *
     * @return the invalidations to send
     */
    public synchronized List<Invalidation> revokeAll(long now) {
        expireLeases(now);
        return revokeAllFrom(0, now);
    }

    private List<Invalidation> revokeAllFrom(long at, long now) {
        touching.affected.clear();
        List.copyOf(lapsed.values()).forEach(this::forget);
        writeSketch.writeAll(at);
        List<Invalidation> drops = new ArrayList<>();
        for (Lease lease : leases.values()) {
            lease.keys.clear();
            lease.caches.clear();
            if (!lease.calledBack) {
                lease.calledBack = true;
                List.copyOf(lease.copies.values()).forEach(this::forget);
                Invalidation drop =
                        new Invalidation(lease.client, lease.number, ++lastNumber, List.of(), List.of(), true);
                drops.add(addPending(lease, new PendingInvalidation(drop, now, at, List.of())));
            }
        }
        return drops;
    }

    private Invalidation addPending(Lease lease, PendingInvalidation pending) {
        invalidationsSent++;
        lease.unacknowledged.put(pending.drop.number(), pending);
        hold(pending.index);
        return pending.drop;
    }

    private void hold(long at) {
        if (at != Long.MAX_VALUE) {
            heldBack.merge(at, 1, Integer::sum);
            holdsBack = true;
        }
    }

    private void release(long at) {
        if (at != Long.MAX_VALUE) {
            heldBack.computeIfPresent(at, (same, drops) -> drops == 1 ? null : drops - 1);
            holdsBack = quiet || !heldBack.isEmpty();
        }
    }

    /**
     * Handles a client's acknowledgement of an invalidation.
     *
     * @param lease the lease of the {@link Invalidation}
     * @param number the number of the {@link Invalidation}
     * @param served whether any invalidated entry had served a read
     */
    public synchronized void acknowledge(long lease, long number, boolean served) {
        Lease of = leases.get(lease);
        PendingInvalidation pending = of == null ? null : of.unacknowledged.remove(number);
        if (of == null || pending == null) {
            return;
        }
        release(pending.index);
        if (pending.drop.everything()) {
            forget(of);
        } else if (pending.drop.equals(of.missed)) {
            of.missed = null;
        } else if (pending.surplus.isEmpty()) {
            pending.drop.keys().forEach(key -> writeSketch.recordInvalidation(key, served));
        } else {
            pending.surplus.forEach(this::forget); // keeps the keys that were read again since
        }
    }

    // The log

    /**
     * Returns the highest index that this member may acknowledge: no client still serves a value that the entries up to
     * it have changed. {@link Long#MAX_VALUE} for the whole log, -1 for none of it.
     */
    public long confirmed(long now) {
        return holdsBack ? lowestHeldBack(now) - 1 : Long.MAX_VALUE;
    }

    private synchronized long lowestHeldBack(long now) {
        expireLeases(now);
        if (quiet && now - quietUntil > 0) {
            quiet = false;
            holdsBack = !heldBack.isEmpty();
        }
        return quiet ? 0 : heldBack.isEmpty() ? Long.MIN_VALUE : heldBack.firstKey();
    }

    /**
     * Returns the nanoseconds after which {@link #confirmed} may advance even without an acknowledgement; 0 if nothing
     * is held back.
     */
    public synchronized long nanosUntilNextExpiry(long now) {
        expireLeases(now);
        if (!holdsBack) {
            return 0;
        }
        return Math.max(1, (quiet ? quietUntil : nextEnd) - now + 1);
    }

    /** Returns whether no client has a lease, and none from before a restart may still be valid. */
    public synchronized boolean allLeasesEnded(long now) {
        return confirmed(now) == Long.MAX_VALUE && leases.isEmpty();
    }
}
