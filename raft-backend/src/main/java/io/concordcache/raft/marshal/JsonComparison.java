package io.concordcache.raft.marshal;

import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Calendar;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Map;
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

    private JsonComparison() {}

    /** Describes the first difference; null if there is none. A part that is null in the copy was omitted on purpose. */
    static @Nullable String firstDifference(Object original, @Nullable Object copy) {
        return copy == null ? "it would be read as null" : new JsonComparison().compare(original, copy);
    }

    private @Nullable String compare(@Nullable Object original, @Nullable Object copy) {
        if (original == null || copy == null) {
            return copy == null || copy instanceof Optional ? null : "null would be read as a default value";
        } else if (kindOf(original) != kindOf(copy) || hasComparator(original) != hasComparator(copy)) {
            return "a " + original.getClass().getName() + (hasComparator(original) ? " with a comparator" : "")
                    + " would be read as " + copy.getClass().getName();
        } else if (original instanceof Collection<?> elements && copy instanceof Collection<?> copies) {
            boolean isOrdered = !(copy instanceof Set) || copy instanceof LinkedHashSet || copy instanceof SortedSet;
            if (elements.size() != copies.size()) {
                return elements.size() + " elements would be read as " + copies.size();
            }
            return isOrdered ? compareInOrder(elements, copies) : compareClasses(elements, copies);
        } else if (original instanceof Object[] elements && copy instanceof Object[] copies) {
            return compareInOrder(Arrays.asList(elements), Arrays.asList(copies));
        } else if (original instanceof Map<?, ?> map && copy instanceof Map<?, ?> copies) {
            return compareMaps(map, copies);
        } else if (original instanceof Optional<?> optional && copy instanceof Optional<?> other) {
            return compare(optional.orElse(null), other.orElse(null));
        } else if (ImmutableTypes.isLeaf(original) || original instanceof Date || original instanceof Calendar) {
            return textOf(original).equals(textOf(copy))
                    ? null
                    : "a " + original.getClass().getName() + " would be read as another value";
        }
        return original.getClass().isArray() || JdkClasses.isJdk(original.getClass()) || !visited.add(original)
                ? null
                : compareFields(original, copy);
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
        for (Field field : FieldLayout.of(original.getClass()).all()) {
            String difference = Modifier.isTransient(field.getModifiers())
                    ? null
                    : compare(FieldLayout.get(field, original), FieldLayout.get(field, copy));
            if (difference != null && !isIgnored(field, original.getClass())) {
                return difference + " (in " + field.getName() + ")";
            }
        }
        return null;
    }

    private static boolean isIgnored(Field field, Class<?> owner) {
        JsonIgnoreProperties listed = owner.getAnnotation(JsonIgnoreProperties.class);
        String accessor = "(?i)(get|is|set)?" + Pattern.quote(field.getName());
        return field.isAnnotationPresent(JsonIgnore.class)
                || (listed != null && Arrays.asList(listed.value()).contains(field.getName()))
                || Arrays.stream(field.getDeclaringClass().getDeclaredMethods())
                        .anyMatch(method -> method.isAnnotationPresent(JsonIgnore.class)
                                && method.getName().matches(accessor));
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

    /** The order may differ, so only the classes of the elements are compared. */
    private static @Nullable String compareClasses(Collection<?> elements, Collection<?> copies) {
        Set<Class<?>> classes = Collections.newSetFromMap(new IdentityHashMap<>());
        copies.forEach(copy -> classes.add(kindOf(copy)));
        for (Object element : copies.isEmpty() ? copies : elements) {
            if (!classes.contains(kindOf(element))) {
                return "a " + kindOf(element).getName() + " in a set or among the keys of a map would be read as"
                        + " another class";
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
        String difference = compareClasses(map.keySet(), copies.keySet());
        for (Iterator<? extends Map.Entry<?, ?>> each = map.entrySet().iterator();
                difference == null && each.hasNext(); ) {
            Map.Entry<?, ?> entry = each.next();
            difference = compare(entry.getValue(), copies.get(entry.getKey()));
        }
        return difference;
    }
}
