package io.concordcache.hibernate.outbox;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs the loss and the return of the lease, with at most one warning in ten seconds. Thread-safe. */
final class LeaseLossReporter {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseLossReporter.class);
    private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final LongSupplier nanoTime;
    private long nextWarningNanos;

    /** The cause in the last warning, until the lease is held again. */
    private @Nullable String reported;

    LeaseLossReporter(LongSupplier nanoTime) {
        this.nanoTime = nanoTime;
        nextWarningNanos = nanoTime.getAsLong();
    }

    /** Takes the cause of the loss, or null while the lease is held. A new cause is logged only if it lasts, because each recovery passes through several. */
    synchronized void update(@Nullable String cause) {
        long now = nanoTime.getAsLong();
        if (cause == null) {
            if (reported != null) {
                LOG.info("The outbox lease is held again, and hits resume");
            }
            reported = null;
        } else if (cause.equals(reported)) {
            nextWarningNanos = now + INTERVAL_NANOS;
        } else if (now - nextWarningNanos >= 0) {
            nextWarningNanos = now + INTERVAL_NANOS;
            reported = cause;
            LOG.warn("This instance has no outbox lease, so it reads from the database: {}", cause);
        }
    }
}
