package io.concordcache.faults.outage;

import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.ConcurrentHistogram;
import org.HdrHistogram.Histogram;

/** Durations and their percentiles. Thread-safe. */
final class Timings {
    private static final int DIGITS = 3;
    /** Leaves ten samples above the 99th percentile. */
    private static final int MIN_SAMPLES_FOR_P99 = 1_000;

    private final Histogram nanos = new ConcurrentHistogram(TimeUnit.MINUTES.toNanos(10), DIGITS);

    void add(long durationNanos) {
        nanos.recordValue(durationNanos);
    }

    long count() {
        return nanos.getTotalCount();
    }

    Duration percentile(double percent) {
        return Duration.ofNanos(nanos.getValueAtPercentile(percent));
    }

    @Override
    public String toString() {
        return String.format(
                Locale.ROOT,
                "median %8.3f ms   %15s   max %8.3f ms   %,10d calls",
                millis(50),
                count() < MIN_SAMPLES_FOR_P99 ? "" : String.format(Locale.ROOT, "p99 %8.3f ms", millis(99)),
                millis(100),
                count());
    }

    private double millis(double percent) {
        return percentile(percent).toNanos() / 1e6;
    }
}
