package io.concordcache.raft.marshal.inspect;

import io.concordcache.raft.marshal.inspect.KeyConversion.Kind;
import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Three values for a field: two that only a converting {@code equals} equates, and one that it still tells from them. */
record EquivalentValues(Kind kind, Object one, Object equivalent, Object different) {
    /** How many containers and beans may lie between a field and a value that is varied in any case. */
    private static final int COMPLETE_DEPTH = 3;

    /** The most variants of one field, besides those of the plain fields of the bean that it holds. */
    private static final int MAX_VARIANTS = 60;

    /** The most variants of a value without parts. */
    private static final int LEAF_VARIANTS = 6;

    private static final OffsetDateTime TIME = OffsetDateTime.of(2020, 1, 1, 12, 0, 0, 0, ZoneOffset.UTC);

    /** Derives the values from the present one where it can, because a record may reject others. */
    static List<EquivalentValues> of(@Nullable Object value, Class<?> declared) {
        return of(value, declared, 0, new ProbeBudget(COMPLETE_DEPTH)).toList();
    }

    private static Stream<EquivalentValues> of(
            @Nullable Object value, Class<?> declared, int depth, ProbeBudget budget) {
        Object sample = value == null ? Variants.sampleOf(declared) : value;
        if (sample == null || !budget.allows(depth) || HibernateObjects.isLazy(sample)) {
            return Stream.empty();
        }
        return Stream.concat(Stream.concat(ofLeaf(sample), ofPrecision(sample)), ofParts(sample, depth + 1, budget))
                .filter(values -> declared.isPrimitive()
                        ? sample instanceof Character || values.kind == Kind.PRECISION
                        : values.fit(declared))
                .limit(MAX_VARIANTS + LEAF_VARIANTS * fieldCount(sample));
    }

    private static long fieldCount(Object value) {
        return ProbedBeans.isBean(value) && ObjectShape.shapeOf(value.getClass()) instanceof ObjectShape shape
                ? shape.fields().size()
                : 0;
    }

    private static boolean hasParts(@Nullable Object value) {
        return value != null
                && !HibernateObjects.isLazy(value)
                && (ProbedBeans.isBean(value) || firstElement(value) != null);
    }

    private boolean fit(Class<?> declared) {
        return declared.isInstance(one) && declared.isInstance(equivalent) && declared.isInstance(different);
    }

    private static Stream<EquivalentValues> ofLeaf(Object value) {
        if (value instanceof String text) {
            return Stream.concat(ofText(text), Stream.of(new EquivalentValues(Kind.NUMBER_TYPE, 7L, "7", 8L)));
        } else if (value instanceof BigDecimal number) {
            return Stream.concat(
                    Stream.of(new EquivalentValues(
                            Kind.SCALE,
                            number,
                            number.setScale(number.scale() + 1),
                            number.signum() == 0 ? BigDecimal.ONE : number.scaleByPowerOfTen(1))),
                    ofNumberTypes());
        } else if (value instanceof Number) {
            return ofNumberTypes();
        } else if (value instanceof Character) {
            return Stream.of(new EquivalentValues(Kind.LETTER_CASE, 'a', 'A', 'b'));
        } else if (value instanceof OffsetDateTime || value instanceof ZonedDateTime) {
            var times = new EquivalentValues(
                    Kind.TIME_ZONE, TIME, TIME.withOffsetSameInstant(ZoneOffset.ofHours(1)), TIME.plusYears(1));
            return value instanceof ZonedDateTime
                    ? times.map(time -> ((OffsetDateTime) time).toZonedDateTime())
                    : Stream.of(times);
        }
        return Stream.empty();
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date fields
    private static Stream<EquivalentValues> ofPrecision(Object value) {
        return switch (value) {
            case Double number -> ofPrecision(number, Math.nextUp(number), number + 1000);
            case Float number -> ofPrecision(number, Math.nextUp(number), number + 1000);
            case BigDecimal number ->
                ofPrecision(number, number.add(number.ulp().movePointLeft(20)), number.add(BigDecimal.valueOf(1000)));
            case Instant _ -> ofTimePrecision(OffsetDateTime::toInstant, ChronoUnit.NANOS);
            case LocalDateTime _ -> ofTimePrecision(OffsetDateTime::toLocalDateTime, ChronoUnit.NANOS);
            case OffsetDateTime _ -> ofTimePrecision(time -> time, ChronoUnit.NANOS);
            case ZonedDateTime _ -> ofTimePrecision(OffsetDateTime::toZonedDateTime, ChronoUnit.NANOS);
            case Date _ -> ofTimePrecision(time -> Date.from(time.toInstant()), ChronoUnit.MILLIS);
            default -> Stream.empty();
        };
    }

    private static Stream<EquivalentValues> ofTimePrecision(Function<OffsetDateTime, Object> type, ChronoUnit least) {
        return ofPrecision(type.apply(TIME), type.apply(TIME.plus(1, least)), type.apply(TIME.plusYears(1)));
    }

    private static Stream<EquivalentValues> ofPrecision(Object one, Object next, Object different) {
        return Stream.of(new EquivalentValues(Kind.PRECISION, one, next, different));
    }

    private static Stream<EquivalentValues> ofText(String text) {
        String lettered = hasCase(text) ? text : text + "a";
        int[] letters = IntStream.range(0, lettered.length())
                .filter(i -> hasCase(lettered.charAt(i)))
                .toArray();
        String different = "1" + text;
        return Stream.of(
                new EquivalentValues(Kind.LETTER_CASE, lettered, withOtherCase(lettered, letters[0]), different),
                new EquivalentValues(
                        Kind.LETTER_CASE, lettered, withOtherCase(lettered, letters[letters.length - 1]), different),
                new EquivalentValues(Kind.WHITE_SPACE, text, text + " ", different),
                new EquivalentValues(Kind.WHITE_SPACE, text, " " + text, different),
                new EquivalentValues(Kind.WHITE_SPACE, lettered + " a", lettered + "  a", different));
    }

    /** Returns whether the text has a letter that exists in upper and lower case. */
    static boolean hasCase(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (hasCase(text.charAt(i))) {
                return true;
            }
        }
        return false;
    }

    private static boolean hasCase(char letter) {
        return Character.toLowerCase(letter) != Character.toUpperCase(letter);
    }

    private static String withOtherCase(String text, int index) {
        char[] letters = text.toCharArray();
        char upper = Character.toUpperCase(letters[index]);
        letters[index] = upper == letters[index] ? Character.toLowerCase(upper) : upper;
        return new String(letters);
    }

    private static Stream<EquivalentValues> ofNumberTypes() {
        return Stream.<Object>of(7, 7.0, BigDecimal.valueOf(7), "7")
                .map(seven -> new EquivalentValues(Kind.NUMBER_TYPE, 7L, seven, 8L));
    }

    /** The owner's {@code equals} may also convert the elements of a container, or the fields of a bean. */
    private static Stream<EquivalentValues> ofParts(Object value, int depth, ProbeBudget budget) {
        if (ProbedBeans.isBean(value)) {
            return ofFields(value, depth, budget);
        } else if (value instanceof Map<?, ?> map) {
            Map.Entry<?, ?> first = map.entrySet().stream().findFirst().orElse(null);
            return first == null
                    ? Stream.empty()
                    : Stream.concat(
                            within(first.getKey(), Object.class, depth, budget, key -> mapOf(key, first.getValue())),
                            within(first.getValue(), Object.class, depth, budget, each -> mapOf(first.getKey(), each)));
        }
        Object first = firstElement(value);
        if (first == null) {
            return Stream.empty();
        } else if (value instanceof Object[]) {
            Class<?> component = value.getClass().getComponentType();
            return within(first, component, depth, budget, element -> {
                Object array = Array.newInstance(component, 1);
                Array.set(array, 0, element);
                return array;
            });
        }
        return within(first, Object.class, depth, budget, element -> {
            if (value instanceof Optional) {
                return Optional.of(element);
            }
            return value instanceof Set ? new LinkedHashSet<>(List.of(element)) : new ArrayList<>(List.of(element));
        });
    }

    /** Returns the first element or key of a container; null if it has none, or for any other object. */
    static @Nullable Object firstElement(Object value) {
        if (value instanceof Object[] array) {
            return array.length == 0 ? null : array[0];
        } else if (value instanceof List<?> list) {
            return list.isEmpty() ? null : list.get(0);
        } else if (value instanceof Collection<?> collection) {
            return collection.isEmpty() ? null : collection.iterator().next();
        } else if (value instanceof Map<?, ?> map) {
            return firstElement(map.keySet());
        }
        return value instanceof Optional<?> optional ? optional.orElse(null) : null;
    }

    private static Object mapOf(@Nullable Object key, @Nullable Object value) {
        return new LinkedHashMap<>(Collections.singletonMap(key, value));
    }

    private static Stream<EquivalentValues> ofFields(Object bean, int depth, ProbeBudget budget) {
        ObjectShape shape = ObjectShape.shapeOf(bean.getClass());
        if (shape == null) {
            return Stream.empty();
        }
        List<@Nullable Object> values = IsolatedCopies.detachedValues(shape, bean, depth);
        return IntStream.range(0, values.size())
                .boxed()
                .sorted(Comparator.comparing(i -> hasParts(values.get(i)))) // the limit must not hide a plain field
                .flatMap(i -> within(
                        values.get(i),
                        shape.fields().get(i).getType(),
                        depth,
                        budget,
                        value -> ProbedBeans.create(shape, EqualsProbe.replaced(values, i, value))));
    }

    /** Omits values that equal each other or have been normalized: that is the doing of their own class, and not of its owner. */
    private static Stream<EquivalentValues> within(
            @Nullable Object part,
            Class<?> declared,
            int depth,
            ProbeBudget budget,
            Function<Object, @Nullable Object> holder) {
        return of(part, declared, depth, budget)
                .flatMap(values -> values.map(holder))
                .filter(values -> EqualsProbe.holds(() -> !Objects.deepEquals(values.one, values.equivalent)));
    }

    /** Applies the function to all three. Returns nothing if it fails or returns null. */
    Stream<EquivalentValues> map(Function<Object, @Nullable Object> function) {
        try {
            Object first = function.apply(one);
            Object second = function.apply(equivalent);
            Object third = function.apply(different);
            return first == null || second == null || third == null
                    ? Stream.empty()
                    : Stream.of(new EquivalentValues(kind, first, second, third));
        } catch (RuntimeException | StackOverflowError e) {
            return Stream.empty();
        }
    }
}
