package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.raft.marshal.BuiltInCodec;
import io.concordcache.raft.marshal.EncodingWriter;
import io.concordcache.raft.marshal.Marshaller;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes the usual query results column by column, which takes a fraction of the time of a Java serialization stream. */
final class PlainResults {
    /** A larger result keeps the stream, with its limits, and its back references to repeated values. */
    private static final int MAX_ROWS = 1_000;

    private PlainResults() {}

    /** Returns whether a value is a query result of which each column has a compact encoding. */
    static boolean isPlain(Object value) {
        List<Object> items = QueryCacheInternals.rows(value);
        if (items == null
                || !QueryCacheInternals.canCreateResults()
                || QueryCacheInternals.rowCount(value) > MAX_ROWS) {
            return false;
        }
        for (Object item : items) {
            if (!isPlainItem(item)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isPlainItem(@Nullable Object item) {
        if (item instanceof Object[] row) {
            return row.getClass() == Object[].class && areCompact(row);
        }
        return isCompact(item);
    }

    private static boolean areCompact(@Nullable Object[] columns) {
        for (Object column : columns) {
            if (!isCompact(column)) {
                return false;
            }
        }
        return true;
    }

    private static boolean isCompact(@Nullable Object column) {
        return column == null
                || column instanceof String
                || column instanceof Boolean
                || column instanceof Enum
                || BuiltInCodec.of(column.getClass()) != null;
    }

    /** Writes two elements: the timestamp and the items. */
    static void write(EncodingWriter out, Marshaller marshaller, Object result) {
        TupleCodec.write(out, marshaller, QueryCacheInternals.timestamp(result));
        TupleCodec.write(
                out,
                marshaller,
                Objects.requireNonNull(QueryCacheInternals.rows(result)).toArray());
    }

    /** Throws a {@link RuntimeException} if the elements are not those that {@link #write} has written. */
    static Object of(@Nullable Object timestamp, @Nullable Object items) {
        return QueryCacheInternals.newResult(
                (Long) Objects.requireNonNull(timestamp),
                new ArrayList<>(Arrays.asList((Object[]) Objects.requireNonNull(items))));
    }
}
