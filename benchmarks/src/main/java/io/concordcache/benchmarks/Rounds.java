package io.concordcache.benchmarks;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import java.util.List;

/**
 * The results of a repeated measurement.
 *
 * @param values one for each round, kept in ascending order
 */
public record Rounds(List<Double> values) {
    /** The largest relative difference between settled rounds. */
    static final double TOLERANCE = 0.25;

    private static final int MIN_ROUNDS = 3;

    public Rounds {
        values = values.stream().sorted().toList();
    }

    public double median() {
        return (values.get(values.size() / 2) + values.get((values.size() - 1) / 2)) / 2;
    }

    /** Returns whether enough rounds agree. The highest and the lowest fifth do not count. */
    boolean isSettled() {
        int outliers = values.size() / 5;
        return values.size() >= MIN_ROUNDS
                && values.get(values.size() - 1 - outliers) <= values.get(outliers) * (1 + TOLERANCE);
    }

    /** Returns the median, marked if the rounds are unsettled. */
    public Figure figure(String row, String column, Unit unit) {
        return new Figure(row, column, median(), unit).unsettledIf(!isSettled());
    }
}
