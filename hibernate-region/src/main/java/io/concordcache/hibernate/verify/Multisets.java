package io.concordcache.hibernate.verify;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Compares rows or elements regardless of their order. */
final class Multisets {
    /** Bounds the search for rows that have no equal, which is linear for each. */
    private static final int MAX_SEARCHES = 100;

    private Multisets() {}

    /**
     * Compares two lists.
     *
     * @param ofOtherCounts the result if they have the same rows, but not equally often
     */
    static Match compare(
            List<Object[]> cached,
            List<Object[]> loaded,
            BiFunction<Object[], Object[], Match> rows,
            Match ofOtherCounts) {
        Map<@Nullable Object, Integer> cachedCounts = count(cached);
        Map<@Nullable Object, Integer> loadedCounts = count(loaded);
        if (cachedCounts.keySet().equals(loadedCounts.keySet())) {
            return cachedCounts.equals(loadedCounts) ? Match.SAME : ofOtherCounts;
        }
        if (hasUnmatchedRow(cached, loaded, loadedCounts, rows)
                || hasUnmatchedRow(loaded, cached, cachedCounts, rows)) {
            return Match.DIFFERENT;
        }
        return cached.size() == loaded.size() ? Match.UNKNOWN : ofOtherCounts;
    }

    private static Map<@Nullable Object, Integer> count(List<Object[]> rows) {
        Map<@Nullable Object, Integer> counts = new HashMap<>();
        rows.forEach(row -> counts.merge(Values.normalize(row), 1, Integer::sum));
        return counts;
    }

    private static boolean hasUnmatchedRow(
            List<Object[]> some,
            List<Object[]> others,
            Map<@Nullable Object, Integer> otherCounts,
            BiFunction<Object[], Object[], Match> rows) {
        return some.stream()
                .filter(row -> !otherCounts.containsKey(Values.normalize(row)))
                .limit(MAX_SEARCHES)
                .anyMatch(row -> others.stream().allMatch(other -> rows.apply(row, other) == Match.DIFFERENT));
    }
}
