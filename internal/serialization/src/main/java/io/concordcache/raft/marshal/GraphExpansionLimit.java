package io.concordcache.raft.marshal;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the expanded size of an object graph's collections, counting a shared object each time it is referenced.
 *
 * <p>Fifty nested sets that each hold two references to the next take a few hundred bytes, but hashing the outermost
 * visits 2<sup>50</sup> elements, and deserializing a set hashes its elements. Limits on depth or references do not
 * prevent this; a limit on the expanded size does, because that size bounds the cost of hashing. It covers JDK
 * collections, maps, entries, optionals and object arrays, but not application classes that hash their own structures.
 */
final class GraphExpansionLimit {
    private final IdentityHashMap<Object, Integer> sizes = new IdentityHashMap<>();
    private final DepthLimit limit;
    private int depth;
    private int measured;

    GraphExpansionLimit(DepthLimit limit) {
        this.limit = limit;
    }

    /**
     * Measures an object that has just been read, before its containers are complete.
     *
     * @throws MarshalException if its expanded size exceeds {@link GraphLimits#REFERENCES}
     */
    void afterReading(Object object) {
        if (isContainer(object)) {
            sizes.put(object, sum(object, this::knownSize));
        }
    }

    /**
     * Measures an object that is about to be written, including its contents.
     *
     * @throws MarshalException if its expanded size exceeds {@link GraphLimits#REFERENCES}
     */
    void beforeWriting(Object object) {
        measure(object);
    }

    /** Returns the number of direct references in a JDK container, or 0 for any other object. */
    static int elementsIn(Object object) {
        if (!isContainer(object)) {
            return 0;
        } else if (object instanceof Object[] array) {
            return array.length;
        } else if (object instanceof Collection<?> collection) {
            return collection.size();
        } else if (object instanceof Map<?, ?> map) {
            return (int) Math.min(Integer.MAX_VALUE, 2L * map.size());
        }
        return object instanceof Optional ? 1 : 2;
    }

    /** Returns the recorded size; 0 for a non-container, or for an enclosing container that is still being read. */
    private int knownSize(@Nullable Object element) {
        return element != null && isContainer(element) ? sizes.getOrDefault(element, 0) : 0;
    }

    private int measure(@Nullable Object element) {
        if (element == null || !isContainer(element)) {
            return 0;
        }
        Integer known = sizes.get(element);
        if (known != null) {
            return known;
        }
        if (++depth > limit.written()) {
            throw limit.exceeded();
        }
        sizes.put(element, 0);
        int size = sum(element, this::measure);
        sizes.put(element, size);
        depth--;
        return size;
    }

    private int sum(Object container, ToIntFunction<@Nullable Object> sizeOf) {
        int size = 0;
        if (container instanceof Object[] array) {
            for (Object element : array) {
                size = plus(size, sizeOf.applyAsInt(element));
            }
        } else if (container instanceof Collection<?> collection) {
            for (Object element : collection) {
                size = plus(size, sizeOf.applyAsInt(element));
            }
        } else if (container instanceof Map<?, ?> map) {
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                size = plus(plus(size, sizeOf.applyAsInt(entry.getKey())), sizeOf.applyAsInt(entry.getValue()));
            }
        } else if (container instanceof Map.Entry<?, ?> entry) {
            size = plus(plus(size, sizeOf.applyAsInt(entry.getKey())), sizeOf.applyAsInt(entry.getValue()));
        } else if (container instanceof Optional<?> optional && optional.isPresent()) {
            size = plus(size, sizeOf.applyAsInt(optional.get()));
        }
        return size;
    }

    private int plus(int size, int element) {
        if (++measured > GraphLimits.MEASURED) {
            throw GraphLimits.exceeded("more elements in collection views", GraphLimits.MEASURED);
        }
        int sum = size + 1 + element;
        if (sum > GraphLimits.REFERENCES) {
            throw GraphLimits.exceeded(
                    "more references (counting shared ones at each occurrence)", GraphLimits.REFERENCES);
        }
        return sum;
    }

    private static boolean isContainer(Object object) {
        if (object instanceof Object[] || object instanceof Optional) {
            return true;
        }
        return (object instanceof Collection || object instanceof Map || object instanceof Map.Entry)
                && object.getClass().getClassLoader() == null;
    }
}
