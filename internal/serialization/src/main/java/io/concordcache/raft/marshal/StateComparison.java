package io.concordcache.raft.marshal;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.GraphComparison;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.time.temporal.Temporal;
import java.util.Calendar;
import java.util.Collection;
import java.util.Date;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Compares the non-transient state that two owners hold in a field. If in doubt, it differs. */
final class StateComparison extends GraphComparison<Void> {
    /** The JDK's locks, loggers and listener lists, whose state is not data. */
    private static final List<String> HELPER_PACKAGES = List.of(
            "java.util.concurrent.locks",
            "java.util.logging",
            "sun.util.logging.internal",
            "jdk.internal.logger",
            "java.beans");

    private final IdentityHashMap<Object, Object> paired = new IdentityHashMap<>();
    private final Predicate<Object> alwaysDiffers;
    private boolean includesTransients;

    private StateComparison(Predicate<Object> alwaysDiffers) {
        this.alwaysDiffers = alwaysDiffers;
    }

    static boolean isSame(Field field, Object owner, Object copy) {
        return new StateComparison(part -> false).matches(field, owner, copy);
    }

    /** Like {@link #isSame}, but a time differs, because the next constructor call may read another one from the clock. */
    static boolean isInitial(Field field, Object owner, Object constructed) {
        return new StateComparison(part -> part instanceof Temporal || part instanceof Date || part instanceof Calendar)
                .matches(field, owner, constructed);
    }

    /** Returns whether the copy has all the state of the original, even that of transient fields. */
    static boolean isExactCopy(Object original, Object copy) {
        StateComparison comparison = new StateComparison(part -> false);
        comparison.includesTransients = true;
        try {
            return comparison.compare(original, copy) == Result.EQUAL;
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }

    private boolean matches(Field field, Object owner, Object other) {
        paired.put(owner, other);
        try {
            return compare(FieldLayout.get(field, owner), FieldLayout.get(field, other)) == Result.EQUAL;
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is intended
    protected Result compare(@Nullable Object part, @Nullable Object copy) {
        if (part == copy) {
            return Result.EQUAL;
        } else if (part == null
                || copy == null
                || part.getClass() != copy.getClass()
                || alwaysDiffers.test(part)
                || HibernateObjects.isLazy(part)) {
            return Result.DIFFERENT;
        } else if (ImmutableTypes.isLeaf(part)) {
            return equalIf(
                    part instanceof Enum ? part.equals(copy) : part.toString().equals(copy.toString()));
        } else if (paired.put(part, copy) == copy) {
            return Result.EQUAL;
        }
        Result result = compareContent(part, copy);
        if (!part.getClass().isArray() && !JdkClassAllowList.isJdk(part.getClass())) {
            for (Field field : FieldLayout.of(part.getClass()).all()) {
                if (result == Result.EQUAL && (includesTransients || !Modifier.isTransient(field.getModifiers()))) {
                    result = compare(FieldLayout.get(field, part), FieldLayout.get(field, copy));
                }
            }
        }
        return result;
    }

    private Result compareContent(Object part, Object copy) {
        Class<?> type = part.getClass();
        Collection<?> elements = elements(part);
        if (elements != null) {
            return compareInOrder(elements, Objects.requireNonNull(elements(copy)));
        } else if (type.isArray() || part instanceof Date) {
            return equalIf(Objects.deepEquals(part, copy));
        } else if (!JdkClassAllowList.isJdk(type) && !FieldLayout.of(type).isOpaque()) {
            return Result.EQUAL;
        }
        return equalIf(type == Object.class
                || HELPER_PACKAGES.contains(type.getPackageName())
                || part instanceof Semaphore
                || part instanceof ThreadLocal
                || part instanceof Random
                || part.equals(copy)
                || part.toString().equals(copy.toString()));
    }

    private static Result equalIf(boolean isEqual) {
        return isEqual ? Result.EQUAL : Result.DIFFERENT;
    }

    @Override
    protected int shallowHash(@Nullable Object part) {
        return 0; // all elements are compared in order
    }
}
