package io.concordcache.raft.access;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * Limits the rate of log lines that remote peers can trigger at will. The next line written says how many were
 * suppressed. Thread-safe.
 */
public final class RateLimitedLogger {
    private final Logger log;
    private final int most;
    private final long pauseNanos;
    private final LongSupplier nanoTime;
    private long began;
    private int written;
    private long suppressed;

    /** Allows one line every ten seconds. */
    public RateLimitedLogger(Logger log) {
        this(log, 1, Duration.ofSeconds(10), System::nanoTime);
    }

    /**
     * Allows {@code most} lines per interval.
     *
     * @param pause the interval, which starts with its first line
     */
    public RateLimitedLogger(Logger log, int most, Duration pause) {
        this(log, most, pause, System::nanoTime);
    }

    RateLimitedLogger(Logger log, int most, Duration pause, LongSupplier nanoTime) {
        this.log = log;
        this.most = most;
        this.pauseNanos = pause.toNanos();
        this.nanoTime = nanoTime;
    }

    /** Returns whether a line may be written now; otherwise counts it as suppressed. */
    public synchronized boolean tryAcquire() {
        long now = nanoTime.getAsLong();
        if (written == 0 || now - began >= pauseNanos) {
            began = now;
            written = 0;
        }
        if (written < most) {
            written++;
            return true;
        }
        suppressed++;
        return false;
    }

    /** Returns the suffix that reports the suppressed lines, and resets their count. */
    public synchronized String suppressedSuffix() {
        long count = suppressed;
        suppressed = 0;
        return count == 0 ? "" : " (and " + count + " more of this kind since the last such line)";
    }

    /** As {@link Logger#warn(String, Object, Object)}. */
    public void warn(String format, Object first, Object second) {
        if (tryAcquire()) {
            log.warn(format + suppressedSuffix(), first, second);
        }
    }
}
