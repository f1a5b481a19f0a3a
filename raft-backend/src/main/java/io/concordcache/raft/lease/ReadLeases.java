package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.near.RecentReads;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of the read lease protocol. All times are nanoseconds of the member's monotonic clock; only
 * differences are meaningful. See {@code docs/adr/0009-read-leases.md} for the correctness argument.
 *
 * <p>A log entry is <i>stable</i> when it is committed and every member that may hold a lease has it in its log. The
 * leader computes the stable index, acknowledges no write beyond it, and sends followers no commit index beyond it, so
 * everything that a follower applies is stable. A lease holder serves a read if no unapplied entry in its log writes
 * the key, and the value that it read is stable.
 *
 * <p>Thread-safe; reads take no lock.
 */
public final class ReadLeases {
    /** The maximum clock drift, as a fraction. */
    static final double RATE_BOUND = 0.01;

    private static final long LONGEST_MILLIS = 3_600_000;
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final int MAX_ASKED = 64;

    /** A lease granted by the log entry at this index. It takes effect once that entry is stable. */
    private record Grant(long index, long end) {}

    private final String self;
    /** In this member's log, but not applied here. */
    private final PendingWriteIndex pending = new PendingWriteIndex();
    /** Applied here, but not stable. */
    private final PendingWriteIndex unstable = new PendingWriteIndex();

    private final Map<Long, Long> asked = new HashMap<>();
    private final Map<String, Long> holders = new HashMap<>();
    private @Nullable Grant next;
    private volatile @Nullable Grant held;
    private volatile long applied = PendingWriteIndex.NONE;
    private volatile long stable = PendingWriteIndex.NONE;
    /** Entries appended before the first lease request need no tracking, because the grant follows them in the log. */
    private volatile boolean watching;
    /** Whether there was a read since the last {@link #takeReads}. Readers write it only if it is not yet set. */
    private volatile boolean reads;

    private final RecentReads recentReads = new RecentReads();
    private long followed;

    public ReadLeases(String self) {
        this.self = self;
    }

    // The holder

    /** Records a lease request. Call it before sending the command, with a nonce that was never used before. */
    public synchronized void asked(long nonce, long now) {
        watching = true;
        if (asked.size() >= MAX_ASKED) {
            asked.clear(); // none of them was ever applied
        }
        asked.put(nonce, now);
    }

    /** Gives up the lease and all pending requests. No read that starts afterwards relies on them. */
    public synchronized void revoke() {
        held = null;
        next = null;
        asked.clear();
        watching = false;
    }

    /**
     * Returns whether a read has checked the lease, held or not, since the last call. Without reads, a lease only
     * delays writes.
     */
    public boolean takeReads() {
        boolean came = reads;
        if (came) {
            reads = false;
        }
        return came;
    }

    /** Returns the reads that start the keep-alive. The caller records them, because not every use of the lease does. */
    public RecentReads recentReads() {
        return recentReads;
    }

    /** Returns whether this member holds a lease. */
    public boolean isHeld(long now) {
        Grant grant = held;
        return grant != null && now - grant.end < 0;
    }

    /**
     * Returns the remaining nanoseconds of this member's lease, 0 if it has none. This is recorded as a read, since
     * clients depend on the lease.
     */
    public long remainingNanos(long now) {
        Grant grant = held;
        return isHeldForRead(now) && grant != null ? Math.max(0, grant.end - now) : 0;
    }

    // The log

    /**
     * Call before accepting a message from the leader of this term. A new term revokes the lease, because a former
     * leader has not tracked the entries in its own log; the next grant follows all of them.
     */
    public synchronized void onLeaderTerm(long term) {
        if (term > followed) {
            followed = term;
            revoke();
        }
    }

    /** Tracks an entry that is about to be appended to this member's log. Call it before acknowledging the entry. */
    public void appending(long index, List<Command> commands) {
        if (watching) {
            pending.mark(index, commands);
        }
    }

    /** Like {@link #appending}, for an entry that is not kept on the heap. It is treated as writing every key. */
    public void appendingUnknown(long index) {
        if (watching) {
            pending.markEverything(index);
        }
    }

    /** Records the leader's commit index, which is stable. This member's log must contain that index. */
    public synchronized void advanceStable(long index) {
        if (index > stable) {
            stable = index;
            settle();
        }
    }

    /** Call before an entry is applied and becomes visible to readers. */
    public void applying(long index, List<Command> commands, boolean expires) {
        if (index > stable) {
            unstable.mark(index, commands);
            if (expires) {
                unstable.markExpiry(index);
            }
        }
    }

    /**
     * Call after an entry has been applied.
     *
     * @param commands the commands that took effect
     */
    public synchronized void applied(long index, List<Command> commands, long now) {
        for (Command command : commands) {
            if (command instanceof Command.RenewLease lease) {
                granted(lease, index, now);
            }
        }
        applied = index;
        pending.forget(index);
        settle();
    }

    private void granted(Command.RenewLease lease, long index, long now) {
        if (lease.millis() == 0) {
            holders.remove(lease.holder());
            return;
        }
        holders.put(lease.holder(), now + longest(lease.millis()));
        if (lease.holder().equals(self)) {
            Long since = asked.remove(lease.nonce());
            if (since != null) {
                next = new Grant(index, since + nanos(lease.millis()));
            }
        }
    }

    private static long nanos(long millis) {
        return Math.min(millis, LONGEST_MILLIS) * NANOS_PER_MILLI;
    }

    /** Returns the longest time for which the holder may rely on a lease, allowing for clock drift. */
    private static long longest(long millis) {
        return (long) (nanos(millis) * ((1 + RATE_BOUND) / (1 - RATE_BOUND))) + 1;
    }

    /**
     * Call when the state was restored from a snapshot up to this index, before readers can see it. None of it is known
     * to be stable.
     *
     * @param leases the possible lease holders, with durations in milliseconds, counted from now
     */
    public synchronized void restored(long index, Map<String, Long> leases, long now) {
        revoke();
        unstable.markEverything(index);
        leases.forEach((holder, millis) -> holders.put(holder, now + longest(millis)));
        applied = index;
        settle();
    }

    /**
     * Returns the members that may hold a lease granted by the entries applied here. All other leases have expired on
     * every clock, so a snapshot can omit them.
     */
    public synchronized Set<String> holders(long now) {
        holders.values().removeIf(end -> now - end > 0);
        return Set.copyOf(holders.keySet());
    }

    // The leader

    /** Returns whether the given member may hold a lease, so that writes must wait for it. */
    public synchronized boolean mayHold(String holder, long now) {
        Long end = holders.get(holder);
        return end != null && now - end <= 0;
    }

    /**
     * Computes the stable index on the leader.
     *
     * @param upTo the index applied here while this member was the leader in the term to which {@code matching} refers
     * @param matching returns a member's match index, or {@link Long#MIN_VALUE} if unknown
     * @return the stable index
     */
    public synchronized long stabilize(long upTo, long now, ToLongFunction<String> matching) {
        long reached = upTo;
        for (Map.Entry<String, Long> holder : holders.entrySet()) {
            if (!holder.getKey().equals(self) && now - holder.getValue() <= 0) {
                reached = Math.min(reached, matching.applyAsLong(holder.getKey()));
            }
        }
        if (reached > stable) {
            stable = reached;
            settle();
        }
        return stable;
    }

    /** Returns the nanoseconds until the next lease of another member expires; 0 if there is none. */
    public synchronized long nanosUntilNextExpiry(long now) {
        long first = 0;
        for (Map.Entry<String, Long> holder : holders.entrySet()) {
            long left = holder.getValue() - now;
            if (!holder.getKey().equals(self) && left >= 0 && (first == 0 || left + 1 < first)) {
                first = left + 1;
            }
        }
        return first;
    }

    private void settle() {
        Grant grant = next;
        if (grant != null && grant.index <= stable) {
            held = grant;
            next = null;
        }
        unstable.forget(stable);
    }

    public long stable() {
        return stable;
    }

    public long applied() {
        return applied;
    }

    // Reads

    /**
     * Returns whether the local replica reflects all earlier writes of this key, so that it may serve a read. Call it
     * before reading the replica.
     */
    public boolean mayRead(long cacheId, Bytes key, long now) {
        return isHeldForRead(now) && (pending.highest() <= applied || pending.of(cacheId, key) <= applied);
    }

    /** Like {@link #mayRead} for several keys. */
    public boolean mayReadAll(long cacheId, List<Bytes> keys, long now) {
        return isHeldForRead(now) && keys.stream().allMatch(key -> mayRead(cacheId, key, now));
    }

    private boolean isHeldForRead(long now) {
        if (!reads) {
            reads = true;
        }
        return isHeld(now);
    }

    /**
     * Returns whether the replica's value for this key is stable, so that no later read on another member can return an
     * older one. Call it after reading the replica.
     */
    public boolean isSettled(long cacheId, Bytes key, boolean absent) {
        return unstable.highest() <= stable
                || (unstable.of(cacheId, key) <= stable && (!absent || unstable.ofExpiry() <= stable));
    }

    /**
     * Like {@link #isSettled} for several keys.
     *
     * @param found the entry read for each key, null for a miss
     */
    public boolean areSettled(long cacheId, List<Bytes> keys, List<@Nullable Entry> found) {
        for (int i = 0; i < keys.size(); i++) {
            if (!isSettled(cacheId, keys.get(i), found.get(i) == null)) {
                return false;
            }
        }
        return true;
    }
}
