package io.concordcache.hibernate.compat.query;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.SessionHandles;
import io.concordcache.raft.marshal.MarshalException;
import java.lang.reflect.Constructor;
import java.util.List;
import java.util.Objects;
import org.hibernate.sql.results.jdbc.internal.CachedJdbcValuesMetadata;
import org.hibernate.type.BasicType;
import org.jspecify.annotations.Nullable;

/** Reads the values of Hibernate's query cache, which have no accessors. */
public final class QueryCacheInternals {
    /**
     * The column metadata that Hibernate caches ahead of a native query's rows.
     *
     * @param indexes the positions of a row's values; null in the versions that do not have them
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Columns(String[] names, BasicType<?>[] types, int @Nullable [] indexes) {
        /** Returns null if the item of a result is no column metadata. */
        public static @Nullable Columns of(@Nullable Object item) {
            return item instanceof CachedJdbcValuesMetadata
                    ? new Columns(
                            (String[]) Coupling.COLUMN_NAMES.get(item),
                            (BasicType<?>[]) Coupling.COLUMN_TYPES.get(item),
                            Coupling.COLUMN_INDEXES.exists() ? (int[]) Coupling.COLUMN_INDEXES.getOrNull(item) : null)
                    : null;
        }

        public Object toItem() {
            Constructor<?> constructor = (Constructor<?>) Coupling.NEW_COLUMNS.member();
            try {
                return indexes == null
                        ? constructor.newInstance(names, types)
                        : constructor.newInstance(names, types, indexes);
            } catch (ReflectiveOperationException e) {
                throw new MarshalException(
                        "cannot create the column metadata of a native query in this version of Hibernate", e);
            }
        }
    }

    private QueryCacheInternals() {}

    /** Returns the items of a cached result, or null for other values. */
    @SuppressWarnings("unchecked") // the list is a copy that Hibernate created for the cache
    public static @Nullable List<Object> rows(Object value) {
        return Coupling.RESULT_ROWS.isMemberOf(value) ? (List<Object>) SessionHandles.resultRows(value) : null;
    }

    /** Returns whether {@link #newResult} works with this version of Hibernate. */
    public static boolean canCreateResults() {
        return Coupling.NEW_RESULT.exists();
    }

    public static Object newResult(long timestamp, List<@Nullable Object> items) {
        return Coupling.NEW_RESULT.newInstance(timestamp, items);
    }

    /** Returns how many of a result's items are rows. They may follow column metadata, and a count follows them. */
    public static int rowCount(Object value) {
        List<Object> items = rows(value);
        if (items == null || items.isEmpty()) {
            return 0;
        }
        return items.size() - (items.getFirst() instanceof CachedJdbcValuesMetadata ? 2 : 1);
    }

    /** Returns the items of a cached result without its metadata and its count. */
    public static List<Object> onlyRows(Object result) {
        List<Object> items = Objects.requireNonNull(rows(result));
        return items.isEmpty() ? items : items.subList(items.size() - 1 - rowCount(result), items.size() - 1);
    }

    /** Returns the caching timestamp of the transaction that loaded a result. */
    public static long timestamp(Object result) {
        return (Long) SessionHandles.resultTimestamp(result);
    }
}
