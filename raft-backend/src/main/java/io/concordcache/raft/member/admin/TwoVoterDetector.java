package io.concordcache.raft.member.admin;

import io.concordcache.raft.store.admin.MemberDiagnostics;
import java.util.concurrent.TimeUnit;

/** Detects a cluster that keeps exactly two voters, which fails more often than one. Times are nanoseconds of one monotonic clock. Thread-safe. */
final class TwoVoterDetector {
    private boolean hasTwo;
    private boolean isReported;
    private long since;

    /** Returns true once in each period with two voters, when it has lasted longer than a rollout. */
    synchronized boolean observe(int voters, long now) {
        if (voters != 2 || !hasTwo) {
            since = now;
            isReported = false;
        }
        hasTwo = voters == 2;
        boolean isDue = !isReported && millis(now) >= MemberDiagnostics.TWO_VOTER_GRACE.toMillis();
        isReported |= isDue;
        return isDue;
    }

    /** Returns for how long there have been two voters; 0 if their number differs. */
    synchronized long millis(long now) {
        return hasTwo ? Math.max(0, TimeUnit.NANOSECONDS.toMillis(now - since)) : 0;
    }
}
