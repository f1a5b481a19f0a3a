package io.concordcache.raft.marshal.key;

import static io.concordcache.raft.marshal.inspect.EqualsProbe.replaced;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.Elements;
import io.concordcache.raft.marshal.inspect.EqualsProbe;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.HibernateObjects;
import io.concordcache.raft.marshal.inspect.IgnoredFields;
import io.concordcache.raft.marshal.inspect.IgnoredFields.Slot;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import io.concordcache.raft.marshal.inspect.KeyConversion;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import io.concordcache.raft.marshal.inspect.Variants;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Copies a key without the fields that its {@code equals} ignores. Each step is tested with that {@code equals}, so the copy equals the key, and
 * keys with the same copy are equal. Each instance handles one key.
 *
 * <p>A result is a supplier of new objects, because {@code equals} and {@code hashCode} may fill a lazy field of the copies that they are called on.
 * It is null for a part that stays as it is.
 */
final class KeyReducer {
    private static final int MAX_DEPTH = 32;
    private static final int MAX_PARTS = 100_000;

    /** What takes the place of an ignored field: the first value that the class accepts. The values are part of the stored format. */
    enum Filler {
        /** Null, zero or false; failing that, a constant. */
        UNSET,

        /** Only a constant, for a class that cannot be serialized or deserialized with null. */
        CONSTANT;

        private List<@Nullable Object> values(ObjectShape shape, int field) {
            Class<?> type = shape.fields().get(field).getType();
            List<@Nullable Object> values = new ArrayList<>();
            if (this == UNSET || type.isPrimitive()) {
                values.add(shape.defaultValue(field));
            }
            Object sample = Variants.sampleOf(type);
            if (sample != null) {
                values.add(sample);
            }
            if (type == String.class) {
                values.add("0");
            } else if (type == int.class || type == Integer.class) {
                values.add(1);
            } else if (type == long.class || type == Long.class) {
                values.add(1L);
            }
            if (this == CONSTANT && !type.isPrimitive()) {
                values.add(null);
            }
            return values;
        }
    }

    private final Filler filler;

    /** The parts that are being reduced, outermost first. */
    private final List<Object> path = new ArrayList<>();

    private final List<Field> omitted = new ArrayList<>();
    private int remainingParts = MAX_PARTS;

    KeyReducer(Filler filler) {
        this.filler = filler;
    }

    /**
     * Returns the copy, or null if nothing in the key is ignored.
     *
     * @param declared the type that the copy must have
     * @throws MarshalException if equal keys cannot be given one form
     */
    @Nullable
    Object reduce(Object key, Class<?> declared) {
        Supplier<Object> reduced = reduceByOwnEquals(key, declared::cast);
        return reduced == null ? null : reduced.get();
    }

    /** After {@link #reduce}: returns whether the copy lacks the converted field, and holds all that {@code equals} compares instead. */
    boolean hasOmitted(KeyConversion conversion) {
        return omitted.stream()
                .anyMatch(field -> field.getName().equals(conversion.field())
                        && field.getDeclaringClass().isAssignableFrom(conversion.type())
                        && FieldLayout.of(conversion.type()).transients().isEmpty());
    }

    /** After {@link #reduce}: returns whether a field may only seem to be ignored, because a transient field is restored from it. */
    boolean mayHaveOmittedASource() {
        return omitted.stream()
                .anyMatch(field ->
                        !FieldLayout.of(field.getDeclaringClass()).transients().isEmpty());
    }

    private @Nullable Supplier<Object> reduceByOwnEquals(@Nullable Object part, Slot slot) {
        return part == null || !hasParts(part) ? null : reducePart(part, new IgnoredFields(part), slot);
    }

    private static boolean hasParts(Object part) {
        return part instanceof Object[]
                || part instanceof Collection
                || part instanceof Map
                || !(part instanceof Enum || part.getClass().isArray() || JdkClassAllowList.isJdk(part.getClass()));
    }

    @SuppressWarnings("ReferenceEquality") // a cycle is meant
    private @Nullable Supplier<Object> reducePart(Object part, IgnoredFields probe, Slot slot) {
        if (path.size() > MAX_DEPTH || --remainingParts < 0 || path.stream().anyMatch(outer -> outer == part)) {
            return null;
        } else if (HibernateObjects.isLazy(part)) {
            Object entity = HibernateObjects.loadedEntity(part);
            return entity == null ? null : reducePart(entity, probe, slot);
        }
        path.add(part);
        try {
            Elements elements = part instanceof Record ? null : Elements.of(part);
            if (elements != null) {
                return reduceEach(elements.values(), elements.container(), probe, slot);
            }
            ObjectShape shape = RecordEquality.isGenerated(part.getClass()) ? shapeOf(part.getClass()) : null;
            return shape == null
                    ? reduceBean(part, probe, slot)
                    : reduceEach(shape.read(part), shape::create, probe, slot);
        } finally {
            path.removeLast();
        }
    }

    /** For an object that compares all its parts. Testing them by their own {@code equals} saves a copy of the object for each test. */
    private @Nullable Supplier<Object> reduceEach(
            List<@Nullable Object> values,
            Function<List<@Nullable Object>, Object> owner,
            IgnoredFields probe,
            Slot slot) {
        Map<Integer, Supplier<Object>> parts = new HashMap<>();
        for (int i = 0; i < values.size(); i++) {
            Supplier<Object> reduced = reduceByOwnEquals(values.get(i), part -> part);
            if (reduced != null) {
                parts.put(i, reduced);
            }
        }
        Supplier<Object> copy = () -> owner.apply(withParts(values, parts));
        return !parts.isEmpty() && probe.fits(_ -> slot.with(copy.get()), values) ? copy : null;
    }

    private static List<@Nullable Object> withParts(
            List<@Nullable Object> values, Map<Integer, Supplier<Object>> parts) {
        List<@Nullable Object> all = new ArrayList<>(values);
        parts.forEach((index, part) -> all.set(index, part.get()));
        return all;
    }

    private @Nullable Supplier<Object> reduceBean(Object bean, IgnoredFields probe, Slot slot) {
        ObjectShape own = shapeOf(bean.getClass());
        if (own == null) {
            return null;
        }
        List<@Nullable Object> given = own.read(bean);
        ObjectShape shape = probe.mostGeneralShape(bean, slot, KeyReducer::shapeOf);
        if (shape == null) {
            return null;
        }
        Object filled = shape.create(shape.read(bean));
        Integer hash = probe.fits(slot, filled) ? hashOf(filled) : null;
        List<@Nullable Object> values = shape.read(filled);
        boolean isChanged = !shape.equals(own) || hasFilledLazyField(shape, given, values);

        List<Integer> compared = new ArrayList<>();
        for (Field stored : storedFields(shape)) {
            int field = shape.fields().indexOf(stored);
            if (probe.ignores(shape, values, field, slot) && omit(shape, values, field, probe, slot, hash)) {
                omitted.add(stored);
                isChanged = true;
            } else {
                compared.add(field);
            }
        }

        Map<Integer, Supplier<Object>> parts = new HashMap<>();
        for (int field : compared) {
            Object value = values.get(field);
            Supplier<Object> reduced = value == null || !hasParts(value)
                    ? null
                    : reducePart(value, probe, part -> slot.with(shape.create(replaced(values, field, part))));
            if (reduced != null) {
                parts.put(field, reduced);
                values.set(field, reduced.get());
            }
        }
        return isChanged || !parts.isEmpty() ? () -> shape.create(withParts(values, parts)) : null;
    }

    /** Replaces an ignored value. Returns false if the field must stay, as one that holds the hash code does. */
    private boolean omit(
            ObjectShape shape,
            List<@Nullable Object> values,
            int field,
            IgnoredFields probe,
            Slot slot,
            @Nullable Integer hash) {
        if (Objects.equals(values.get(field), shape.defaultValue(field))
                && IgnoredFields.isWildcard(shape, values, field, slot)) {
            throw noSingleForm(shape, field, "accepts a missing value in place of", "Set that field");
        }
        boolean isAnyAccepted = false;
        for (Object value : filler.values(shape, field)) {
            Object copy;
            try {
                copy = shape.create(replaced(values, field, value));
            } catch (RuntimeException rejectedByRecord) {
                continue;
            }
            isAnyAccepted = true;
            if (probe.fits(slot, copy) && keepsHash(shape, values, copy, hash)) {
                values.set(field, value);
                return true;
            }
        }
        if (!isAnyAccepted) {
            throw noSingleForm(shape, field, "ignores", "Let the constructor accept null for it");
        }
        return false;
    }

    /** Disregards a hash code that depends on identity, and that of a part whose field only its owner ignores. */
    private static boolean keepsHash(
            ObjectShape shape, List<@Nullable Object> values, Object copy, @Nullable Integer hash) {
        if (hash == null || hash.equals(hashOf(copy))) {
            return true;
        }
        Object before = shape.create(values);
        return !hash.equals(hashOf(before)) || !EqualsProbe.areEqual(before, copy);
    }

    private static @Nullable Integer hashOf(Object copy) {
        try {
            return copy.hashCode();
        } catch (RuntimeException | StackOverflowError e) {
            return null;
        }
    }

    private static boolean hasFilledLazyField(
            ObjectShape shape, List<@Nullable Object> before, List<@Nullable Object> after) {
        for (Field stored : storedFields(shape)) {
            int field = shape.fields().indexOf(stored);
            Object unset = shape.defaultValue(field);
            if (Objects.equals(unset, before.get(field)) && !Objects.equals(unset, after.get(field))) {
                return true;
            }
        }
        return false;
    }

    private static List<Field> storedFields(ObjectShape shape) {
        return FieldLayout.of(shape.type()).serialized();
    }

    /** Returns null for a class whose copies would not be stored as they are. */
    private static @Nullable ObjectShape shapeOf(Class<?> type) {
        if (JdkClassAllowList.isJdk(type) || !(type.isRecord() || Serializable.class.isAssignableFrom(type))) {
            return null;
        }
        FieldLayout layout = FieldLayout.of(type);
        return layout.isOpaque() || layout.hasReadResolve() || layout.hasWriteReplace()
                ? null
                : ObjectShape.shapeOf(type);
    }

    private static MarshalException noSingleForm(ObjectShape shape, int field, String behavior, String remedy) {
        return new MarshalException("an object of class " + shape.type().getName()
                + " cannot be part of a key, since equal keys would be different entries: its equals method "
                + behavior + " its field '" + shape.name(field) + "'. " + remedy
                + ", or use a record of the compared values as the key");
    }
}
