package io.concordcache.raft.marshal.inspect;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls an application's {@code equals} with modified copies. A copy may be incomplete or invalid, so one for which the
 * application's code throws counts as unequal.
 */
public final class EqualsProbe {
    private EqualsProbe() {}

    public static boolean areEqual(Object original, @Nullable Object copy) {
        return holds(() -> copy != null && original.equals(copy));
    }

    /** Returns whether the copy can be created, and {@code equals} holds in both directions. */
    public static boolean areMutuallyEqual(Object original, Supplier<Object> copier) {
        return holds(() -> {
            Object copy = copier.get();
            return original.equals(copy) && copy.equals(original);
        });
    }

    /**
     * Returns whether the original equals a copy in which one field is replaced. Returns false if that changes nothing,
     * as when a record's constructor normalizes the replacement.
     *
     * @param values the field values of the original, or of an equal object
     */
    public static boolean ignoresChange(
            Object original,
            ObjectShape shape,
            List<@Nullable Object> values,
            int field,
            @Nullable Object replacement) {
        return holds(() -> {
            Object copy = shape.tryCreate(
                    replaced(values, field, replacement), Runtime.version().feature());
            return copy != null
                    && !Arrays.deepEquals(values.toArray(), shape.read(copy).toArray())
                    && original.equals(copy);
        });
    }

    /** Returns a copy of the list with one value replaced. */
    public static List<@Nullable Object> replaced(List<@Nullable Object> values, int index, @Nullable Object value) {
        List<@Nullable Object> copy = new ArrayList<>(values);
        copy.set(index, value);
        return copy;
    }

    /** Evaluates a condition that runs application code. */
    static boolean holds(BooleanSupplier condition) {
        try {
            return condition.getAsBoolean();
        } catch (RuntimeException | StackOverflowError e) {
            return false;
        }
    }
}
