package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Proxies;
import java.util.stream.IntStream;
import org.hibernate.sql.results.jdbc.spi.JdbcValues;
import org.hibernate.sql.results.spi.RowReader;

/**
 * Reads all columns of each row that goes into the query cache. Hibernate skips some columns of what the session already has, such as a fetched
 * collection, and caches null or the previous row's value in their place. Another session would get those as a hit.
 */
final class CompleteRows {
    private CompleteRows() {}

    /** @param columns Hibernate's selections by position, with null for an unused one */
    static Object decorate(RowReader<?> reader, JdbcValues values, Object[] columns) {
        int[] positionsInCache = values.getValuesMapping().getValueIndexesToCacheIndexes();
        int[] cached = IntStream.range(0, columns.length)
                .filter(i -> columns[i] != null && (positionsInCache == null || positionsInCache[i] >= 0))
                .toArray();
        return Proxies.of(RowReader.class, reader, (method, _, invocation) -> {
            Object result = invocation.proceed();
            if (method.equals("readRow")) {
                for (int column : cached) {
                    read(values, column);
                }
            }
            return result;
        });
    }

    private static void read(JdbcValues values, int column) {
        try {
            var _ = values.getCurrentRowValue(column);
        } catch (RuntimeException _) {
            // The column has another type in this row's subclass, so a hit skips it too.
        }
    }
}
