package io.concordcache.benchmarks;

import java.util.ArrayList;
import java.util.List;

/** Decides from the throughput of consecutive intervals when a warm-up is over. */
public final class ThroughputTrend {
    private static final double TOLERANCE = 0.05;

    private final int maxIntervals;
    private final List<Double> rates = new ArrayList<>();

    /** Creates a trend whose warm-up ends after this many intervals, even if it has not settled. */
    public ThroughputTrend(int maxIntervals) {
        this.maxIntervals = maxIntervals;
    }

    public void add(double perSecond) {
        rates.add(perSecond);
    }

    /** Returns whether the last two intervals together are within 5 % of the two before them. One interval is too noisy. */
    public boolean isSettled() {
        int size = rates.size();
        if (size < 4) {
            return false;
        }
        double earlier = rates.get(size - 4) + rates.get(size - 3);
        double later = rates.get(size - 2) + rates.get(size - 1);
        return Math.abs(later - earlier) < TOLERANCE * earlier;
    }

    public boolean isOver() {
        return isSettled() || rates.size() >= maxIntervals;
    }

    @Override
    public String toString() {
        return rates.stream().map(FigureFormatter::rate).toList() + (isSettled() ? ", settled" : ", not settled");
    }
}
