package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Slot;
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
 * The leases that one member grants to clients under its own: each client may answer reads from its copies of entries until
 * its lease ends or it is told to drop them. All times are nanoseconds of one monotonic clock of this member, of which only
 * differences count; {@code docs/adr/0023-sub-leases.md} says why it holds. {@link LeasedCopies} is the part of the client.
 *
 * <p>What the member has to do:
 *
 * <ul>
 *   <li>A client asks for a lease, or for more time: {@link #renew}.
 *   <li>It reads a key, and wants to keep what is found: {@link #keep}, after the linearizable read.
 *   <li>Entries come into the log, also those that this member writes to it as the leader: {@link #appending} before they are
 *       in the log. The {@link Invalidation}s go to the clients, whose answers go to {@link #dropped}.
 *   <li>It tells a leader no more of its log than {@link #confirmed}, and as the leader calls nothing beyond that stable:
 *       {@link ReadLeases#stabilize} gets the lower of both. That goes for whatever tells the leader of the log: a
 *       heartbeat too, and that a snapshot has been taken over.
 *   <li>A snapshot is about to take the place of its log: {@link #replacing}.
 *   <li>It wants to give its own lease back, or its clock may have stood still: {@link #callBack}, after it has revoked its
 *       own. It gives that back only if {@link #areOver}.
 * </ul>
 *
 * <p>A member that follows another leader need do nothing: that one waits for it, too. One of these objects stays for as long
 * as the process, whatever happens to the server in it.
 *
 * <p>A member alone, without any cluster, has no lease of its own and no leader: its clients may always count on it. What is
 * {@link #confirmed} is stable there once it is applied. Its reads have to find what is stable, as in a cluster
 * ({@link ReadLeases#isSettled}), or one client would be shown what another does not know yet.
 *
 * <p>Thread-safe; nothing here waits.
 */
public final class SubLeases {
    /** The number of no lease. */
    public static final long NONE = 0;

    /** A lease this much shorter by one clock has ended by any other. */
    private static final double SHORTER = (1 - ReadLeases.RATE_BOUND) / (1 + ReadLeases.RATE_BOUND);

    /** So often in the time of a lease a client asks for more. */
    private static final int RENEWALS = 3;

    /** In leases: for how long a client has to ask in time, after others waited for one of its leases to end. */
    private static final int PROBATION = 10;

    /** Above this share of the budget clients drop their oldest copies, so that there is room for new ones. */
    private static final double TRIM_ABOVE = 0.8;

    /**
     * What a client gets.
     *
     * @param lease its number, which is another if all copies under the one before are void; {@link #NONE} for no lease
     * @param nanos how long it lasts, from when the client noted the time before it asked; 0 for no more time than it has.
     *     Without a lease, when to ask again
     * @param surplus what the client is to drop because it was given more than this member remembers; null for nothing
     */
    public record Granted(long lease, long nanos, @Nullable Invalidation surplus) {}

    /** That a client may hold a copy of a key. */
    private static final class Note {
        final Lease lease;
        final CopyIndex.Held<Lease> held;
        final long number;
        final long expiresAtMillis;

        Note(Lease lease, CopyIndex.Held<Lease> held, long number, long expiresAtMillis) {
            this.lease = lease;
            this.held = held;
            this.number = number;
            this.expiresAtMillis = expiresAtMillis;
        }
    }

    /** A drop that is not confirmed. */
    private static final class Told {
        final Invalidation drop;
        final long since;
        /** Held back with all behind it; {@link Long#MAX_VALUE} if nothing is. */
        long index;
        /** What the client may hold until it confirms this. */
        final List<Note> surplus;

        Told(Invalidation drop, long since, long index, List<Note> surplus) {
            this.drop = drop;
            this.since = since;
            this.index = index;
            this.surplus = surplus;
        }
    }

    private static final class Lease {
        final long number;
        final String client;
        /** In the order in which they were given out last. */
        final Map<CopyIndex.Held<Lease>, Note> copies = new LinkedHashMap<>();
        /** By number, the oldest first. */
        final Map<Long, Told> told = new LinkedHashMap<>();

        long end;
        boolean calledBack;

        // What the entry that is looked at takes from it
        final List<Slot> keys = new ArrayList<>();
        final Set<Long> caches = new LinkedHashSet<>();

        Lease(long number, String client, long end) {
            this.number = number;
            this.client = client;
            this.end = end;
        }
    }

    /** A client for which others waited. */
    private static final class Late {
        long since;
        long heard;

        Late(long now) {
            since = now;
            heard = now;
        }
    }

    private final LongUnaryOperator own;
    private final long longest;
    private final int mostCopies;
    private final IndexBudget budget;
    private final Map<Long, Lease> leases = new HashMap<>();
    private final CopyIndex<Lease> holders = new CopyIndex<>();
    private final TreeSet<Note> expiring = new TreeSet<>(
            Comparator.<Note>comparingLong(note -> note.expiresAtMillis).thenComparingLong(note -> note.number));
    private final KeyWriteSketch traces = new KeyWriteSketch();
    private final Map<String, Late> late = new HashMap<>();
    private final Touching touching = new Touching();

    /** The indexes that are held back, with how many drops do so. */
    private final TreeMap<Long, Integer> heldBack = new TreeMap<>();

    private volatile boolean holdsBack;
    /** Clients may count on leases of an earlier life until then. */
    private long quietUntil;

    private boolean quiet;
    /** No lease ends before this. */
    private long nextEnd;

    private long indexBytes;
    private long notes;
    private long dropsTold;
    private long lastNumber;
    private long newestIndex;
    private long newestMillis = Long.MIN_VALUE;

    /**
     * The leases of a member that starts.
     *
     * @param own for how many nanoseconds this member may count on its own lease at a time: {@link ReadLeases#left}; if it is
     *     alone, {@link Long#MAX_VALUE}. Asked under the lock of this object; must not wait
     * @param first a random number, so that leases of another member or life are not taken for one of these
     * @param longestNanos how long a lease lasts at most
     * @param mostCopies of how many keys that a client holds this member remembers; twice as many for a moment
     * @param lastIndex up to where its log goes, which is not looked at any more
     */
    public SubLeases(LongUnaryOperator own, long first, long longestNanos, int mostCopies, long lastIndex) {
        this(own, first, longestNanos, mostCopies, lastIndex, IndexBudget.UNLIMITED);
    }

    /** The same, with a limit on the bytes that the copies of all clients cost this member. */
    public SubLeases(
            LongUnaryOperator own, long first, long longestNanos, int mostCopies, long lastIndex, IndexBudget budget) {
        this.budget = budget;
        this.own = own;
        this.lastNumber = first;
        this.longest = longestNanos;
        this.mostCopies = mostCopies;
        this.newestIndex = lastIndex;
        traces.writeAll(lastIndex);
    }

    /**
     * An earlier life of this member may have granted leases, of which nobody knows any more: nothing of the log is confirmed
     * until they have ended. To be called before this member tells anybody of its log. It may know by a mark on disk, which is
     * written before the first lease is granted, and removed at the end if {@link #areOver}.
     *
     * @param nanos how long those leases lasted at most
     */
    public synchronized void forgot(long nanos, long now) {
        quiet = true;
        quietUntil = now + nanos;
        holdsBack = true;
    }

    // Leases

    /**
     * A client asks for a lease, or for more time. To be answered at once, or not at all.
     *
     * @param client name of its process, by which it is known again if others had to wait for it
     * @param number of the lease that it has; {@link #NONE} for none
     * @param now taken after the question came
     */
    public synchronized Granted renew(String client, long number, long now) {
        endWhatIsOver(now);
        // Under the lock: who revokes the own lease, and then calls those of clients back, finds all that counted on
        // it.
        long length = Math.min(longest, own.applyAsLong(now));
        Lease lease = leases.get(number);
        if (lease == null || lease.calledBack) {
            if (length <= 0 || isOnProbation(client, now)) {
                return new Granted(NONE, longest / RENEWALS, null);
            }
            lease = open(client, now + length);
        } else if (length <= 0 || isLate(lease, now)) {
            return new Granted(number, 0, null);
        } else if (now + length - lease.end > 0) {
            lease.end = now + length;
        }
        return new Granted(lease.number, (long) (length * SHORTER), surplus(lease, now));
    }

    private Lease open(String client, long end) {
        do {
            lastNumber++;
        } while (lastNumber == NONE);
        if (leases.isEmpty() || nextEnd - end > 0) {
            nextEnd = end;
        }
        Lease lease = new Lease(lastNumber, client, end);
        leases.put(lease.number, lease);
        return lease;
    }

    /** Whether the client owes an answer for so long that more time would only keep others waiting. */
    private boolean isLate(Lease lease, long now) {
        return !lease.told.isEmpty() && now - lease.told.values().iterator().next().since > longest / RENEWALS;
    }

    private boolean isOnProbation(String client, long now) {
        late.values().removeIf(each -> now - each.heard > PROBATION * PROBATION * longest);
        Late known = late.get(client);
        if (known == null) {
            return false;
        }
        if (now - known.heard > longest) {
            known.since = now;
        }
        known.heard = now;
        boolean over = now - known.since > PROBATION * longest;
        if (over) {
            late.remove(client);
        }
        return !over;
    }

    private @Nullable Invalidation surplus(Lease lease, long now) {
        long many = Math.max(lease.copies.size() - mostCopies, overBudget(lease));
        if (many <= 0 || lease.told.values().stream().anyMatch(told -> !told.surplus.isEmpty())) {
            return null;
        }
        List<Note> oldest = lease.copies.values().stream().limit(many).toList();
        List<Slot> keys = oldest.stream().map(note -> note.held.slot).toList();
        Invalidation drop = new Invalidation(lease.client, lease.number, ++lastNumber, keys, List.of(), false);
        return tell(lease, new Told(drop, now, Long.MAX_VALUE, oldest));
    }

    /** How many copies of this lease have to go for the budget; it keeps an equal share in any case. */
    private long overBudget(Lease lease) {
        double wanted = budget.limit().getAsLong() * TRIM_ABOVE;
        if (indexBytes <= wanted) {
            return 0;
        }
        long affordable = (long) (notes * wanted / indexBytes);
        return Math.min(notes - affordable, lease.copies.size() - affordable / leases.size());
    }

    /**
     * What clients hold now.
     *
     * @param leases how many clients have one
     * @param copies how many keys they may hold together
     * @param drops how often one was told to drop something, since the start
     * @param waiting how many of these are not answered
     */
    public record Counts(long leases, long copies, long drops, long waiting) {}

    public synchronized Counts counts() {
        long copies = 0;
        long waiting = 0;
        for (Lease lease : leases.values()) {
            copies += lease.copies.size();
            waiting += lease.told.size();
        }
        return new Counts(leases.size(), copies, dropsTold, waiting);
    }

    /** A client has ended this lease, and serves no copy under it any more. */
    public synchronized void ended(long number) {
        Lease lease = leases.get(number);
        if (lease != null) {
            forget(lease);
        }
    }

    private void forget(Lease lease) {
        leases.remove(lease.number);
        List.copyOf(lease.copies.values()).forEach(this::forget);
        lease.told.values().forEach(told -> release(told.index));
        lease.told.clear();
    }

    private void endWhatIsOver(long now) {
        if (leases.isEmpty() || now - nextEnd <= 0) {
            return;
        }
        long next = now + longest;
        for (Lease lease : List.copyOf(leases.values())) {
            if (now - lease.end > 0) {
                if (lease.told.values().stream().anyMatch(told -> told.index != Long.MAX_VALUE)) {
                    late.put(lease.client, new Late(now));
                }
                forget(lease);
            } else if (next - lease.end > 0) {
                next = lease.end;
            }
        }
        nextEnd = next;
    }

    // Copies

    /**
     * A client wants to keep a copy of what was read for it. If it may, it is noted as a holder of the key, and the answer has
     * to tell it so.
     *
     * @param number of the lease of the client; {@link #NONE} for none
     * @param applied up to where the log was applied here before the key was read
     * @param expiresAtMillis of the entry; {@link Expiry#NEVER} if there is none
     */
    public synchronized boolean keep(long number, Slot key, long applied, long expiresAtMillis, long now) {
        Lease lease = leases.get(number);
        if (lease == null
                || lease.calledBack
                || now - lease.end > 0
                || lease.copies.size() >= 2 * mostCopies
                || indexBytes >= budget.limit().getAsLong()
                || traces.writtenAt(key) > applied // it may be old already
                || expiresAtMillis <= newestMillis
                || !traces.isWorthACopy(key)) {
            return false;
        }
        CopyIndex.Held<Lease> held = holders.hold(key);
        Note before = lease.copies.get(held);
        if (before != null) {
            forget(before); // the new one goes to the end
            held = holders.hold(key);
        }
        Note note = new Note(lease, held, ++lastNumber, expiresAtMillis);
        count(note, 1);
        held.holders.add(lease);
        lease.copies.put(held, note);
        if (expiresAtMillis != Expiry.NEVER) {
            expiring.add(note);
        }
        return true;
    }

    /** Counts a note in or out, while its lease is not among the holders of the key. */
    private void count(Note note, int sign) {
        long bytes = budget.noteBytes()
                + (note.expiresAtMillis == Expiry.NEVER ? 0 : budget.expiryBytes())
                + (note.held.holders.isEmpty()
                        ? budget.keyBytes(note.held.slot.key().length())
                        : 0);
        notes += sign;
        indexBytes += sign * bytes;
        budget.count().accept(sign * bytes);
    }

    private void forget(Note note) {
        if (note.lease.copies.remove(note.held, note)) {
            holders.release(note.held, note.lease);
            count(note, -1);
            if (note.expiresAtMillis != Expiry.NEVER) {
                expiring.remove(note);
            }
        }
    }

    // Drops

    /**
     * An entry is about to be taken into the log of this member.
     *
     * @param leaderMillis time of the entry
     * @return what clients must be told
     */
    public synchronized List<Invalidation> appending(long at, long leaderMillis, List<Command> commands, long now) {
        endWhatIsOver(now);
        reached(at);
        newestMillis = Math.max(newestMillis, leaderMillis);
        if (leases.isEmpty()) {
            traces.writeAll(at);
            return List.of();
        }
        touching.index = at;
        for (int i = 0; i < commands.size(); i++) { // without an iterator
            Command command = commands.get(i);
            if (!(command instanceof Command.Part part)) {
                command.touches(touching);
            } else if (part.isAtomicOverKeys()) { // the last: the whole command is applied, and nobody knows its keys
                return callBackFrom(at, now);
            }
        }
        while (!expiring.isEmpty() && expiring.first().expiresAtMillis <= newestMillis) {
            touching.drop(expiring.first());
        }
        return touching.told.isEmpty() ? List.of() : touching.tell(now);
    }

    /** The log may have been cut off before this, and what was held back at an index that is written anew stays so. */
    private void reached(long at) {
        if (at <= newestIndex && !heldBack.isEmpty() && heldBack.lastKey() > at) {
            for (Lease lease : leases.values()) {
                for (Told told : lease.told.values()) {
                    if (told.index > at && told.index != Long.MAX_VALUE) {
                        release(told.index);
                        told.index = at;
                        hold(at);
                    }
                }
            }
        }
        newestIndex = at;
    }

    /** Drops the copies of what an entry touches, and notes who must be told. */
    private final class Touching implements Command.Touched {
        final Set<Lease> told = new LinkedHashSet<>();
        long index;

        @Override
        public void key(long cacheId, Bytes key) {
            traces.write(cacheId, key, index);
            CopyIndex.Held<Lease> held = holders.find(cacheId, key);
            if (held != null) {
                for (Lease lease : List.copyOf(held.holders)) {
                    Note note = lease.copies.get(held);
                    if (note != null) {
                        drop(note);
                    }
                }
            }
        }

        void drop(Note note) {
            forget(note);
            note.lease.keys.add(note.held.slot);
            told.add(note.lease);
        }

        @Override
        public void cache(long cacheId) {
            traces.writeAll(index);
            for (CopyIndex.Held<Lease> held : List.copyOf(holders.ofCache(cacheId))) {
                for (Lease lease : List.copyOf(held.holders)) {
                    Note note = lease.copies.get(held);
                    if (note != null) {
                        forget(note);
                    }
                    lease.caches.add(cacheId);
                    told.add(lease);
                }
            }
        }

        List<Invalidation> tell(long now) {
            List<Invalidation> drops = new ArrayList<>(told.size());
            for (Lease lease : told) {
                Invalidation drop = new Invalidation(
                        lease.client,
                        lease.number,
                        ++lastNumber,
                        List.copyOf(lease.keys),
                        List.copyOf(lease.caches),
                        false);
                lease.keys.clear();
                lease.caches.clear();
                drops.add(SubLeases.this.tell(lease, new Told(drop, now, index, List.of())));
            }
            told.clear();
            return drops;
        }
    }

    /**
     * A snapshot that goes up to this index is about to take the place of the log of this member.
     *
     * @return what clients must be told
     */
    public synchronized List<Invalidation> replacing(long lastIndex, long now) {
        traces.writeAll(lastIndex);
        return callBack(now);
    }

    /**
     * Calls all leases back. Until the clients have answered, or their leases have ended, nothing of the log is confirmed.
     *
     * @return what clients must be told
     */
    public synchronized List<Invalidation> callBack(long now) {
        endWhatIsOver(now);
        return callBackFrom(0, now);
    }

    private List<Invalidation> callBackFrom(long at, long now) {
        touching.told.clear();
        traces.writeAll(at);
        List<Invalidation> drops = new ArrayList<>();
        for (Lease lease : leases.values()) {
            lease.keys.clear();
            lease.caches.clear();
            if (!lease.calledBack) {
                lease.calledBack = true;
                List.copyOf(lease.copies.values()).forEach(this::forget);
                Invalidation drop =
                        new Invalidation(lease.client, lease.number, ++lastNumber, List.of(), List.of(), true);
                drops.add(tell(lease, new Told(drop, now, at, List.of())));
            }
        }
        return drops;
    }

    private Invalidation tell(Lease lease, Told told) {
        dropsTold++;
        lease.told.put(told.drop.number(), told);
        hold(told.index);
        return told.drop;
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
     * A client has dropped what it was told to.
     *
     * @param lease of the {@link Invalidation}
     * @param number of the {@link Invalidation}
     * @param served whether the client has answered any read from what it dropped
     */
    public synchronized void dropped(long lease, long number, boolean served) {
        Lease of = leases.get(lease);
        Told told = of == null ? null : of.told.remove(number);
        if (of == null || told == null) {
            return;
        }
        release(told.index);
        if (told.drop.everything()) {
            forget(of);
        } else if (told.surplus.isEmpty()) {
            told.drop.keys().forEach(key -> traces.dropped(key, served));
        } else {
            told.surplus.forEach(this::forget); // but for what was read again since
        }
    }

    // The log

    /**
     * Up to which index this member may say that it has the log: no client serves what the entries up to there have changed.
     * {@link Long#MAX_VALUE} for all of it, -1 for nothing.
     */
    public long confirmed(long now) {
        return holdsBack ? lowestHeldBack(now) - 1 : Long.MAX_VALUE;
    }

    private synchronized long lowestHeldBack(long now) {
        endWhatIsOver(now);
        if (quiet && now - quietUntil > 0) {
            quiet = false;
            holdsBack = !heldBack.isEmpty();
        }
        return quiet ? 0 : heldBack.isEmpty() ? Long.MIN_VALUE : heldBack.firstKey();
    }

    /** In how many nanoseconds to look at {@link #confirmed} again, though no client answers; 0 if nothing is held back. */
    public synchronized long untilNextEnd(long now) {
        endWhatIsOver(now);
        if (!holdsBack) {
            return 0;
        }
        return Math.max(1, (quiet ? quietUntil : nextEnd) - now + 1);
    }

    /** Whether no client has a lease, and no lease of an earlier life is waited for. */
    public synchronized boolean areOver(long now) {
        return confirmed(now) == Long.MAX_VALUE && leases.isEmpty();
    }
}
