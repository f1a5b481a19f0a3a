package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the constructors and setters of a class can create the equal instances that its {@code equals} allows. They run only for a class that seems to
 * convert a field.
 */
final class ConstructorProbe {
    /**
     * The result of passing {@link EquivalentValues} for a parameter that sets the field.
     *
     * @param keepsDifference whether the field differs for the equivalent values
     * @param isConverted whether these instances are equal all the same
     * @param isIgnored whether the different value gives an equal instance too
     */
    private record Trial(boolean isPrivate, boolean keepsDifference, boolean isConverted, boolean isIgnored) {}

    private interface Call {
        @Nullable
        Object with(Object value) throws ReflectiveOperationException;
    }

    /** A way to create an instance from one value. */
    private record Creator(boolean isPrivate, Call call) {
        /** Returns null if the value is rejected. */
        @Nullable
        Object tryCreate(Object value) {
            try {
                return call.with(value);
            } catch (ReflectiveOperationException | RuntimeException e) {
                return null;
            }
        }
    }

    private ConstructorProbe() {}

    /** Returns whether the constructors give a final field one value for both equivalent ones, or reject the second. */
    static boolean normalizes(ObjectShape shape, List<@Nullable Object> values, int field, EquivalentValues tried) {
        if (shape.type().isRecord()
                || !Modifier.isFinal(shape.fields().get(field).getModifiers())) {
            return false;
        }
        List<Trial> trials = trials(shape, values, field, tried);
        return !trials.isEmpty() && trials.stream().noneMatch(Trial::keepsDifference);
    }

    /**
     * For an ignored field that resembles a compared one: returns whether the constructors show that the other is not its normal form. The two may
     * be independent, or the ignored one may be derived. A private or canonical constructor may receive both from a factory method.
     */
    static boolean refutesNormalForm(ObjectShape shape, List<@Nullable Object> values, int field) {
        List<Trial> trials = EquivalentValues.of(
                        values.get(field), shape.fields().get(field).getType())
                .stream()
                .flatMap(tried -> trials(shape, values, field, tried).stream())
                .filter(trial ->
                        !trial.isIgnored || !(trial.isPrivate || shape.type().isRecord()))
                .toList();
        return !trials.isEmpty()
                && trials.stream().noneMatch(trial -> trial.keepsDifference && trial.isConverted && !trial.isIgnored);
    }

    private static List<Trial> trials(
            ObjectShape shape, List<@Nullable Object> values, int index, EquivalentValues tried) {
        Field field = shape.fields().get(index);
        List<Trial> trials = new ArrayList<>();
        for (Creator creator : creators(shape, values, field)) {
            Object one = creator.tryCreate(tried.one());
            Object equivalent = creator.tryCreate(tried.equivalent());
            Object different = creator.tryCreate(tried.different());
            if (one != null && (different == null || differ(field, one, different))) {
                trials.add(new Trial(
                        creator.isPrivate,
                        equivalent != null && differ(field, one, equivalent),
                        EqualsProbe.areEqual(one, equivalent),
                        EqualsProbe.areEqual(one, different)));
            }
        }
        return trials;
    }

    /** Returns one for each parameter of each constructor, and one for the field's setter, which it calls on a copy. */
    private static List<Creator> creators(ObjectShape shape, List<@Nullable Object> values, Field field) {
        List<Creator> creators = new ArrayList<>();
        for (Constructor<?> constructor : shape.type().getDeclaredConstructors()) {
            List<@Nullable Object> arguments = Arrays.asList(arguments(constructor, shape, values));
            IntStream.range(0, constructor.trySetAccessible() ? arguments.size() : 0)
                    .forEach(i -> creators.add(new Creator(
                            Modifier.isPrivate(constructor.getModifiers()),
                            value -> constructor.newInstance(
                                    EqualsProbe.replaced(arguments, i, value).toArray()))));
        }
        for (Method setter : field.getDeclaringClass().getDeclaredMethods()) {
            if (setter.getName().equalsIgnoreCase("set" + field.getName())
                    && !Modifier.isStatic(setter.getModifiers())
                    && setter.trySetAccessible()) {
                creators.add(new Creator(false, value -> {
                    Object copy = ConversionProbe.create(shape, values);
                    setter.invoke(copy, value);
                    return copy;
                }));
            }
        }
        return creators;
    }

    private static boolean differ(Field field, Object one, Object other) {
        return !EqualsProbe.holds(() -> Objects.deepEquals(FieldLayout.get(field, one), FieldLayout.get(field, other)));
    }

    /** Gives each parameter the value of the next field of its type. */
    private static @Nullable Object[] arguments(
            Constructor<?> constructor, ObjectShape shape, List<@Nullable Object> values) {
        Class<?>[] types = constructor.getParameterTypes();
        @Nullable Object[] arguments = new Object[types.length];
        BitSet used = new BitSet();
        for (int i = 0; i < types.length; i++) {
            int field = used.nextClearBit(0);
            while (field < values.size()
                    && shape.fields().get(field).getType() != types[i]
                    && !types[i].isInstance(values.get(field))) {
                field = used.nextClearBit(field + 1);
            }
            if (field < values.size()) {
                used.set(field);
                arguments[i] = values.get(field);
            } else if (types[i].isPrimitive()) {
                arguments[i] = Array.get(Array.newInstance(types[i], 1), 0);
            }
        }
        return arguments;
    }
}
