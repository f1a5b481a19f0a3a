package io.concordcache.annotations.key;

import io.concordcache.raft.marshal.inspect.Elements;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import java.util.ArrayList;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/** Copies the mutable parts of a key argument: arrays, dates, the JDK's collections, and beans with {@code equals}. */
public final class ArgumentCopier {
    /** With the next limit, bounds the work for an entity that references a large or cyclic graph. */
    private static final int MAX_DEPTH = 8;

    private int remainingCopies = 10_000;

    private ArgumentCopier() {}

    /** Returns a copy, which shares the parts that cannot be copied. */
    public static @Nullable Object copy(@Nullable Object argument) {
        return new ArgumentCopier().copy(argument, 0);
    }

    @SuppressWarnings("JavaUtilDate") // the application's type
    private @Nullable Object copy(@Nullable Object part, int depth) {
        if (part == null || depth > MAX_DEPTH || remainingCopies <= 0 || isSpecialContainer(part)) {
            return part;
        } else if (part instanceof Date date) {
            return date.clone();
        } else if (part instanceof Calendar calendar) {
            return calendar.clone();
        }
        try {
            ObjectShape bean = BeanShapes.of(part.getClass());
            if (bean != null) {
                return bean.create(copyAll(bean.read(part), depth));
            }
            Elements elements = Elements.of(part);
            return elements == null ? part : elements.container().apply(copyAll(elements.values(), depth));
        } catch (RuntimeException copyDoesNotFit) {
            return part;
        }
    }

    private List<@Nullable Object> copyAll(List<@Nullable Object> parts, int depth) {
        remainingCopies--;
        List<@Nullable Object> copies = new ArrayList<>(parts.size());
        for (Object part : parts) {
            copies.add(copy(part, depth + 1));
        }
        return copies;
    }

    /** Reading a lazy collection would load it, and a copy would lose a comparator. */
    private static boolean isSpecialContainer(Object part) {
        return ((part instanceof Collection || part instanceof Map)
                        && part.getClass().getClassLoader() != null)
                || (part instanceof SortedSet<?> set && set.comparator() != null)
                || (part instanceof SortedMap<?, ?> map && map.comparator() != null);
    }
}
