package io.concordcache.raft.commit;

/**
 * Whether the next log entry waits for the callers that were just answered.
 *
 * <p>Threads that write without pause fall into two groups, of which one queues while the entry of the other is under way: each write takes
 * two rounds. If they come back in less than a round it is quicker to wait for them, and to send all in one entry. Callers that go on
 * with other work would be waited for in vain, so an entry waits only after they have come back in time many times. See
 * docs/adr/0030-fewer-messages-under-load.md.
 *
 * <p>Times are nanoseconds of one monotonic clock. For one thread at a time.
 */
final class Linger {
    /** However long a round takes, nobody is waited for longer. */
    static final long LONGEST_NANOS = 1_000_000;

    /** To wake more takes about a round, which is better spent while the entry of the others is under way. */
    private static final int MOST_CALLERS = 8;

    /** Each time that all come back in time earns 1. */
    private static final int CREDIT_NEEDED = 8;

    private static final int MOST_CREDIT = 64;
    private static final int COST_OF_LATE = 2;
    private static final int COST_OF_WAITING_IN_VAIN = 16;

    private int credit;
    private long sentNanos;
    private long deadlineNanos;
    /** How many of the callers that were answered last have not come back. */
    private int missing;

    private boolean hasWaited;

    /** An entry leaves. */
    void sent(long now) {
        sentNanos = now;
    }

    /** So many callers are about to hear of their outcomes. */
    void answered(int callers, long now) {
        giveUp();
        missing = callers;
        deadlineNanos = now + Math.min(LONGEST_NANOS, now - sentNanos);
        if (callers > MOST_CALLERS) {
            giveUp();
        }
    }

    /** A command has come. */
    void came(long now) {
        if (missing > 0 && --missing == 0) {
            earn(now - deadlineNanos < 0 ? 1 : -COST_OF_LATE);
        }
    }

    /** Whether the commands that could leave now are to wait. To be asked again with each that comes, and after {@link #LONGEST_NANOS}. */
    boolean waits(long now) {
        if (now - deadlineNanos >= 0) {
            giveUp();
        }
        hasWaited = missing > 0 && credit >= CREDIT_NEEDED;
        return hasWaited;
    }

    private void giveUp() {
        if (missing > 0) {
            missing = 0;
            earn(-COST_OF_LATE);
        }
    }

    private void earn(int more) {
        int earned = more < 0 && hasWaited ? -COST_OF_WAITING_IN_VAIN : more;
        credit = Math.max(-COST_OF_WAITING_IN_VAIN, Math.min(MOST_CREDIT, credit + earned));
        hasWaited = false;
    }
}
