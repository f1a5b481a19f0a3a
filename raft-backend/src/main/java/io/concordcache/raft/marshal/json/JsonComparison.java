package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.key.KeyComparison;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Finds a part of a value that a JSON round trip changed, such as a subclass read as its base class, an {@code Object}
 * field read as a map, or a truncated time. Each instance handles one comparison.
 */
final class JsonComparison {
    /** The copies already compared. An original that occurs twice has two copies. */
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The properties that the current field ignores in the objects it holds. */
    private Set<String> ignoredByHolder = Set.of();

    private JsonComparison() {}

    /**
     * Describes the first difference, or returns null if there is none outside the parts that Jackson annotations
     * ignore.
     */
    static @Nullable String firstDifference(Object original, @Nullable Object copy) {
        return new JsonComparison().compare(original, copy);
    }

    private @Nullable String compare(@Nullable Object original, @Nullable Object copy) {
        if (original == null) {
            return copy == null || Optional.empty().equals(copy) ? null : "null would be read as a default value";
        } else if (copy == null) {
            return "a " + original.getClass().getName() + " would be read as null";
        } else if (kindOf(original) != kindOf(copy) || hasComparator(original) != hasComparator(copy)) {
            return "a " + original.getClass().getName() + (hasComparator(original) ? " with a comparator" : "")
                    + " would be read as " + copy.getClass().getName();
        } else if (original instanceof Collection<?> elements && copy instanceof Collection<?> copies) {
            String difference = compareCollections(elements, copies);
            return difference != null ? difference : compareAddedFields(original, copy);
        } else if (original instanceof Object[] elements && copy instanceof Object[] copies) {
            return compareCollections(Arrays.asList(elements), Arrays.asList(copies));
        } else if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> copies) {
            String difference = compareMaps(withoutIgnored(map), withoutIgnored(copies));
            return difference != null ? difference : compareAddedFields(original, copy);
        } else if (original instanceof Optional<?> optional && copy instanceof Optional<?> other) {
            return compare(optional.orElse(null), other.orElse(null));
        } else if (original.getClass().isArray()) {
            return Objects.deepEquals(original, copy) ? null : "an array would be read with other elements";
        } else if (original instanceof Calendar calendar && copy instanceof Calendar other) {
            return calendar.compareTo(other) == 0 && calendar.getTimeZone().hasSameRules(other.getTimeZone())
                    ? null
                    : "a Calendar would be read with another time or zone";
        } else if (ImmutableTypes.isLeaf(original) || original instanceof Date) {
            return textOf(original).equals(textOf(copy))
                    ? null
                    : "a " + original.getClass().getName() + " would be read as another value";
        }
        return compareFields(original, copy);
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date
    private static String textOf(Object value) {
        return value instanceof Date date ? Long.toString(date.getTime()) : value.toString();
    }

    private static boolean hasComparator(Object object) {
        return (object instanceof SortedSet<?> set && set.comparator() != null)
                || (object instanceof SortedMap<?, ?> map && map.comparator() != null);
    }

    private @Nullable String compareFields(Object original, Object copy) {
        if (JdkClassAllowList.isJdk(original.getClass()) || !visited.add(copy)) {
            return null;
        }
        Set<String> ignored = ignoredByHolder;
        try {
            for (JsonField each : JsonField.of(original.getClass())) {
                if (Collections.disjoint(ignored, each.names())) {
                    Field field = each.field();
                    ignoredByHolder = each.ignoredWithin();
                    String difference = compare(FieldLayout.get(field, original), FieldLayout.get(field, copy));
                    if (difference != null) {
                        return difference + " (in " + field.getName() + ")";
                    }
                }
            }
            return null;
        } finally {
            ignoredByHolder = ignored;
        }
    }

    /** Jackson writes only the elements of a collection, but a subclass of {@code ArrayList} or the like may add state. */
    private @Nullable String compareAddedFields(Object original, Object copy) {
        Class<?> type = original.getClass();
        Class<?> base = type;
        while (!JdkClassAllowList.isJdk(base)) {
            base = Objects.requireNonNull(base.getSuperclass());
        }
        if (base == type
                || base == Object.class
                || Modifier.isAbstract(base.getModifiers())
                || JsonField.of(type).isEmpty()) {
            return null;
        }
        return type == copy.getClass()
                ? compareFields(original, copy)
                : "a " + type.getName() + " would be read as " + copy.getClass().getName() + ", without its fields";
    }

    private @Nullable String compareCollections(Collection<?> elements, Collection<?> copies) {
        if (elements.size() != copies.size()) {
            return elements.size() + " elements would be read as " + copies.size();
        }
        boolean isOrdered = !(copies instanceof Set) || copies instanceof LinkedHashSet || copies instanceof SortedSet;
        return isOrdered ? compareInOrder(elements, copies) : compareUnordered(elements, copies);
    }

    private @Nullable String compareInOrder(Collection<?> elements, Collection<?> copies) {
        Iterator<?> each = elements.iterator();
        for (Iterator<?> copy = copies.iterator(); copy.hasNext() && each.hasNext(); ) {
            String difference = compare(each.next(), copy.next());
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    /**
     * Pairs each element with an equal copy. For an element without its own {@code equals}, only checks that a copy has
     * the same class.
     */
    private @Nullable String compareUnordered(Collection<?> elements, Collection<?> copies) {
        Map<@Nullable Object, @Nullable Object> copyOf = new HashMap<>();
        Set<Class<?>> classes = new HashSet<>();
        for (Object copy : copies) {
            copyOf.put(copy, copy);
            classes.add(kindOf(copy));
        }
        for (Object element : elements) {
            String difference = null;
            if (copyOf.containsKey(element)) {
                difference = compare(element, copyOf.get(element));
            } else if (!classes.contains(kindOf(element)) || !KeyComparison.comparesIdentity(kindOf(element))) {
                difference = "a " + kindOf(element).getName() + " in a set or among the keys of a map would be read as"
                        + " an unequal object";
            }
            if (difference != null) {
                return difference;
            }
        }
        return null;
    }

    private static Class<?> kindOf(@Nullable Object element) {
        for (Class<?> kind : new Class<?>[] {Set.class, Collection.class, Map.class, Date.class}) {
            if (kind.isInstance(element)) {
                return kind;
            }
        }
        return element == null ? Void.class : element.getClass();
    }

    private Map<?, ?> withoutIgnored(Map<?, ?> map) {
        if (ignoredByHolder.isEmpty()) {
            return map;
        }
        Map<?, ?> rest = new HashMap<>(map);
        rest.keySet().removeAll(ignoredByHolder);
        return rest;
    }

    private @Nullable String compareMaps(Map<?, ?> map, Map<?, ?> copies) {
        String difference = map.size() == copies.size()
                ? compareUnordered(map.keySet(), copies.keySet())
                : map.size() + " entries of a map would be read as " + copies.size();
        for (Iterator<? extends Map.Entry<?, ?>> each = map.entrySet().iterator();
                difference == null && each.hasNext(); ) {
            Map.Entry<?, ?> entry = each.next();
            difference = compare(entry.getValue(), copies.get(entry.getKey()));
        }
        return difference;
    }
}
