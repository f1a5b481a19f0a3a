package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.near.RecentReads;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of the read lease protocol. See {@code docs/adr/0009-read-leases.md} for the correctness argument.
 * All times are nanoseconds, and only differences are meaningful. A {@code leaseTime} ends this member's own lease, and
 * comes from the {@code LeaseClock}. A {@code now} ends the wait for a lease, and comes from the monotonic clock.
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
    private final LeaseHolders holders = new LeaseHolders();
    private long lastNonce;

    /** The latest time at which a lease that was requested here ends; null if none was requested. */
    private @Nullable Long requestedUntil;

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

    /** @param run a random number, so that the messages of this member's earlier runs are not mistaken for its own */
    public ReadLeases(String self, int run) {
        this.self = self;
        this.lastNonce = LeaseHolders.firstNonce(run);
    }

    // The holder

    /** Returns the command that requests a lease of this duration from this time. */
    public synchronized ControlCommand.RenewLease request(long millis, long leaseTime) {
        watching = true;
        if (asked.size() >= MAX_ASKED) {
            asked.clear(); // none of them was ever applied
        }
        asked.put(++lastNonce, leaseTime);
        requestedUntil = leaseTime + longest(millis);
        return new ControlCommand.RenewLease(self, lastNonce, millis);
    }

    /**
     * As {@link #revoke}, and returns the command that ends the wait for the leases requested so far. Returns null if they have expired.
     * Send it only when no client relies on them.
     */
    public synchronized ControlCommand.@Nullable RenewLease release(long leaseTime) {
        revoke();
        return requestedUntil == null || leaseTime - requestedUntil > 0
                ? null
                : ControlCommand.RenewLease.release(self, lastNonce);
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
    public boolean isHeld(long leaseTime) {
        Grant grant = held;
        return grant != null && leaseTime - grant.end < 0;
    }

    /**
     * Returns the remaining nanoseconds of this member's lease, 0 if it has none. This is recorded as a read, since
     * clients depend on the lease.
     */
    public long remainingNanos(long leaseTime) {
        Grant grant = held;
        return isHeldForRead(leaseTime) && grant != null ? Math.max(0, grant.end - leaseTime) : 0;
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
            if (command instanceof ControlCommand.RenewLease lease) {
                String released = lease.releasedHolder();
                if (released != null) {
                    holders.release(released, lease.nonce());
                } else if (lease.millis() > 0) {
                    granted(lease, index, now);
                }
            }
        }
        applied = index;
        pending.forget(index);
        settle();
    }

    private void granted(ControlCommand.RenewLease lease, long index, long now) {
        holders.grant(lease.holder(), lease.nonce(), now + longest(lease.millis()), now);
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
        leases.forEach((holder, millis) -> holders.restore(holder, now + longest(millis), now));
        applied = index;
        settle();
    }

    /**
     * Returns the remaining milliseconds of the leases that the entries applied here have granted, by holder. All other
     * leases have expired on every clock, so a snapshot can omit them.
     */
    public synchronized Map<String, Long> holders(long now) {
        Map<String, Long> remaining = holders.remaining(now);
        remaining.replaceAll((holder, nanos) -> nanos / NANOS_PER_MILLI + 1);
        return remaining;
    }

    // The leader

    /** Returns whether the given member may hold a lease, so that writes must wait for it. */
    public synchronized boolean mayHold(String holder, long now) {
        return holders.mayHold(holder, now);
    }

    /**
     * Computes the stable index on the leader.
     *
     * @param upTo the index applied here while this member was the leader in the term to which {@code matching} refers
     * @param matching returns a member's match index, or {@link Long#MIN_VALUE} if unknown
     * @return the stable index
     */
    public synchronized long stabilize(long upTo, long now, ToLongFunction<String> matching) {
        long reached = Math.min(upTo, holders.lowest(self, now, matching));
        if (reached > stable) {
            stable = reached;
            settle();
        }
        return stable;
    }

    /** Returns the nanoseconds until the next lease of another member expires; 0 if there is none. */
    public synchronized long nanosUntilNextExpiry(long now) {
        Map<String, Long> remaining = holders.remaining(now);
        remaining.remove(self);
        return remaining.isEmpty() ? 0 : Collections.min(remaining.values()) + 1;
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
    public boolean mayRead(long cacheId, Bytes key, long leaseTime) {
        return isHeldForRead(leaseTime) && (pending.highest() <= applied || pending.of(cacheId, key) <= applied);
    }

    /** Like {@link #mayRead} for several keys. */
    public boolean mayReadAll(long cacheId, List<Bytes> keys, long leaseTime) {
        return isHeldForRead(leaseTime) && keys.stream().allMatch(key -> mayRead(cacheId, key, leaseTime));
    }

    private boolean isHeldForRead(long leaseTime) {
        if (!reads) {
            reads = true;
        }
        return isHeld(leaseTime);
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
