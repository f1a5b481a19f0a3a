package io.concordcache.raft.lease;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * The read leases that the applied log entries have granted, and that writes may have to wait for. Times are nanoseconds of this member's
 * monotonic clock. Not thread-safe.
 *
 * <p>The messages of a process can arrive after it has restarted. So the grants of each run of a member are kept apart, and no message of
 * one run ends or shortens the lease of another. The upper half of a request's nonce identifies the run, and the lower half counts its
 * requests.
 */
final class LeaseHolders {
    /** The run of a lease from a snapshot, which has no nonces. No release names it. */
    private static final long UNKNOWN_RUN = -1;

    /** The grants to one run of a member, up to the request with this count. */
    private record Grants(String holder, long run, long count, long end) {
        boolean hasEnded(long now) {
            return now - end > 0;
        }
    }

    private final List<Grants> all = new ArrayList<>();

    /** Returns the nonce that precedes the first request of this run. */
    static long firstNonce(int run) {
        return (long) run << Integer.SIZE;
    }

    private static long runOf(long nonce) {
        return nonce >>> Integer.SIZE;
    }

    private static long countOf(long nonce) {
        return Integer.toUnsignedLong((int) nonce);
    }

    void grant(String holder, long nonce, long end, long now) {
        add(new Grants(holder, runOf(nonce), countOf(nonce), end), now);
    }

    /** Adds a lease from a snapshot. */
    void restore(String holder, long end, long now) {
        add(new Grants(holder, UNKNOWN_RUN, 0, end), now);
    }

    private void add(Grants added, long now) {
        all.removeIf(grants -> grants.hasEnded(now));
        for (int i = 0; i < all.size(); i++) {
            Grants known = all.get(i);
            if (known.run == added.run && known.holder.equals(added.holder)) {
                long end = added.end - known.end > 0 ? added.end : known.end;
                all.set(i, new Grants(known.holder, known.run, Math.max(known.count, added.count), end));
                return;
            }
        }
        all.add(added);
    }

    /** Ends the grant with this nonce and the earlier ones of its run, unless that run has a later grant. */
    void release(String holder, long nonce) {
        all.removeIf(
                grants -> grants.holder.equals(holder) && grants.run == runOf(nonce) && grants.count <= countOf(nonce));
    }

    boolean mayHold(String holder, long now) {
        for (Grants grants : all) {
            if (grants.holder.equals(holder) && !grants.hasEnded(now)) {
                return true;
            }
        }
        return false;
    }

    /** Returns the remaining nanoseconds of each member that may hold a lease. */
    Map<String, Long> remaining(long now) {
        Map<String, Long> remaining = new TreeMap<>();
        for (Grants grants : all) {
            if (!grants.hasEnded(now)) {
                remaining.merge(grants.holder, grants.end - now, Math::max);
            }
        }
        return remaining;
    }

    /** Returns the lowest value among the possible holders other than this one, or {@link Long#MAX_VALUE} if there is none. */
    long lowest(String except, long now, ToLongFunction<String> value) {
        long lowest = Long.MAX_VALUE;
        for (Grants grants : all) {
            if (!grants.holder.equals(except) && !grants.hasEnded(now)) {
                lowest = Math.min(lowest, value.applyAsLong(grants.holder));
            }
        }
        return lowest;
    }
}
