package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.ImmutableTypes;
import io.concordcache.raft.marshal.MarshalInternals;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a field with data that a deserialized copy of a value lacks. A transient field has data only if it affects the value's <i>stored form</i>, such as
 * its database columns; otherwise it is a helper, such as a lock or a cached hash code. Each instance handles one value.
 */
public final class LostFieldFinder {
    /** The lower-case names of the properties that a field or an accessor declares as {@code WRITE_ONLY}. */
    private static final ClassValue<Set<String>> ONLY_READ = new ClassValue<>() {
        @Override
        protected Set<String> computeValue(Class<?> type) {
            return Stream.concat(
                            Stream.of(type.getDeclaredFields())
                                    .filter(this::isWriteOnly)
                                    .map(Field::getName),
                            Stream.of(type.getDeclaredMethods())
                                    .filter(this::isWriteOnly)
                                    .map(method -> method.getName().replaceFirst("^(?:set|get|is)", "")))
                    .map(name -> name.toLowerCase(Locale.ROOT))
                    .collect(Collectors.toSet());
        }

        private boolean isWriteOnly(AnnotatedElement member) {
            return Stream.of(member.getAnnotations())
                    .anyMatch(each -> each.toString().contains("WRITE_ONLY"));
        }
    };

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
            if (copy == null || lacksUnwrittenData(field, copies.getOrDefault(field, List.of()))) {
                return describe(field);
            }
        }
        Object expected = storedForm.apply(original);
        Object actual = copy == null || expected == null ? null : storedForm.apply(copy);
        if (copy == null || (expected != null && expected.equals(actual))) {
            return null;
        }
        boolean isBroken = expected != null && actual == null;
        // The forms may differ only in the order of a set. So each field is put back, to see whether that has an
        // effect.
        for (Field field : owners.keySet()) {
            List<Object> others = copies.getOrDefault(field, List.of());
            if (!haveSameValues(field, others)
                    && (isBroken || !holdsLocks(field))
                    && (actual == null || !restore(field, others) || !actual.equals(storedForm.apply(copy)))) {
                return describe(field);
            }
        }
        return null;
    }

    /**
     * Describes a field that the value has filled and a copy has not. That is a loss if the value is as a load has made it.
     *
     * @param copy must not have been passed to {@link #findIn}
     */
    public @Nullable String findEmptyIn(Object copy) {
        Map<Field, List<Object>> copies = OmittedFields.ownersIn(copy);
        for (Field field : owners.keySet()) {
            List<Object> others = copies.getOrDefault(field, List.of());
            if (field.trySetAccessible() && isFilled(field, ownersOf(field)) && !isFilled(field, others)) {
                others.forEach(LostFieldFinder::computeHashCode);
                if (!isFilled(field, others)) {
                    return describe(field);
                }
            }
        }
        return null;
    }

    private static boolean isFilled(Field field, List<Object> objects) {
        Object empty = Array.get(Array.newInstance(field.getType(), 1), 0);
        return values(field, objects).stream().anyMatch(value -> !Objects.equals(empty, value));
    }

    /** A load may have hashed the value, and so have filled a field that caches the result. */
    private static void computeHashCode(Object owner) {
        try {
            var _ = owner.hashCode();
        } catch (RuntimeException _) {
            // It needs a lost field, which stays empty.
        }
    }

    /** Tests the fields that count even if they do not affect the stored form: an inherited one that is not transient, and one that is only read from it. */
    private boolean lacksUnwrittenData(Field field, List<Object> copies) {
        return (OmittedFields.isTransient(field) ? isOnlyRead(field) : OmittedFields.isInherited(field))
                && field.trySetAccessible()
                && !count(values(field, ownersOf(field)), LostFieldFinder::outline)
                        .equals(count(values(field, copies), LostFieldFinder::outline));
    }

    /** Returns whether Jackson is told to set the field, but not to write it. */
    private static boolean isOnlyRead(Field field) {
        return ONLY_READ.get(field.getDeclaringClass()).contains(field.getName().toLowerCase(Locale.ROOT));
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
                || count(wanted, value -> value).equals(count(found, value -> value))
                || (!OmittedFields.isInherited(field) && areFilledAlike(wanted, found));
    }

    private boolean holdsLocks(Field field) {
        return field.trySetAccessible()
                && values(field, ownersOf(field)).stream().allMatch(LostFieldFinder::isLock);
    }

    private static boolean isLock(@Nullable Object value) {
        return value != null
                && (value.getClass() == Object.class || value instanceof Lock || value instanceof ReadWriteLock);
    }

    /** Only a hook can have filled such sets, and another order would look like a loss. Their elements are examined on their own. */
    private static boolean areFilledAlike(List<@Nullable Object> wanted, List<@Nullable Object> found) {
        return wanted.stream().allMatch(value -> value instanceof Set)
                && count(wanted, LostFieldFinder::outline).equals(count(found, LostFieldFinder::outline));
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
        if (JsonTrees.isDecimal(field.getDeclaringClass())) {
            return "Java serialization rounds the decimals in a JsonNode. Map them as BigDecimal fields, or in a Map";
        }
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
