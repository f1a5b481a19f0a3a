package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;

/** Restores the identity of Kotlin's {@code object} declarations, which {@code ==} and {@code when} compare. Kotlin gives them no {@code readResolve}. */
public final class KotlinObjects {
    private static final ClassValue<Optional<Field>> INSTANCES = new ClassValue<>() {
        @Override
        protected Optional<Field> computeValue(Class<?> type) {
            FieldLayout layout = FieldLayout.of(type);
            // A reader may set the fields of a superclass that is not serializable.
            if (layout.isOpaque()
                    || layout.hasHooks()
                    || !layout.isFinal()
                    || !layout.inherited().isEmpty()) {
                return Optional.empty();
            }
            return Arrays.stream(type.getDeclaredFields())
                    .filter(field -> field.getName().equals("INSTANCE") && field.getType() == type)
                    .filter(field -> Modifier.isStatic(field.getModifiers()) && Modifier.isFinal(field.getModifiers()))
                    .filter(field -> isKotlin(type) && field.trySetAccessible())
                    .findFirst();
        }
    };

    private KotlinObjects() {}

    private static boolean isKotlin(Class<?> type) {
        return Arrays.stream(type.getDeclaredAnnotations())
                .anyMatch(annotation -> annotation.annotationType().getName().equals("kotlin.Metadata"));
    }

    /** Returns whether {@link #resolve} may replace instances of the class. */
    public static boolean isObject(Class<?> type) {
        return Modifier.isFinal(type.getModifiers())
                && !type.isArray()
                && !JdkClassAllowList.isJdk(type)
                && INSTANCES.get(type).isPresent();
    }

    /** Returns the declared object if the argument is a copy with the same fields; otherwise the argument. */
    public static Object resolve(Object copy) {
        Class<?> type = copy.getClass();
        Object declared = isObject(type) ? FieldLayout.get(INSTANCES.get(type).orElseThrow(), copy) : null;
        return declared != null
                        && FieldLayout.of(type).serialized().stream()
                                .allMatch(field ->
                                        Objects.equals(FieldLayout.get(field, declared), FieldLayout.get(field, copy)))
                ? declared
                : copy;
    }
}
