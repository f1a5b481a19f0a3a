package io.concordcache.raft.marshal.inspect;

import java.util.Collection;
import java.util.Comparator;
import java.util.Spliterator;
import java.util.concurrent.CopyOnWriteArraySet;
import org.jspecify.annotations.Nullable;

/** Inspects the order of a collection through its spliterator, which the JDK's views take from the backing collection. */
public final class IterationOrder {
    private IterationOrder() {}

    /** Returns whether callers may rely on the order, as with a {@code LinkedHashSet} but not a {@code HashSet}. */
    public static boolean isDefined(Collection<?> elements) {
        return elements instanceof CopyOnWriteArraySet
                || elements.spliterator().hasCharacteristics(Spliterator.ORDERED);
    }

    /** Returns whether the collection is sorted by another order than the natural one. */
    public static boolean hasComparator(Collection<?> elements) {
        Spliterator<?> each = elements.spliterator();
        Comparator<?> comparator = each.hasCharacteristics(Spliterator.SORTED) ? each.getComparator() : null;
        return comparator != null && !comparator.equals(Comparator.naturalOrder());
    }

    /** Returns whether the elements are in strictly ascending natural order. */
    public static boolean isAscending(Collection<?> elements) {
        @Nullable Object[] all = elements.toArray();
        for (int i = 1; i < all.length; i++) {
            if (!isLess(all[i - 1], all[i])) {
                return false;
            }
        }
        return true;
    }

    @SuppressWarnings("unchecked") // a mismatch is caught
    private static boolean isLess(@Nullable Object one, @Nullable Object other) {
        try {
            return one instanceof Comparable && other != null && ((Comparable<Object>) one).compareTo(other) < 0;
        } catch (ClassCastException e) {
            return false;
        }
    }
}
