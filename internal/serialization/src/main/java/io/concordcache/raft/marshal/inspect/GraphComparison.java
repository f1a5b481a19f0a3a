package io.concordcache.raft.marshal.inspect;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Walks an object graph and its deserialized copy side by side, and pairs the elements of their containers. A subclass
 * decides which fields count and what is a difference. Each instance handles one comparison.
 *
 * @param <F> what is recorded about a difference
 */
public abstract class GraphComparison<F> {
    /** Ordered from best to worst. */
    protected enum Result {
        EQUAL,
        SAME_CONTENT,
        DIFFERENT;

        public Result and(Result other) {
            return compareTo(other) >= 0 ? this : other;
        }
    }

    /** What the subclass has recorded about the difference, if any. */
    protected @Nullable F finding;

    protected GraphComparison() {}

    protected abstract Result compare(@Nullable Object part, @Nullable Object copy);

    /** Returns a hash code that a part is expected to share with its copy, even if it has no {@code equals}. */
    protected abstract int shallowHash(@Nullable Object part);

    /** Returns a container's elements, or null for any other object. */
    public static @Nullable List<@Nullable Object> elements(Object part) {
        if (part instanceof Object[] array) {
            return Arrays.asList(array);
        } else if (part instanceof Collection<?> collection) {
            return new ArrayList<>(collection);
        } else if (part instanceof Map<?, ?> map) {
            return new ArrayList<>(map.entrySet());
        } else if (part instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        return part instanceof Optional<?> optional ? Arrays.asList(optional.orElse(null), null) : null;
    }

    /** Stops at the first difference. */
    protected final Result compareInOrder(Collection<?> elements, Collection<?> copies) {
        Result result = elements.size() == copies.size() ? Result.EQUAL : Result.DIFFERENT;
        Iterator<?> element = elements.iterator();
        Iterator<?> copy = copies.iterator();
        while (result != Result.DIFFERENT && copy.hasNext() && element.hasNext()) {
            result = result.and(compare(element.next(), copy.next()));
        }
        return result;
    }

    /** Removes a copy that matches the element. Only the last attempt leaves a finding. */
    protected final Result removeMatch(@Nullable Object element, List<?> copies) {
        F before = finding;
        for (int i = copies.size() - 1; i >= 0; i--) {
            finding = before;
            Result match = compare(element, copies.get(i));
            if (match != Result.DIFFERENT) {
                copies.remove(i);
                return match;
            }
        }
        return Result.DIFFERENT;
    }

    /** The unpaired elements in the copy of an unordered container. */
    protected final class Candidates {
        private final Map<Integer, List<@Nullable Object>> byHash = new HashMap<>();

        public Candidates() {}

        public void add(@Nullable Object copy) {
            like(copy).add(copy);
        }

        /** Returns the modifiable list of those with the shallow hash of this element. */
        public List<@Nullable Object> like(@Nullable Object element) {
            return byHash.computeIfAbsent(shallowHash(element), hash -> new ArrayList<>());
        }
    }
}
