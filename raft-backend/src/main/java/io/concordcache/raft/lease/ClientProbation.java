package io.concordcache.raft.lease;

import java.util.HashMap;
import java.util.Map;

/**
 * Denies leases to clients for whose lease a write had to wait until it expired: for ten lease periods, and twice as long each time that it
 * happens again soon. Times are nanoseconds of one monotonic clock. Not thread-safe.
 */
final class ClientProbation {
    private static final int FIRST_PERIODS = 10;
    private static final int MAX_PERIODS = 320;

    /** For how many lease periods after its end a probation makes the next one longer. */
    private static final int REMEMBERED_PERIODS = 100;

    private record Term(long end, int periods) {}

    private final long leaseNanos;
    private final Map<String, Term> terms = new HashMap<>();

    ClientProbation(long leaseNanos) {
        this.leaseNanos = leaseNanos;
    }

    /** A single delay, as by one long GC pause, is only remembered. */
    void start(String client, long now) {
        terms.values().removeIf(term -> now - term.end > REMEMBERED_PERIODS * leaseNanos);
        Term last = terms.get(client);
        int periods = last == null ? 0 : Math.min(MAX_PERIODS, Math.max(FIRST_PERIODS, 2 * last.periods));
        terms.put(client, new Term(now + periods * leaseNanos, periods));
    }

    boolean excludes(String client, long now) {
        Term term = terms.get(client);
        return term != null && now - term.end < 0;
    }
}
