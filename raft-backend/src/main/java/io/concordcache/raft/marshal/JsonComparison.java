package io.concordcache.raft.marshal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonIgnoreType;
import java.lang.reflect.AnnotatedElement;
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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds a part of a value that a round trip through JSON has changed, such as a subclass read as its base class, an
 * object in a field of type {@code Object} read as a map, or a truncated time. An instance serves one comparison.
 */
final class JsonComparison {
    private final Set<Object> visited = Collections.newSetFromMap(new IdentityHashMap<>());

    /** The properties that the field being compared ignores in the objects that it holds. */
    private List<String> ignoredByHolder = List.of();

    private JsonComparison() {}

    /** Describes the first difference; null if there is none, or only in parts that Jackson's annotations ignore. */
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
            return compareCollections(elements, copies);
        } else if (original instanceof Object[] elements && copy instanceof Object[] copies) {
            return compareCollections(Arrays.asList(elements), Arrays.asList(copies));
        } else if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> copies) {
            return compareMaps(map, copies);
        } else if (original instanceof Optional<?> optional && copy instanceof Optional<?> other) {
            return compare(optional.orElse(null), other.orElse(null));
        } else if (original.getClass().isArray()) {
            return Objects.deepEquals(original, copy) ? null : "an array would be read with other elements";
        } else if (ImmutableTypes.isLeaf(original) || original instanceof Date || original instanceof Calendar) {
            return textOf(original).equals(textOf(copy))
                    ? null
                    : "a " + original.getClass().getName() + " would be read as another value";
        }
        return JdkClasses.isJdk(original.getClass()) || !visited.add(original) ? null : compareFields(original, copy);
    }

    @SuppressWarnings("JavaUtilDate") // applications have them
    private static String textOf(Object value) {
        if (value instanceof Calendar calendar) {
            return calendar.getTimeInMillis() + " " + calendar.getTimeZone().getRawOffset();
        }
        return value instanceof Date date ? Long.toString(date.getTime()) : value.toString();
    }

    private static boolean hasComparator(Object object) {
        return (object instanceof SortedSet<?> set && set.comparator() != null)
                || (object instanceof SortedMap<?, ?> map && map.comparator() != null);
    }

    private @Nullable String compareFields(Object original, Object copy) {
        List<String> ignored = ignoredByHolder;
        try {
            for (Field field : FieldLayout.of(original.getClass()).all()) {
                if (Modifier.isTransient(field.getModifiers()) || ignored.contains(field.getName())) {
                    continue;
                }
                ignoredByHolder = ignoredProperties(field);
                String difference = compare(FieldLayout.get(field, original), FieldLayout.get(field, copy));
                if (difference != null && !isIgnored(field, original.getClass())) {
                    return difference + " (in " + field.getName() + ")";
                }
            }
            return null;
        } finally {
            ignoredByHolder = ignored;
        }
    }

    private static List<String> ignoredProperties(AnnotatedElement element) {
        JsonIgnoreProperties listed = element.getAnnotation(JsonIgnoreProperties.class);
        return listed == null ? List.of() : List.of(listed.value());
    }

    private static boolean isIgnored(Field field, Class<?> owner) {
        String accessor = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
        for (Class<?> type = owner; type != null; type = type.getSuperclass()) {
            if (ignoredProperties(type).contains(field.getName())
                    || Arrays.stream(type.getDeclaredMethods())
                            .anyMatch(method -> method.isAnnotationPresent(JsonIgnore.class)
                                    && method.getName().matches(accessor))) {
                return true;
            }
        }
        return field.isAnnotationPresent(JsonIgnore.class) || field.getType().isAnnotationPresent(JsonIgnoreType.class);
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

    /** Pairs each element with the copy that equals it. Without an {@code equals}, only its class is looked for. */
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
