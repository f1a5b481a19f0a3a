package io.concordcache.examples;

import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.BooleanSupplier;
import org.HdrHistogram.Histogram;

/** The latencies of a series of calls in nanoseconds, and their throughput. */
record Timings(Histogram nanos, double perSecond) {

    /** Repeats the call on each thread until it returns false there. That last call is not recorded. */
    static Timings measure(int threads, BooleanSupplier call) {
        ExecutorService pool = Executors.newFixedThreadPool(threads);
        long started = System.nanoTime();
        List<CompletableFuture<Histogram>> all = new ArrayList<>();
        for (int i = 0; i < threads; i++) {
            all.add(CompletableFuture.supplyAsync(() -> measure(call), pool));
        }
        Histogram nanos = new Histogram(3);
        all.forEach(each -> nanos.add(each.join()));
        pool.shutdown();
        return new Timings(nanos, nanos.getTotalCount() * 1e9 / (System.nanoTime() - started));
    }

    private static Histogram measure(BooleanSupplier call) {
        Histogram nanos = new Histogram(3);
        long before = System.nanoTime();
        while (call.getAsBoolean()) {
            long now = System.nanoTime();
            nanos.recordValue(now - before);
            before = now;
        }
        return nanos;
    }

    /** Encodes these timings as one line for the parent process. */
    String line() {
        ByteBuffer bytes = ByteBuffer.allocate(nanos.getNeededByteBufferCapacity());
        int length = nanos.encodeIntoByteBuffer(bytes);
        return perSecond + " " + Base64.getEncoder().encodeToString(Arrays.copyOf(bytes.array(), length));
    }

    static Timings of(String line) {
        String[] words = line.split(" ", 2);
        ByteBuffer bytes = ByteBuffer.wrap(Base64.getDecoder().decode(words[1]));
        return new Timings(Histogram.decodeFromByteBuffer(bytes, 0), Double.parseDouble(words[0]));
    }

    static void printHead(PrintStream out) {
        out.printf("%n%-34s %12s %10s %15s %15s%n", "", "per second", "p50", "p99", "p99.9");
    }

    /** Prints one row that combines the concurrent measurements of several instances. */
    static void print(PrintStream out, String what, List<Timings> all) {
        Histogram nanos = new Histogram(3);
        all.forEach(each -> nanos.add(each.nanos));
        out.printf(
                "%-34s %,12.0f %10s %15s %15s%n",
                what,
                all.stream().mapToDouble(Timings::perSecond).sum(),
                time(nanos.getValueAtPercentile(50)),
                tail(nanos, 99),
                tail(nanos, 99.9));
    }

    /** Returns the percentile, or the maximum if fewer than five samples lie above it. */
    private static String tail(Histogram nanos, double percentile) {
        return nanos.getTotalCount() * (100 - percentile) / 100 < 5
                ? time(nanos.getMaxValue()) + " (max)"
                : time(nanos.getValueAtPercentile(percentile));
    }

    private static String time(long nanos) {
        return nanos < 1_000_000 ? "%.2f µs".formatted(nanos / 1e3) : "%.2f ms".formatted(nanos / 1e6);
    }
}
