package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a field with data that a deserialized copy of a value lacks. A transient field has data only if it affects the value's <i>stored form</i>, such as
 * its database columns; otherwise it is a helper, such as a lock or a cached hash code. Each instance handles one value.
 */
public final class LostFieldFinder {
    private final Object original;
    private final Function<Object, @Nullable Object> storedForm;
    private final Map<Field, List<Object>> owners;

    /** @param storedForm returns a form with {@code equals} that later changes of its argument do not affect, or null if it cannot */
    public LostFieldFinder(Object original, Function<Object, @Nullable Object> storedForm) {
        this.original = original;
        this.storedForm = storedForm;
        owners = OmittedFields.ownersIn(original);
    }

    /**
     * Describes a lost field with its class, the cause and the remedy.
     *
     * @param copy is changed, and must not be used afterwards; null if deserialization has failed
     * @return null if the copy has all data
     */
    public @Nullable String findIn(@Nullable Object copy) {
        Map<Field, List<Object>> copies = copy == null ? Map.of() : OmittedFields.ownersIn(copy);
        for (Field field : owners.keySet()) {
            if (copy == null || lacksInheritedData(field, copies.getOrDefault(field, List.of()))) {
                return describe(field);
            }
        }
        Object expected = storedForm.apply(original);
        Object actual = copy == null || expected == null ? null : storedForm.apply(copy);
        if (copy == null || (expected != null && expected.equals(actual))) {
            return null;
        }
        // The forms may differ only in the order of a set. So each field is put back, to see whether that has an
        // effect.
        for (Field field : owners.keySet()) {
            List<Object> others = copies.getOrDefault(field, List.of());
            if (!haveSameValues(field, others)
                    && (actual == null || !restore(field, others) || !actual.equals(storedForm.apply(copy)))) {
                return describe(field);
            }
        }
        return null;
    }

    /** The application has not declared such a field transient, so it counts even if it is only derived from the stored form. */
    private boolean lacksInheritedData(Field field, List<Object> copies) {
        return OmittedFields.isInherited(field)
                && !OmittedFields.isTransient(field)
                && field.trySetAccessible()
                && !count(values(field, ownersOf(field)), LostFieldFinder::outline)
                        .equals(count(values(field, copies), LostFieldFinder::outline));
    }

    /** Returns the part of a value that can be compared without knowing its class. Two new locks are alike. */
    private static @Nullable Object outline(@Nullable Object value) {
        if (value == null || ImmutableTypes.isLeaf(value)) {
            return value;
        }
        return value instanceof Collection<?> elements
                ? elements.size()
                : value instanceof Map<?, ?> map ? map.size() : value.getClass();
    }

    private boolean haveSameValues(Field field, List<Object> copies) {
        if (!field.trySetAccessible() || copies.size() != ownersOf(field).size()) {
            return false;
        }
        List<@Nullable Object> wanted = values(field, ownersOf(field));
        List<@Nullable Object> found = values(field, copies);
        return IntStream.range(0, wanted.size()).allMatch(i -> areSame(wanted.get(i), found.get(i)))
                || count(wanted, value -> value).equals(count(found, value -> value));
    }

    private static boolean areSame(@Nullable Object value, @Nullable Object copy) {
        return Objects.deepEquals(value, copy)
                || (value != null && copy != null && MarshalInternals.isExactCopy(value, copy));
    }

    /** Returns false if the field cannot be set. Owners in a set may get each other's values, which changes the stored form just as well. */
    private boolean restore(Field field, List<Object> copies) {
        if (!field.trySetAccessible()
                || !SerialAccess.isSettable(field)
                || field.getDeclaringClass().isRecord()
                || copies.size() != ownersOf(field).size()
                || copies.stream()
                        .anyMatch(copy -> FieldLayout.of(copy.getClass()).hasReadResolve())) {
            return false;
        }
        List<@Nullable Object> wanted = values(field, ownersOf(field));
        for (int i = 0; i < copies.size(); i++) {
            SerialAccess.set(field, copies.get(i), wanted.get(i));
        }
        return true;
    }

    private List<Object> ownersOf(Field field) {
        return Objects.requireNonNull(owners.get(field));
    }

    private static List<@Nullable Object> values(Field field, List<Object> objects) {
        List<@Nullable Object> values = new ArrayList<>(objects.size());
        objects.forEach(owner -> values.add(FieldLayout.get(field, owner)));
        return values;
    }

    private static Map<@Nullable Object, Integer> count(
            List<@Nullable Object> values, Function<@Nullable Object, @Nullable Object> key) {
        Map<@Nullable Object, Integer> counts = new HashMap<>();
        values.forEach(value -> counts.merge(key.apply(value), 1, Integer::sum));
        return counts;
    }

    private String describe(Field field) {
        String loss = "Java serialization loses the field " + field.getName() + " of "
                + ownersOf(field).get(0).getClass().getName();
        String declarer = field.getDeclaringClass().getName();
        if (OmittedFields.isInherited(field)) {
            return loss + ". Make its superclass " + declarer + " implement java.io.Serializable";
        }
        if (OmittedFields.isTransient(field)) {
            return loss + ". Remove the modifier transient";
        }
        return field.trySetAccessible()
                ? loss + ". Make the class's serialization methods write and read it"
                : loss + ", or may do so. Open the package of " + declarer + " to the module io.concordcache.raft";
    }
}
