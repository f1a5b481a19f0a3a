package io.concordcache.raft.commit;

/**
 * Decides whether the next log entry waits for the callers whose writes have just completed.
 *
 * <p>Threads that write back to back fall into two groups, one of which queues while the other's entry is in flight, so
 * each write takes two round trips. If they return in less than a round trip, it is faster to wait for them and send
 * all commands in one entry. Waiting is wasted on callers that go on to other work, so an entry waits only after
 * callers have returned promptly many times. See docs/adr/0030-fewer-messages-under-load.md.
 *
 * <p>Times are nanoseconds of one monotonic clock. Not thread-safe.
 */
final class LingerPolicy {
    /** The maximum wait, however long a round trip takes. */
    static final long LONGEST_NANOS = 1_000_000;

    /** Waking more callers takes about a round trip, which is better spent while the others' entry is in flight. */
    private static final int MAX_CALLERS = 8;

    /** Each round in which all callers return before the deadline earns 1. */
    private static final int CREDIT_NEEDED = 8;

    private static final int MAX_CREDIT = 64;
    private static final int COST_OF_LATE = 2;
    private static final int COST_OF_WAITING_IN_VAIN = 16;

    private int credit;
    private long sentNanos;
    private long deadlineNanos;
    /** How many callers of the last entry have not submitted again. */
    private int missing;

    private boolean hasWaited;

    /** Records that an entry is sent. */
    void onSend(long now) {
        sentNanos = now;
    }

    /** Records that this many callers are about to receive their outcomes. */
    void onComplete(int callers, long now) {
        giveUp();
        missing = callers;
        deadlineNanos = now + Math.min(LONGEST_NANOS, now - sentNanos);
        if (callers > MAX_CALLERS) {
            giveUp();
        }
    }

    /** Records that a command was submitted. */
    void onSubmit(long now) {
        if (missing > 0 && --missing == 0) {
            addCredit(now - deadlineNanos < 0 ? 1 : -COST_OF_LATE);
        }
    }

    /**
     * Returns whether the queued commands should wait. Call it again for each new command, and after
     * {@link #LONGEST_NANOS}.
     */
    boolean shouldWait(long now) {
        if (now - deadlineNanos >= 0) {
            giveUp();
        }
        hasWaited = missing > 0 && credit >= CREDIT_NEEDED;
        return hasWaited;
    }

    private void giveUp() {
        if (missing > 0) {
            missing = 0;
            addCredit(-COST_OF_LATE);
        }
    }

    private void addCredit(int more) {
        int earned = more < 0 && hasWaited ? -COST_OF_WAITING_IN_VAIN : more;
        credit = Math.max(-COST_OF_WAITING_IN_VAIN, Math.min(MAX_CREDIT, credit + earned));
        hasWaited = false;
    }
}
