package io.concordcache.jcache.async;

import java.util.List;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Offers the completion of a call to a reserved executor once a thread waits for it, since it may be queued behind that thread. A waiter that
 * itself runs on a reserved executor gets the one of the next tier. Thread-safe.
 */
final class Waiters {
    private static final int NONE = -1;

    /** The tier of the reserved executor whose task this thread runs. */
    private static final ThreadLocal<@Nullable Integer> CURRENT_TIER = new ThreadLocal<>();

    private final List<? extends Executor> reserved;

    // Written under this.
    private volatile int tier;
    private @Nullable Runnable completion;

    /** @param outer the waiters of the call that has led to this one, who may be waiting for both */
    Waiters(List<? extends Executor> reserved, @Nullable Waiters outer) {
        this.reserved = reserved;
        this.tier = outer == null ? NONE : outer.tier;
    }

    /** Records that the current thread is known or likely to wait. */
    synchronized void addCurrentThread() {
        Integer own = CURRENT_TIER.get();
        int needed = own == null ? 0 : Math.min(own + 1, reserved.size() - 1);
        if (needed > tier) {
            tier = needed;
            offer();
        }
    }

    /** Sets the task that completes the call, which must do nothing when it is run again. */
    synchronized void setCompletion(Runnable task) {
        completion = task;
        offer();
    }

    private void offer() {
        Runnable task = completion;
        int offered = tier;
        if (task != null && offered != NONE) {
            reserved.get(offered).execute(() -> {
                CURRENT_TIER.set(offered);
                try {
                    task.run();
                } finally {
                    CURRENT_TIER.remove();
                }
            });
        }
    }
}
