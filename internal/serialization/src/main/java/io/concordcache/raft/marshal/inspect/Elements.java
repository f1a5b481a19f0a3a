package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Array;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The contents of an array, list, set or map.
 *
 * @param values the elements, or a map's keys and values in turn
 * @param container creates a similar container from such values; a sorted one has the natural order
 */
public record Elements(List<@Nullable Object> values, Function<List<@Nullable Object>, Object> container) {
    /** Returns null for any other object. */
    @SuppressWarnings("JdkObsolete") // a copy must fit the application's field
    public static @Nullable Elements of(Object part) {
        List<@Nullable Object> values = new ArrayList<>();
        if (part instanceof List<?> list) {
            values.addAll(list);
            return new Elements(values, all -> part instanceof LinkedList ? new LinkedList<>(all) : all);
        } else if (part instanceof Set<?> set) {
            values.addAll(set);
            return new Elements(
                    values, all -> part instanceof SortedSet ? new TreeSet<>(all) : new LinkedHashSet<>(all));
        } else if (part instanceof Map<?, ?> map) {
            map.forEach((key, value) -> {
                values.add(key);
                values.add(value);
            });
            return new Elements(
                    values, all -> fill(part instanceof SortedMap ? new TreeMap<>() : new LinkedHashMap<>(), all));
        } else if (!part.getClass().isArray()) {
            return null;
        }
        for (int i = 0; i < Array.getLength(part); i++) {
            values.add(Array.get(part, i));
        }
        return new Elements(values, all -> array(part.getClass().getComponentType(), all));
    }

    /** Puts keys and values in turn into a map, and returns it. */
    public static Object fill(Map<@Nullable Object, @Nullable Object> map, List<@Nullable Object> values) {
        for (int i = 0; i < values.size(); i += 2) {
            map.put(values.get(i), values.get(i + 1));
        }
        return map;
    }

    private static Object array(Class<?> component, List<@Nullable Object> values) {
        Object array = Array.newInstance(component, values.size());
        for (int i = 0; i < values.size(); i++) {
            Array.set(array, i, values.get(i));
        }
        return array;
    }
}
