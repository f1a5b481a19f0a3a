package io.concordcache.raft.marshal.inspect;

import io.concordcache.raft.marshal.inspect.KeyConversion.Kind;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the conversions of one application class, by calling its {@code equals} on copies that hold {@link EquivalentValues}.
 *
 * <p>One instance may not show them, as when a field is null or has no letters. So an instance is probed if one of its fields has a new sort of
 * value, which happens a few times for each class. Thread-safe.
 */
@SuppressWarnings("EnumOrdinal") // ordinals are only bit positions in memory
final class ConversionProbe {
    private static final ClassValue<ConversionProbe> PROBES = new ClassValue<>() {
        @Override
        protected ConversionProbe computeValue(Class<?> type) {
            return new ConversionProbe(type);
        }
    };

    /** The state of a field has a bit for each {@link Sort}, these for enum constants, and the two below. */
    private static final int CONSTANTS = 16;

    private static final int WAS_IGNORED = 1 << 29;
    private static final int WAS_COMPARED = 1 << 30;

    private enum Sort {
        NULL,
        FALSE,
        TRUE,
        EMPTY_TEXT,
        CASELESS_TEXT,
        TEXT,
        DECIMAL,
        NUMBER,
        BEAN,
        OTHER
    }

    private static final int SORTS = Sort.values().length;

    /** For the usual types without parts, the sort of value that shows every conversion. */
    private static final Map<Class<?>, Sort> TELLING_SORTS = Map.of(
            String.class,
            Sort.TEXT,
            Long.class,
            Sort.NUMBER,
            Integer.class,
            Sort.NUMBER,
            UUID.class,
            Sort.OTHER,
            LocalDate.class,
            Sort.OTHER);

    /** Its {@code equals} compares a transient copy of the charset, and ignores the case of the parameters' names. */
    private static final String MIME_PARAMETERS = "org.springframework.util.MimeType.parameters";

    /** Null if the class compares identity, or cannot be copied. */
    private final @Nullable ObjectShape shape;

    private final FieldLayout layout;

    /** The stored fields, except the primitive numbers. */
    private final Field[] fields;

    /** The stored primitive floating-point fields. Only the first instance is probed for them, so that no later search boxes them. */
    private final List<Field> floats;

    private volatile boolean hasUnprobedFloats;

    /** Null unless the class is one of Spring's MIME types. */
    private final @Nullable Field mimeParameters;

    private final AtomicIntegerArray states;
    private volatile List<KeyConversion> conversions = List.of();

    /** Whether no instance can show anything new, so that its fields need not be read. */
    private volatile boolean isSettled;

    private ConversionProbe(Class<?> type) {
        layout = FieldLayout.of(type);
        shape = ProbedBeans.comparableShape(type);
        fields = layout.all().stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers()) || layout.hasWriteHook())
                .filter(field -> !field.getType().isPrimitive()
                        || field.getType() == boolean.class
                        || field.getType() == char.class)
                .filter(field -> !ProbedBeans.isGenerated(field))
                .toArray(Field[]::new);
        mimeParameters = Stream.of(fields)
                .filter(field ->
                        MIME_PARAMETERS.equals(field.getDeclaringClass().getName() + "." + field.getName()))
                .findAny()
                .orElse(null);
        floats = layout.all().stream()
                .filter(field -> !Modifier.isTransient(field.getModifiers()))
                .filter(field -> field.getType() == double.class || field.getType() == float.class)
                .toList();
        hasUnprobedFloats = shape != null && !floats.isEmpty();
        states = new AtomicIntegerArray(fields.length);
        isSettled = fields.length == 0;
    }

    /** @param type that of a {@linkplain ProbedBeans#isBean bean} */
    static ConversionProbe of(Class<?> type) {
        return PROBES.get(type);
    }

    /** Returns the number of fields to search; none if they all hold plain values. */
    int fieldCount() {
        return isSettled ? 0 : fields.length;
    }

    /** Returns the value of a field; null if {@code equals} ignores it. Call {@link #conversionsOf} first. */
    @Nullable
    Object comparedPart(Object bean, int field) {
        boolean isIgnored = (states.get(field) & (WAS_IGNORED | WAS_COMPARED)) == WAS_IGNORED;
        return isIgnored || fields[field].getType().isPrimitive() ? null : FieldLayout.get(fields[field], bean);
    }

    /** Returns the conversions that this and earlier instances have shown. Does not modify the bean. */
    List<KeyConversion> conversionsOf(Object bean) {
        if (mimeParameters != null
                && FieldLayout.get(mimeParameters, bean) instanceof Map<?, ?> map
                && !map.isEmpty()) {
            return List.of(new KeyConversion(Kind.NOTATION, bean.getClass(), mimeParameters.getName()));
        }
        if (hasUnprobedFloats && shape != null) {
            probe(shape, bean);
        }
        for (int i = 0; shape != null && i < fieldCount(); i++) {
            if ((states.get(i) & sortBit(FieldLayout.get(fields[i], bean))) == 0) {
                probe(shape, bean);
                break;
            }
        }
        return conversions;
    }

    private static int sortBit(@Nullable Object value) {
        return 1
                << (value instanceof Enum<?> constant
                        ? SORTS + constant.ordinal() % CONSTANTS
                        : sortOf(value).ordinal());
    }

    /** A container counts as its first element. */
    private static Sort sortOf(@Nullable Object value) {
        if (value instanceof String text) {
            return text.isEmpty() ? Sort.EMPTY_TEXT : EquivalentValues.hasCase(text) ? Sort.TEXT : Sort.CASELESS_TEXT;
        } else if (value instanceof Number) {
            return value instanceof BigDecimal ? Sort.DECIMAL : Sort.NUMBER;
        } else if (value instanceof Boolean truth) {
            return truth ? Sort.TRUE : Sort.FALSE;
        } else if (value == null || HibernateObjects.isLazy(value)) {
            return Sort.NULL;
        } else if (ProbedBeans.isBean(value)) {
            return Sort.BEAN;
        }
        Object first = EquivalentValues.firstElement(value);
        return first == null
                ? Sort.OTHER
                : first instanceof String || first instanceof Number ? sortOf(first) : Sort.BEAN;
    }

    /** Marks the sorts as known last, so that no other thread skips the probe before it has its result. */
    private void probe(ObjectShape known, Object bean) {
        int[] sorts = Stream.of(fields)
                .mapToInt(field -> sortBit(FieldLayout.get(field, bean)))
                .toArray();
        try {
            List<@Nullable Object> values = IsolatedCopies.detachedValues(known, bean, 0);
            Object copy = ProbedBeans.create(known, values);
            boolean equalsCopy = copy != null && EqualsProbe.areEqual(copy, ProbedBeans.create(known, values));
            for (int i = 0; equalsCopy && i < fields.length; i++) {
                sorts[i] |= probeField(known, values, known.fields().indexOf(fields[i]));
            }
            if (equalsCopy && hasUnprobedFloats) {
                floats.forEach(field -> probeField(known, values, known.fields().indexOf(field)));
            }
        } catch (LinkageError | AssertionError e) {
            // The application's code fails for a copy, so nothing more is known.
        } finally {
            for (int i = 0; i < fields.length; i++) {
                states.accumulateAndGet(i, sorts[i], (state, added) -> state | added);
            }
            hasUnprobedFloats = false;
            isSettled = IntStream.range(0, fields.length).allMatch(this::isSettled);
        }
    }

    private boolean isSettled(int field) {
        Sort telling = TELLING_SORTS.get(fields[field].getType());
        return telling != null && (states.get(field) & (1 << telling.ordinal())) != 0;
    }

    /** Returns what it has learned about the field's state. */
    private int probeField(ObjectShape known, List<@Nullable Object> values, int field) {
        Object value = values.get(field);
        if (value != null && isIgnored(known, values, field)) {
            if (hasNormalForm(known, values, field, value)) {
                add(new KeyConversion(Kind.NOTATION, known.type(), known.name(field)));
            }
            return WAS_IGNORED;
        }
        for (EquivalentValues each :
                EquivalentValues.of(value, known.fields().get(field).getType())) {
            if (isConverted(known, values, field, each) && !ConstructorProbe.normalizes(known, values, field, each)) {
                add(new KeyConversion(each.kind(), known.type(), known.name(field)));
            }
        }
        return value == null ? 0 : WAS_COMPARED;
    }

    private synchronized void add(KeyConversion found) {
        if (!conversions.contains(found)) {
            conversions = Stream.concat(conversions.stream(), Stream.of(found)).toList();
        }
    }

    private static boolean isIgnored(ObjectShape shape, List<@Nullable Object> values, int field) {
        Object value = values.get(field);
        Object other = value instanceof String text
                ? "1" + text
                : Variants.differentValue(value, shape.fields().get(field).getType());
        Object original = ProbedBeans.create(shape, values);
        return original != null && EqualsProbe.ignoresChange(original, shape, values, field, other);
    }

    /**
     * Returns whether {@code equals} compares another field that is derived from this one. The same letters and digits, or the same number, may be
     * chance, as with a code and its label. So that field must also be transient, or a constructor must derive it.
     */
    private static boolean hasNormalForm(ObjectShape shape, List<@Nullable Object> values, int field, Object value) {
        Object essence = essence(value);
        return essence != null
                && IntStream.range(0, values.size())
                        .filter(other -> other != field && essence.equals(essence(values.get(other))))
                        .filter(other -> !isIgnored(shape, values, other))
                        .anyMatch(other ->
                                Modifier.isTransient(shape.fields().get(other).getModifiers())
                                        || ConstructorProbe.derivesNormalForm(shape, values, field));
    }

    private static @Nullable Object essence(@Nullable Object value) {
        if (value instanceof String text) {
            String plain = text.toUpperCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}]", "");
            return plain.isEmpty() ? null : plain;
        }
        return value instanceof BigDecimal number ? number.stripTrailingZeros() : null;
    }

    private boolean isConverted(ObjectShape known, List<@Nullable Object> values, int field, EquivalentValues each) {
        Object one = ProbedBeans.create(known, EqualsProbe.replaced(values, field, each.one()));
        Object equivalent = ProbedBeans.create(known, EqualsProbe.replaced(values, field, each.equivalent()));
        Object different = ProbedBeans.create(known, EqualsProbe.replaced(values, field, each.different()));
        return one != null
                && equivalent != null
                && EqualsProbe.holds(() -> !Objects.deepEquals( // a record's constructor may have normalized them
                        known.read(one).get(field), known.read(equivalent).get(field)))
                && EqualsProbe.areMutuallyEqual(one, () -> equivalent)
                && !EqualsProbe.areEqual(one, different)
                && !(layout.hasWriteHook() && areWrittenAlike(one, equivalent));
    }

    private static boolean areWrittenAlike(Object one, Object other) {
        try {
            return Arrays.equals(serialize(one), serialize(other));
        } catch (IOException | RuntimeException e) {
            return false;
        }
    }

    private static byte[] serialize(Object object) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes)) {
            out.writeObject(object);
        }
        return bytes.toByteArray();
    }
}
