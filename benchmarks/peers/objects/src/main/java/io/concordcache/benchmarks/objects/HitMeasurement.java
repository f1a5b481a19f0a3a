package io.concordcache.benchmarks.objects;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Rounds;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Measures one figure: reads each of {@link #KEYS} entries in turn, over several rounds. Not thread-safe. */
final class HitMeasurement {
    static final int KEYS = 256;

    /** Keeps the JIT from removing the reads. */
    private final @Nullable Object[] results = new Object[KEYS];

    private final String row;
    private final String column;
    private final IntFunction<@Nullable Object> read;
    private final List<Double> rounds = new ArrayList<>();

    HitMeasurement(Shape shape, String column, IntFunction<@Nullable Object> read) {
        this.row = shape.title;
        this.column = column;
        this.read = read;
    }

    /** Reads for about {@code nanos} and returns the mean time per read. */
    double run(long nanos) {
        long began = System.nanoTime();
        long reads = 0;
        long elapsed;
        do {
            @Nullable Object last = null;
            for (int i = 0; i < KEYS; i++) {
                last = read.apply(i);
                if (last == null) {
                    throw new IllegalStateException("unexpected miss: " + row + ", " + column);
                }
            }
            results[(int) (reads / KEYS % KEYS)] = last;
            reads += KEYS;
            elapsed = System.nanoTime() - began;
        } while (elapsed < nanos);
        return (double) elapsed / reads;
    }

    void measure(long nanos) {
        rounds.add(run(nanos));
    }

    /** Returns the median over the rounds. */
    Figure figure() {
        return new Rounds(rounds).figure(row, column, Unit.NANOSECONDS);
    }
}
