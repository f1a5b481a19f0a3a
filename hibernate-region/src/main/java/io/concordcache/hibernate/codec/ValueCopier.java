package io.concordcache.hibernate.codec;

import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.Marshaller;
import io.concordcache.raft.marshal.copy.TemplateCompiler;
import io.concordcache.raft.marshal.copy.ValueTemplate;
import io.concordcache.raft.marshal.copy.ValueTemplates;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.hibernate.sql.results.jdbc.spi.JdbcValuesMetadata;
import org.jspecify.annotations.Nullable;

/** Gives each session its own copy of a decoded value that has mutable parts. Thread-safe. */
public final class ValueCopier {
    /** Null if only decoding can copy the value. */
    private final @Nullable ValueTemplate template;

    /** The column metadata of a query result, which refers to the session factory's types; or null. */
    private final @Nullable Object columns;

    private final Supplier<@Nullable Object> decoder;

    private ValueCopier(Object value, Marshaller marshaller, Supplier<@Nullable Object> decoder) {
        this.decoder = decoder;
        List<Object> rows = QueryCacheInternals.rows(value);
        columns = rows != null && rows.get(0) instanceof JdbcValuesMetadata ? rows.set(0, "") : null;
        template = ValueTemplates.of(marshaller, value);
        restoreColumns(value);
    }

    /**
     * Returns null if sessions can share the value.
     *
     * @param value has just been decoded, and is not yet known to other threads
     * @param decoder decodes it again
     */
    public static @Nullable ValueCopier of(Object value, Marshaller marshaller, Supplier<@Nullable Object> decoder) {
        return hasOnlyImmutableParts(value) ? null : new ValueCopier(value, marshaller, decoder);
    }

    /** Hibernate neither changes its own lists and arrays nor hands them out. */
    private static boolean hasOnlyImmutableParts(Object value) {
        List<Object> rows = QueryCacheInternals.rows(value);
        if (rows != null) {
            return rows.stream()
                    .allMatch(row -> row instanceof Object[] cells
                            ? areImmutable(cells)
                            : row instanceof JdbcValuesMetadata || isImmutable(row));
        }
        if (value instanceof CacheEntry entity) {
            return areImmutable(entity.getDisassembledState());
        }
        return value instanceof CollectionCacheEntry collection
                ? areImmutable(collection.getState())
                : isImmutable(value);
    }

    private static boolean areImmutable(@Nullable Object[] parts) {
        for (Object part : parts) {
            if (!isImmutable(part)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether nobody can edit the object or anything that it holds. */
    public static boolean isImmutable(@Nullable Object part) {
        return part == null || ImmutableTypes.isLeaf(part) || TemplateCompiler.isDeeplyImmutable(part);
    }

    /** Returns null if the value can no longer be decoded. */
    public @Nullable Object copy() {
        Object copy = template == null ? null : template.instance();
        if (copy == null) {
            return decoder.get();
        }
        restoreColumns(copy);
        return copy;
    }

    private void restoreColumns(Object result) {
        if (columns != null) {
            Objects.requireNonNull(QueryCacheInternals.rows(result)).set(0, columns);
        }
    }

    /** Estimates the heap that this copier adds to a value of the given size, without the encoded bytes. */
    public long heapBytes(long valueBytes) {
        return template == null ? 0 : valueBytes + template.overheadBytes();
    }
}
