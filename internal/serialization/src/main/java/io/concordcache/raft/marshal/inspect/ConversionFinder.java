package io.concordcache.raft.marshal.inspect;

import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches a key and its parts for a {@link KeyConversion}. Once its classes have been {@linkplain ConversionProbe probed}, a search only reads
 * fields, and allocates nothing for the usual keys. Thread-safe.
 */
public final class ConversionFinder {
    /** A deeper key may be cyclic, and is searched again with a set of the visited parts. */
    private static final int SHALLOW = 6;

    private static final KeyConversion TOO_DEEP = new KeyConversion(KeyConversion.Kind.NOTATION, Void.class, null);

    private ConversionFinder() {}

    /** Returns the first conversion that matches, or null. Never fails. */
    @SuppressWarnings("ReferenceEquality") // a sentinel
    public static @Nullable KeyConversion find(Object key, Predicate<KeyConversion> wanted) {
        try {
            KeyConversion found = visit(key, wanted, 0, null);
            return found == TOO_DEEP
                    ? visit(key, wanted, 0, Collections.newSetFromMap(new IdentityHashMap<>()))
                    : found;
        } catch (RuntimeException | StackOverflowError e) {
            return null; // the key cannot be serialized either
        }
    }

    private static @Nullable KeyConversion visit(
            @Nullable Object part, Predicate<KeyConversion> wanted, int depth, @Nullable Set<Object> visited) {
        if (part == null
                || part instanceof String
                || part instanceof Long
                || part instanceof Integer
                || part instanceof Enum
                || (visited != null && !visited.add(part))) {
            return null;
        } else if (visited == null && depth > SHALLOW) {
            return TOO_DEEP;
        }
        boolean isBean = ProbedBeans.isBean(part);
        if (!isBean && HibernateObjects.isLazy(part)) {
            return null;
        }
        KeyConversion own = isBean ? null : JdkConversions.of(part);
        if (own == null && !isBean) {
            own = ContainerProbe.conversionOf(part);
        }
        if (own != null && wanted.test(own)) {
            return own;
        }
        return isBean ? visitBean(part, wanted, depth + 1, visited) : visitElements(part, wanted, depth + 1, visited);
    }

    private static @Nullable KeyConversion visitBean(
            Object bean, Predicate<KeyConversion> wanted, int depth, @Nullable Set<Object> visited) {
        ConversionProbe probe = ConversionProbe.of(bean.getClass());
        List<KeyConversion> own = probe.conversionsOf(bean);
        for (int i = 0; i < own.size(); i++) {
            if (wanted.test(own.get(i))) {
                return own.get(i);
            }
        }
        KeyConversion found = null;
        for (int i = 0; found == null && i < probe.fieldCount(); i++) {
            found = visit(probe.comparedPart(bean, i), wanted, depth, visited);
        }
        return found;
    }

    private static @Nullable KeyConversion visitElements(
            Object part, Predicate<KeyConversion> wanted, int depth, @Nullable Set<Object> visited) {
        KeyConversion found = null;
        if (part instanceof Object[] array) {
            for (int i = 0; found == null && i < array.length; i++) {
                found = visit(array[i], wanted, depth, visited);
            }
        } else if (part instanceof List<?> list && part instanceof RandomAccess) {
            for (int i = 0; found == null && i < list.size(); i++) {
                found = visit(list.get(i), wanted, depth, visited);
            }
        } else if (part instanceof Collection<?> collection) {
            for (var each = collection.iterator(); found == null && each.hasNext(); ) {
                found = visit(each.next(), wanted, depth, visited);
            }
        } else if (part instanceof Map<?, ?> map) {
            found = visitElements(map.keySet(), wanted, depth, visited);
            return found != null ? found : visitElements(map.values(), wanted, depth, visited);
        } else if (part instanceof Map.Entry<?, ?> entry) {
            found = visit(entry.getKey(), wanted, depth, visited);
            return found != null ? found : visit(entry.getValue(), wanted, depth, visited);
        } else if (part instanceof Optional<?> optional) {
            return visit(optional.orElse(null), wanted, depth, visited);
        }
        return found;
    }
}
