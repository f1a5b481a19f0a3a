package io.concordcache.raft.store.concurrent;

import java.util.function.LongSupplier;

/**
 * Measures the time for which a node may serve reads from its own memory. It advances with the monotonic clock or with the wall clock,
 * whichever has advanced more, because the first stops while a machine is suspended and the second can be set back. A wall clock that
 * jumps forward therefore ends a lease early, which costs its holder a renewal. Whoever <i>waits</i> for the end of a lease must not use
 * this clock. Thread-safe.
 */
public final class LeaseClock {
    private static final long NANOS_PER_MILLI = 1_000_000;

    /** A wall clock that lags by more than this was set back. Its coarsest resolution, on Windows, is 16 ms. */
    private static final long MAX_LAG_NANOS = 17 * NANOS_PER_MILLI;

    private static final LeaseClock SYSTEM = new LeaseClock(System::nanoTime, System::currentTimeMillis);

    /** What to add to each clock to get this clock's time. */
    private record Offsets(long monotonic, long wall) {}

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMillis;
    private volatile Offsets offsets;

    LeaseClock(LongSupplier monotonicNanos, LongSupplier wallMillis) {
        this.monotonicNanos = monotonicNanos;
        this.wallMillis = wallMillis;
        this.offsets = new Offsets(0, monotonicNanos.getAsLong() - wallMillis.getAsLong() * NANOS_PER_MILLI);
    }

    /** Returns the time in nanoseconds. Only differences are meaningful, and it is not comparable with {@link System#nanoTime}. */
    public static long nanos() {
        return SYSTEM.at(System.nanoTime(), System.currentTimeMillis());
    }

    /** Returns the time at these readings of the two clocks. */
    long at(long nanos, long millis) {
        Offsets known = offsets;
        long time = nanos + known.monotonic;
        long lag = time - (millis * NANOS_PER_MILLI + known.wall);
        return lag >= 0 && lag <= MAX_LAG_NANOS ? time : realign();
    }

    /** Moves the clock that is behind up to the other. Two monotonic readings tell a jump from a pause of this thread. */
    private synchronized long realign() {
        Offsets known = offsets;
        long before = monotonicNanos.getAsLong() + known.monotonic;
        long wall = wallMillis.getAsLong() * NANOS_PER_MILLI + known.wall;
        long after = monotonicNanos.getAsLong() + known.monotonic;
        if (wall - after > 0) {
            offsets = new Offsets(known.monotonic + (wall - after), known.wall);
            return wall;
        }
        if (before - wall > MAX_LAG_NANOS) {
            offsets = new Offsets(known.monotonic, known.wall + (before - wall));
        }
        return after;
    }
}
