package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Caveat;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import org.HdrHistogram.Histogram;

/** Reports a tail percentile only if enough samples lie above it, and the maximum otherwise. */
public final class Percentiles {
    private static final int MIN_SAMPLES_ABOVE = 5;

    private Percentiles() {}

    static boolean hasEnoughSamples(Histogram latencies, double percentile) {
        return percentile <= 50
                || latencies.getTotalCount() >= Math.round(MIN_SAMPLES_ABOVE * 100 / (100 - percentile));
    }

    /** Returns the percentile of latencies in nanoseconds, or their maximum, marked as such. */
    public static Figure figure(String row, String column, Histogram latencies, double percentile) {
        return hasEnoughSamples(latencies, percentile)
                ? new Figure(row, column, (double) latencies.getValueAtPercentile(percentile), Unit.NANOSECONDS)
                : new Figure(row, column, (double) latencies.getMaxValue(), Unit.NANOSECONDS, Caveat.MAXIMUM);
    }
}
