package io.concordcache.annotations.key;

import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Selects the classes that are beans, and the fields that make up their state. */
final class BeanShapes {
    private static final ClassValue<Optional<ObjectShape>> SHAPES = new ClassValue<>() {
        @Override
        protected Optional<ObjectShape> computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() == Object.class
                        ? Optional.empty()
                        : Optional.of(new ObjectShape(type, fields(type), member -> member.setAccessible(true)));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    private BeanShapes() {}

    /** The order is the same in every JVM, and part of the key format. */
    private static List<Field> fields(Class<?> type) {
        if (type.isRecord()) {
            return FieldLayout.declaredFields(type);
        }
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            // A copy must not share the generated fields that tie an entity to its persistence context.
            FieldLayout.declaredFields(each).stream()
                    .filter(field -> !field.getName().startsWith("$$"))
                    .sorted(Comparator.comparing(Field::getName))
                    .forEach(fields::add);
        }
        return fields;
    }

    /** Returns null unless this is a concrete application class with {@code equals} and accessible fields, and no enum or container. */
    static @Nullable ObjectShape of(Class<?> type) {
        return type.getClassLoader() == null
                        || type.getName().startsWith("java.")
                        || Modifier.isAbstract(type.getModifiers())
                        || Enum.class.isAssignableFrom(type)
                        || Collection.class.isAssignableFrom(type)
                        || Map.class.isAssignableFrom(type)
                ? null
                : SHAPES.get(type).orElse(null);
    }
}
