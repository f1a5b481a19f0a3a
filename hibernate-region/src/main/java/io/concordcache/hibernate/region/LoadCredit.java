package io.concordcache.hibernate.region;

import java.util.concurrent.atomic.AtomicInteger;

/**
 * Bounds the selects that hits may cause for the targets of one entity's one-to-ones. A miss of the owners would join the targets, and so never cache
 * their own selects. Hits therefore run those on credit, which they repay with the statements that they save. Thread-safe.
 */
final class LoadCredit {
    /** The unit of the balance is a quarter of a statement. */
    private static final int STATEMENT = 4;

    private static final int LIMIT = 256 * STATEMENT;
    private static final int MAX_DEBT = 4_096 * STATEMENT;

    private final AtomicInteger balance = new AtomicInteger(LIMIT);

    boolean isLeft() {
        return balance.get() > 0;
    }

    /** Records a read that needs the targets. One that is refused earns a little, so that selects whose results never last add a quarter at most. */
    void onRead() {
        int now = balance.get();
        if (now < LIMIT) {
            balance.addAndGet(now > 0 ? STATEMENT : 1);
        }
    }

    void onSelect() {
        balance.updateAndGet(now -> Math.max(-MAX_DEBT, now - STATEMENT));
    }
}
