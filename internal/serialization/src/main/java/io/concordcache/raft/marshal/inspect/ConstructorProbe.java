package io.concordcache.raft.marshal.inspect;

import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Tests whether the constructors of a class can create the equal instances that its {@code equals} allows. They run only for a class that seems to
 * convert a field, and only if they receive nothing that they could change.
 */
final class ConstructorProbe {
    /**
     * The result of passing {@link EquivalentValues} for a parameter that sets the field.
     *
     * @param keepsDifference whether the field differs for the equivalent values
     * @param isConverted whether these instances are equal, and the different value gives an unequal one
     */
    private record Trial(boolean keepsDifference, boolean isConverted) {}

    /** Fields of libraries that a constructor normalizes which may not be called. */
    private static final Set<String> NORMALIZED = Set.of(
            "org.javamoney.moneta.Money.number",
            "org.springframework.util.MimeType.subtype",
            "org.springframework.util.MimeType.type");

    private ConstructorProbe() {}

    /** Returns whether only constructors set the field, and they give it one value for both equivalent ones, or reject the second. */
    static boolean normalizes(ObjectShape shape, List<@Nullable Object> values, int field, EquivalentValues tried) {
        Field declared = shape.fields().get(field);
        if (NORMALIZED.contains(declared.getDeclaringClass().getName() + "." + declared.getName())) {
            return true;
        } else if (shape.type().isRecord()
                || !isEffectivelyFinal(shape.type(), declared)
                || Stream.of(shape.type().getDeclaredConstructors())
                        .anyMatch(each -> accepts(each, tried.one()) && !isHarmless(each))) {
            return false;
        }
        List<Trial> trials = trials(shape, values, field, tried);
        return !trials.isEmpty() && trials.stream().noneMatch(Trial::keepsDifference);
    }

    /** For a field that {@code equals} ignores: returns whether a constructor stores a parameter in it, and derives what is compared from that. */
    static boolean derivesNormalForm(ObjectShape shape, List<@Nullable Object> values, int field) {
        return EquivalentValues.of(values.get(field), shape.fields().get(field).getType()).stream()
                .flatMap(tried -> trials(shape, values, field, tried).stream())
                .anyMatch(trial -> trial.keepsDifference && trial.isConverted);
    }

    private static boolean isEffectivelyFinal(Class<?> type, Field field) {
        return Modifier.isFinal(field.getModifiers())
                || (Modifier.isPrivate(field.getModifiers())
                        && hierarchy(type)
                                .flatMap(owner -> Stream.of(owner.getDeclaredMethods()))
                                .noneMatch(method -> method.getParameterCount() == 1
                                        && (method.getName().equalsIgnoreCase("set" + field.getName())
                                                || method.getName().equals(field.getName()))));
    }

    private static boolean accepts(Constructor<?> constructor, Object value) {
        return !constructor.isSynthetic()
                && Stream.of(constructor.getParameterTypes())
                        .anyMatch(type ->
                                MethodType.methodType(type).wrap().returnType().isInstance(value));
    }

    /** Returns false if the constructor is private, or could change a parameter or a static field of its class. */
    private static boolean isHarmless(Constructor<?> constructor) {
        return !Modifier.isPrivate(constructor.getModifiers())
                && !constructor.isSynthetic()
                && Stream.of(constructor.getParameterTypes()).allMatch(IsolatedCopies::isImmutable)
                && hierarchy(constructor.getDeclaringClass())
                        .flatMap(owner -> Stream.of(owner.getDeclaredFields()))
                        .filter(field -> Modifier.isStatic(field.getModifiers()) && !field.isSynthetic())
                        .allMatch(ConstructorProbe::isConstant)
                && constructor.trySetAccessible();
    }

    private static boolean isConstant(Field field) {
        Class<?> type = field.getType();
        return Modifier.isFinal(field.getModifiers())
                && (IsolatedCopies.isImmutable(type)
                        || type == Pattern.class
                        || type == MathContext.class
                        || type == field.getDeclaringClass());
    }

    private static Stream<Class<?>> hierarchy(Class<?> type) {
        List<Class<?>> owners = new ArrayList<>();
        for (Class<?> each = type; each != null && !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
            owners.add(each);
        }
        return owners.stream();
    }

    private static List<Trial> trials(
            ObjectShape shape, List<@Nullable Object> values, int index, EquivalentValues tried) {
        Field field = shape.fields().get(index);
        List<Trial> trials = new ArrayList<>();
        for (Constructor<?> constructor : shape.type().getDeclaredConstructors()) {
            if (!isHarmless(constructor)) {
                continue;
            }
            List<@Nullable Object> arguments = Arrays.asList(arguments(constructor, shape, values));
            for (int i = 0; i < arguments.size(); i++) {
                Object one = tryCreate(constructor, EqualsProbe.replaced(arguments, i, tried.one()));
                Object equivalent = tryCreate(constructor, EqualsProbe.replaced(arguments, i, tried.equivalent()));
                Object different = tryCreate(constructor, EqualsProbe.replaced(arguments, i, tried.different()));
                if (one != null && (different == null || differ(field, one, different))) {
                    trials.add(new Trial(
                            equivalent != null && differ(field, one, equivalent),
                            different != null
                                    && EqualsProbe.areEqual(one, equivalent)
                                    && !EqualsProbe.areEqual(one, different)));
                }
            }
        }
        return trials;
    }

    /** Returns null if an argument is rejected. */
    private static @Nullable Object tryCreate(Constructor<?> constructor, List<@Nullable Object> arguments) {
        try {
            return constructor.newInstance(arguments.toArray());
        } catch (ReflectiveOperationException | RuntimeException e) {
            return null;
        }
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
