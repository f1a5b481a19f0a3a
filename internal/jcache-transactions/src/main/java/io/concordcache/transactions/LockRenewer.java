package io.concordcache.transactions;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Renews the locks of one transaction in the background until it ends. Thread-safe. */
final class LockRenewer {
    /** A lock is renewed when it is older than 10 s, and expires after 30 s. */
    private static final long RENEWAL_SECONDS = 11;

    /** About ten minutes, so that a transaction or a future that never ends does not keep its keys uncached. */
    private static final int MAX_RENEWALS = 55;

    private static final Executor RENEWALS = new OffloadExecutor(64, Duration.ZERO, task -> {
        Thread thread = new Thread(task, "jcache-transactions-renewal");
        thread.setDaemon(true);
        return thread;
    });

    private final CompletableFuture<Boolean> completed;
    private final Runnable renewal;
    private volatile BooleanSupplier isMethodRunning = () -> false;

    LockRenewer(CompletableFuture<Boolean> completed, Runnable renewal) {
        this.completed = completed;
        this.renewal = renewal;
    }

    void start() {
        renewLater(MAX_RENEWALS);
    }

    /** Suspends the time limit while a method runs. The outermost of nested methods decides. */
    void renewWhile(BooleanSupplier isRunning) {
        if (!isMethodRunning.getAsBoolean()) {
            isMethodRunning = isRunning;
        }
    }

    private void renewLater(int times) {
        var _ = completed.copy().orTimeout(RENEWAL_SECONDS, TimeUnit.SECONDS).exceptionally(timeout -> {
            RENEWALS.execute(() -> {
                renewal.run();
                if (isMethodRunning.getAsBoolean()) {
                    renewLater(MAX_RENEWALS);
                } else if (times > 1) {
                    renewLater(times - 1);
                }
            });
            return false;
        });
    }
}
