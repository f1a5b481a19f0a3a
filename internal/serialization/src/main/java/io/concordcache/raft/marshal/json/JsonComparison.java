package io.concordcache.raft.marshal.json;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.copy.JsonTrees;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.IterationOrder;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.key.KeyComparison;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.Instant;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Properties;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds a part of a value that a JSON round trip changed, such as a subclass read as its base class, an {@code Object}
 * field read as a map, or a truncated time. The finding describes the change.
 */
final class JsonComparison extends GraphComparison<String> {
    /** Maps each copy to the original that it matches or is being compared with. */
    private final IdentityHashMap<Object, Object> visited = new IdentityHashMap<>();

    /** The properties that the current field ignores in the objects it holds. */
    private Set<String> ignoredByHolder = Set.of();

    /** Whether lookups, order, nanoseconds and the contents of the JDK's holders count too. */
    private final boolean isExact;

    private JsonComparison(boolean isExact) {
        this.isExact = isExact;
    }

    /** Returns whether the copy has the same data, although it may behave differently. A cache accepts every such value. */
    static boolean hasSameData(Object original, @Nullable Object copy) {
        return new JsonComparison(false).compare(original, copy) != Result.DIFFERENT;
    }

    /**
     * Describes the first difference, or returns null if there is none outside the parts that Jackson annotations
     * ignore.
     */
    static @Nullable String firstDifference(Object original, @Nullable Object copy) {
        JsonComparison comparison = new JsonComparison(true);
        return comparison.compare(original, copy) == Result.DIFFERENT
                ? Objects.requireNonNullElse(comparison.finding, "a collection would be read with another size")
                : null;
    }

    /** Returns whether a class in a value has a transient field, or a Jackson annotation, which may leave out a field. */
    static boolean mayOmitFields(Object value, @Nullable Object copy) {
        JsonComparison comparison = new JsonComparison(true);
        return comparison.compare(value, copy) == Result.DIFFERENT
                || comparison.visited.keySet().stream()
                        .map(Object::getClass)
                        .distinct()
                        .anyMatch(type -> !Enum.class.isAssignableFrom(type)
                                && (JsonField.hasJacksonAnnotations(type)
                                        || FieldLayout.of(type).hasTransientData()));
    }

    private Result differs(String how) {
        finding = how;
        return Result.DIFFERENT;
    }

    @Override
    protected Result compare(@Nullable Object original, @Nullable Object copy) {
        if (original == null) {
            return copy == null || Optional.empty().equals(copy)
                    ? Result.EQUAL
                    : differs("null would be read as a default value");
        } else if (copy == null) {
            return differs("a " + original.getClass().getName() + " would be read as null");
        } else if (kindOf(original) != kindOf(copy) || hasComparator(original) != hasComparator(copy)) {
            return differs("a " + original.getClass().getName() + (hasComparator(original) ? " with a comparator" : "")
                    + " would be read as " + copy.getClass().getName());
        } else if (JsonTrees.isNode(original.getClass())) {
            String difference = JsonTrees.findDifference(original, copy, "");
            return difference == null ? Result.EQUAL : differs("it would change " + difference);
        } else if (isExact && original instanceof Properties properties && losesDefaults(properties, copy)) {
            return differs("Properties would be read without their defaults");
        } else if (original instanceof Collection<?> elements && copy instanceof Collection<?> copies) {
            Result result = compareCollections(elements, copies);
            return result == Result.DIFFERENT ? result : compareAddedFields(original, copy);
        } else if (original instanceof Object[] elements && copy instanceof Object[] copies) {
            return compareCollections(Arrays.asList(elements), Arrays.asList(copies));
        } else if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> copies) {
            Result result = compareLookups(map.keySet(), map::containsKey, copies::containsKey);
            result = result == Result.DIFFERENT ? result : compareMaps(withoutIgnored(map), withoutIgnored(copies));
            return result == Result.DIFFERENT ? result : compareAddedFields(original, copy);
        } else if (original instanceof Optional<?> optional && copy instanceof Optional<?> other) {
            return compare(optional.orElse(null), other.orElse(null));
        } else if (isExact
                && original instanceof AtomicReference<?> reference
                && copy instanceof AtomicReference<?> other) {
            return compare(reference.get(), other.get());
        } else if (isExact
                && original instanceof Map.Entry<?, ?> entry
                && copy instanceof Map.Entry<?, ?> other
                && JdkClassAllowList.isJdk(original.getClass())) {
            Result result = compare(entry.getKey(), other.getKey());
            return result == Result.DIFFERENT ? result : compare(entry.getValue(), other.getValue());
        } else if (original.getClass().isArray()) {
            return Objects.deepEquals(original, copy)
                    ? Result.EQUAL
                    : differs("an array would be read with other elements");
        } else if (original instanceof Calendar calendar && copy instanceof Calendar other) {
            return calendar.compareTo(other) == 0 && calendar.getTimeZone().hasSameRules(other.getTimeZone())
                    ? Result.EQUAL
                    : differs("a Calendar would be read with another time or zone");
        } else if (ImmutableTypes.isLeaf(original) || original instanceof Date) {
            return textOf(original).equals(textOf(copy))
                    ? Result.EQUAL
                    : differs("a " + original.getClass().getName() + " would be read as another value");
        }
        return compareFields(original, copy);
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date
    private String textOf(Object value) {
        if (value instanceof Date date) {
            // Only Timestamp has nanoseconds, and the other java.sql classes do not support toInstant.
            boolean hasNanos = isExact && date.getClass().getName().equals("java.sql.Timestamp");
            return (hasNanos ? date.toInstant() : Instant.ofEpochMilli(date.getTime())).toString();
        }
        return value.toString();
    }

    private static boolean losesDefaults(Properties properties, Object copy) {
        Set<?> kept = copy instanceof Properties other ? other.stringPropertyNames() : Set.of();
        return properties.stringPropertyNames().stream()
                .anyMatch(name -> !properties.containsKey(name) && !kept.contains(name));
    }

    /** Tests the behaviour and not the class, because a view hides the class of a case-insensitive or identity map. */
    private Result compareLookups(Collection<?> keys, Predicate<Object> inOriginal, Predicate<Object> inCopy) {
        for (Object key : keys) {
            if (isExact && key instanceof String text && inCopy.test(text)) {
                for (String probe : List.of(
                        text.toLowerCase(Locale.ROOT),
                        text.toUpperCase(Locale.ROOT),
                        String.valueOf(text.toCharArray()))) {
                    if (inOriginal.test(probe) != inCopy.test(probe)) {
                        return differs(
                                "a set or map that ignores case or compares identity would be read as an ordinary one");
                    }
                }
            }
        }
        return Result.EQUAL;
    }

    private boolean hasComparator(Object object) {
        return (object instanceof SortedSet<?> set && set.comparator() != null)
                || (object instanceof SortedMap<?, ?> map && map.comparator() != null)
                || (isExact && object instanceof PriorityQueue<?> queue && queue.comparator() != null);
    }

    @SuppressWarnings("ReferenceEquality") // identity is intended
    private Result compareFields(Object original, Object copy) {
        if (JdkClassAllowList.isJdk(original.getClass()) || visited.put(copy, original) == original) {
            return Result.EQUAL;
        }
        Set<String> ignored = ignoredByHolder;
        try {
            for (JsonField each : JsonField.of(original.getClass())) {
                if (Collections.disjoint(ignored, each.names())) {
                    Field field = each.field();
                    ignoredByHolder = each.ignoredWithin();
                    Result result = compare(FieldLayout.get(field, original), FieldLayout.get(field, copy));
                    if (result == Result.DIFFERENT) {
                        visited.remove(copy);
                        return differs(finding + " (in " + field.getName() + ")");
                    }
                }
            }
            return Result.EQUAL;
        } finally {
            ignoredByHolder = ignored;
        }
    }

    /** Jackson writes only the elements of a collection, but a subclass of {@code ArrayList} or the like may add state. */
    private Result compareAddedFields(Object original, Object copy) {
        Class<?> type = original.getClass();
        Class<?> base = type;
        while (!JdkClassAllowList.isJdk(base)) {
            base = Objects.requireNonNull(base.getSuperclass());
        }
        if (base == type
                || base == Object.class
                || Modifier.isAbstract(base.getModifiers())
                || JsonField.of(type).isEmpty()) {
            return Result.EQUAL;
        }
        return type == copy.getClass()
                ? compareFields(original, copy)
                : differs("a " + type.getName() + " would be read as "
                        + copy.getClass().getName() + ", without its fields");
    }

    private Result compareCollections(Collection<?> elements, Collection<?> copies) {
        if (elements.size() != copies.size()) {
            return differs(elements.size() + " elements would be read as " + copies.size());
        }
        if (isExact && elements instanceof PriorityQueue && copies instanceof Deque) {
            return differs(
                    "a priority queue would be read as " + copies.getClass().getName());
        }
        Result result =
                elements instanceof Set ? compareLookups(elements, elements::contains, copies::contains) : Result.EQUAL;
        if (result == Result.DIFFERENT) {
            return result;
        }
        boolean isOrdered = !(copies instanceof Set)
                || copies instanceof LinkedHashSet
                || copies instanceof SortedSet
                || (isExact && IterationOrder.isDefined(elements));
        return isOrdered ? compareInOrder(elements, copies) : compareUnordered(elements, copies);
    }

    /** Pairs each element with an equal copy or, if it has no {@code equals}, with a copy that has the same fields. */
    private Result compareUnordered(Collection<?> elements, Collection<?> copies) {
        Map<@Nullable Object, @Nullable Object> copyOf = new HashMap<>();
        Candidates withoutEquals = new Candidates();
        Set<Class<?>> classesWithoutEquals = new HashSet<>();
        for (Object copy : copies) {
            copyOf.put(copy, copy);
            if (copy != null && KeyComparison.comparesIdentity(kindOf(copy))) {
                withoutEquals.add(copy);
                classesWithoutEquals.add(kindOf(copy));
            }
        }
        for (Object element : elements) {
            if (copyOf.containsKey(element)) {
                if (compare(element, copyOf.get(element)) == Result.DIFFERENT) {
                    return Result.DIFFERENT;
                }
            } else if (element == null
                    || (isExact
                            ? removeMatch(element, withoutEquals.like(element)) == Result.DIFFERENT
                            : !classesWithoutEquals.contains(kindOf(element)))) {
                return differs("a " + kindOf(element).getName()
                        + " in a set or among the keys of a map would be read as" + " an unequal object");
            }
        }
        return Result.EQUAL;
    }

    /** Hashes the compared strings, numbers and other immutable values that an object holds directly. */
    @Override
    protected int shallowHash(@Nullable Object element) {
        int hash = 0;
        if (element != null && !element.getClass().isArray() && !JdkClassAllowList.isJdk(element.getClass())) {
            for (JsonField each : JsonField.of(element.getClass())) {
                Object value = FieldLayout.get(each.field(), element);
                if (value != null
                        && ImmutableTypes.isLeaf(value)
                        && Collections.disjoint(ignoredByHolder, each.names())) {
                    hash = 31 * hash + textOf(value).hashCode();
                }
            }
        }
        return hash;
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
        Map<?, ?> rest = IterationOrder.isDefined(map.keySet()) ? new LinkedHashMap<>(map) : new HashMap<>(map);
        rest.keySet().removeAll(ignoredByHolder);
        return rest;
    }

    private Result compareMaps(Map<?, ?> map, Map<?, ?> copies) {
        Result result = map.size() == copies.size()
                ? compareUnordered(map.keySet(), copies.keySet())
                : differs(map.size() + " entries of a map would be read as " + copies.size());
        if (isExact
                && result != Result.DIFFERENT
                && IterationOrder.isDefined(map.keySet())
                && compareInOrder(map.keySet(), copies.keySet()) == Result.DIFFERENT) {
            return differs("a " + map.getClass().getName() + " would be read in another order");
        }
        for (Iterator<? extends Map.Entry<?, ?>> each = map.entrySet().iterator();
                result != Result.DIFFERENT && each.hasNext(); ) {
            Map.Entry<?, ?> entry = each.next();
            result = compare(entry.getValue(), copies.get(entry.getKey()));
        }
        return result;
    }
}
