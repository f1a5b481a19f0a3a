package io.concordcache.raft.marshal.result;

import io.concordcache.raft.marshal.copy.FieldCopier;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClassAllowList;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Lets a copy compute a field on demand, as it does for a cached hash code. Calls only {@code hashCode}, {@code toString} and getters
 * that are named after the field, because other methods may have side effects.
 */
final class LazyAccessors {
    private static final ClassValue<Map<Field, List<Method>>> OF_CLASS = new ClassValue<>() {
        @Override
        protected Map<Field, List<Method>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private LazyAccessors() {}

    /** Returns what the field holds before it is assigned. */
    static @Nullable Object emptyValue(Field field) {
        return field.getType().isPrimitive() ? Array.get(Array.newInstance(field.getType(), 1), 0) : null;
    }

    /** Calls the accessors of the field while it is empty, and returns the object that has the outcome; null if there are none, or if one fails. */
    static @Nullable Object recompute(Field field, Object copy) {
        List<Method> accessors =
                OF_CLASS.get(copy.getClass()).computeIfAbsent(field, each -> find(each, copy.getClass()));
        if (accessors.isEmpty()) {
            return null;
        }
        // Decoding may have returned one of the application's own objects, whose field must not be emptied.
        Object emptied = Objects.equals(emptyValue(field), FieldLayout.get(field, copy))
                ? copy
                : FieldCopier.copyWithout(copy, List.of(field));
        if (emptied == null) {
            return null;
        }
        try {
            for (Method accessor : accessors) {
                accessor.invoke(emptied);
                accessor.invoke(emptied); // a counter must not pass for a derived value
            }
            return emptied;
        } catch (ReflectiveOperationException e) {
            return null;
        }
    }

    private static List<Method> find(Field field, Class<?> type) {
        if (Modifier.isFinal(field.getModifiers()) || Modifier.isPublic(field.getModifiers())) {
            return List.of();
        }
        List<Method> accessors = new ArrayList<>();
        for (Class<?> each = type; each != null && !JdkClassAllowList.isJdk(each); each = each.getSuperclass()) {
            for (Method method : each.getDeclaredMethods()) {
                if (isAccessor(method, field) && method.trySetAccessible()) {
                    accessors.add(method);
                }
            }
        }
        return List.copyOf(accessors);
    }

    private static boolean isAccessor(Method method, Field field) {
        if (method.getParameterCount() > 0
                || method.getReturnType() == void.class
                || Modifier.isStatic(method.getModifiers())) {
            return false;
        }
        String name = field.getName().toLowerCase(Locale.ROOT);
        return switch (method.getName()) {
            case "hashCode" -> field.getType() == int.class || name.contains("hash");
            case "toString" -> field.getType() == String.class;
            default -> {
                String property = method.getName().replaceFirst("^(?:get|is)(?=\\p{Lu})", "");
                String lowerCase = property.toLowerCase(Locale.ROOT);
                yield property.equals(method.getName())
                        ? name.replaceAll("_|cached?|lazy|memoized", "").equals(lowerCase)
                        : name.contains(lowerCase) || lowerCase.contains(name);
            }
        };
    }
}
