package io.concordcache.hibernate.verify;

import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.jspecify.annotations.Nullable;

/**
 * Compares two results of one query, as Hibernate caches them: optional column metadata, the rows, and their count.
 *
 * @param ofNull the result for a column that is null in only one of two rows. Hibernate also caches null for a column that it did not need
 * @param ofOtherCounts the result for rows that are not repeated equally often
 */
record ResultComparison(String sql, Match ofNull, Match ofOtherCounts) {

    Finding compare(List<Object> cached, List<Object> loaded) {
        List<Object[]> some = rowsOf(cached);
        List<Object[]> others = rowsOf(loaded);
        // Queries with other result mappings share their key.
        if (!some.isEmpty()
                && !others.isEmpty()
                && (some.get(0).length != others.get(0).length || !haveSameColumns(cached.get(0), loaded.get(0)))) {
            return Finding.UNKNOWN;
        }
        boolean isLoose = SqlTraits.mergesRows(sql);
        BiFunction<Object[], Object[], Match> rows = (one, other) -> one.length != other.length
                ? Match.UNKNOWN
                : Match.ofAll(one.length, i -> {
                    if ((one[i] == null) != (other[i] == null)) {
                        return ofNull;
                    }
                    return isLoose ? Values.compareLoosely(one[i], other[i]) : Values.compare(one[i], other[i]);
                });
        Match match = some.size() == others.size()
                ? Match.ofAll(some.size(), i -> rows.apply(some.get(i), others.get(i)))
                : Match.DIFFERENT;
        if (match == Match.DIFFERENT) {
            // Another order may be that of ties.
            match = Multisets.compare(some, others, rows, ofOtherCounts)
                    .and(SqlTraits.hasOrder(sql) ? Match.UNKNOWN : Match.SAME);
        }
        return new Finding(match, "the rows differ");
    }

    private static boolean haveSameColumns(@Nullable Object cached, @Nullable Object loaded) {
        QueryCacheInternals.Columns one = QueryCacheInternals.Columns.of(cached);
        QueryCacheInternals.Columns other = QueryCacheInternals.Columns.of(loaded);
        if (one == null || other == null) {
            return one == null && other == null;
        }
        return Arrays.equals(one.names(), other.names()) && Arrays.equals(one.indexes(), other.indexes());
    }

    private static List<Object[]> rowsOf(List<Object> items) {
        return items.stream()
                .limit(Math.max(0, items.size() - 1))
                .filter(item -> !(item instanceof JdbcValuesMetadata))
                .map(item -> item instanceof Object[] row ? row : new Object[] {item})
                .toList();
    }
}
