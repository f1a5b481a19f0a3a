package io.concordcache.hibernate.region;

import io.concordcache.hibernate.compat.query.QueryCacheInternals;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.hibernate.cache.spi.entry.CacheEntry;
import org.hibernate.cache.spi.entry.CollectionCacheEntry;
import org.jspecify.annotations.Nullable;

/** Compares the sizes of values without encoding them. The weight counts their parts, and the lengths of their strings and byte arrays. */
final class ValueWeigher {
    /** Deeper parts are the application's own objects, which may have cycles. */
    private static final int MAX_DEPTH = 6;

    private static final Object[] NO_PARTS = {};

    private ValueWeigher() {}

    /** Weighs the value of an entity, a collection or a query, also in Hibernate's structured form. */
    static long weigh(Object value) {
        if (value instanceof CacheEntry entity) {
            return weigh(entity.getDisassembledState(), 0);
        }
        if (value instanceof CollectionCacheEntry collection) {
            return weigh(collection.getState(), 0);
        }
        if (value instanceof Map<?, ?> structured) {
            return weigh(structured.values().toArray(), 0);
        }
        List<?> parts = value instanceof List<?> elements ? elements : QueryCacheInternals.rows(value);
        return weigh(parts == null ? value : parts.toArray(), 0);
    }

    private static long weigh(@Nullable Object part, int depth) {
        if (part instanceof String text) {
            return 1L + text.length();
        }
        if (part instanceof byte[] bytes) {
            return 1L + bytes.length;
        }
        long weight = part == null ? 0 : 1;
        if (part != null && depth < MAX_DEPTH) {
            for (Object each : partsOf(part)) {
                weight += weigh(each, depth + 1);
            }
        }
        return weight;
    }

    /** Enters only the JDK's collections, as in a JSON attribute, because another one could load its elements. */
    private static Object[] partsOf(Object part) {
        if (part instanceof Object[] parts) {
            return parts;
        }
        Object container = part instanceof Map<?, ?> map && isOfJdk(map) ? map.values() : part;
        return container instanceof Collection<?> elements && isOfJdk(elements) ? elements.toArray() : NO_PARTS;
    }

    private static boolean isOfJdk(Object container) {
        return container.getClass().getClassLoader() == null;
    }
}
