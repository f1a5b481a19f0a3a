package io.concordcache.examples.sessions;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.IntConsumer;

/**
 * The latency and throughput of a series of calls.
 *
 * @param sorted the latencies in nanoseconds, in ascending order
 * @param perSecond calls per second
 */
record Timings(List<Long> sorted, double perSecond) {
    /** Times {@code calls} calls on this thread, after the same number of warm-up calls. */
    static Timings of(int calls, IntConsumer call) {
        for (int i = 0; i < calls; i++) {
            call.accept(i);
        }
        long[] nanos = new long[calls];
        long began = System.nanoTime();
        for (int i = 0; i < calls; i++) {
            long start = System.nanoTime();
            call.accept(i);
            nanos[i] = System.nanoTime() - start;
        }
        return of(nanos, System.nanoTime() - began);
    }

    static Timings of(long[] nanos, long allNanos) {
        return new Timings(Arrays.stream(nanos).sorted().boxed().toList(), nanos.length * 1e9 / allNanos);
    }

    private double micros(double part) {
        return sorted.get((int) (part * (sorted.size() - 1))) / 1e3;
    }

    /** Returns the percentile, or the maximum if fewer than five samples lie above it. */
    private String tail(double part) {
        return sorted.size() * (1 - part) < 5
                ? String.format(Locale.ROOT, "%.1f (max)", micros(1))
                : String.format(Locale.ROOT, "%.1f", micros(part));
    }

    static String head() {
        return String.format(Locale.ROOT, "%-52s %10s %9s %14s %14s", "", "per second", "p50 µs", "p99 µs", "p99.9 µs");
    }

    String line(String what) {
        return String.format(
                Locale.ROOT, "%-52s %10.0f %9.1f %14s %14s", what, perSecond, micros(0.5), tail(0.99), tail(0.999));
    }
}
