package io.concordcache.transactions;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;

/** Tells how far the source of a load was behind the primary database. That may only be known after the load has read it. */
public interface SourceLag {
    SourceLag NONE = constant(Duration.ZERO);

    /** The lag of a source that may be behind by any time, so that its value must not be cached. */
    Duration UNBOUNDED = ChronoUnit.FOREVER.getDuration();

    static SourceLag constant(Duration lag) {
        return beganNanos -> () -> lag;
    }

    /**
     * Follows a load of the calling thread.
     *
     * @param beganNanos its start, by {@link System#nanoTime}
     * @return gives the lag, on the thread that has computed the value
     */
    Supplier<Duration> watch(long beganNanos);
}
