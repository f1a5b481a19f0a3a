package io.concordcache.annotations.key;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the fields of a class that implements {@code equals}, and creates instances from field values. Immutable. */
final class BeanLayout {
    private static final ClassValue<Optional<BeanLayout>> LAYOUTS = new ClassValue<>() {
        @Override
        protected Optional<BeanLayout> computeValue(Class<?> type) {
            try {
                return type.getMethod("equals", Object.class).getDeclaringClass() == Object.class
                        ? Optional.empty()
                        : Optional.of(new BeanLayout(type));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    final Class<?> type;

    /** In an order that is the same in every JVM. */
    final List<Field> fields = new ArrayList<>();

    private final Constructor<?> constructor;

    private BeanLayout(Class<?> type) throws ReflectiveOperationException {
        this.type = type;
        if (type.isRecord()) {
            for (RecordComponent component : type.getRecordComponents()) {
                fields.add(type.getDeclaredField(component.getName()));
            }
            constructor = type.getDeclaredConstructor(
                    fields.stream().map(Field::getType).toArray(Class<?>[]::new));
            constructor.setAccessible(true);
        } else {
            for (Class<?> each = type; each != null; each = each.getSuperclass()) {
                // A copy must not share the generated fields that tie an entity to its persistence context.
                Stream.of(each.getDeclaredFields())
                        .filter(field -> !Modifier.isStatic(field.getModifiers())
                                && !field.getName().startsWith("$$"))
                        .sorted(Comparator.comparing(Field::getName))
                        .forEach(fields::add);
            }
            Class<?> factory =
                    Class.forName("sun.reflect.ReflectionFactory", true, ClassLoader.getPlatformClassLoader());
            constructor =
                    (Constructor<?>) factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                            .invoke(
                                    factory.getMethod("getReflectionFactory").invoke(null),
                                    type,
                                    Object.class.getConstructor());
        }
        fields.forEach(field -> field.setAccessible(true));
    }

    /** Returns null unless this is a concrete application class with {@code equals} and accessible fields, and no enum or container. */
    static @Nullable BeanLayout of(Class<?> type) {
        return type.getClassLoader() == null
                        || type.getName().startsWith("java.")
                        || Modifier.isAbstract(type.getModifiers())
                        || Enum.class.isAssignableFrom(type)
                        || Collection.class.isAssignableFrom(type)
                        || Map.class.isAssignableFrom(type)
                ? null
                : LAYOUTS.get(type).orElse(null);
    }

    List<@Nullable Object> read(Object bean) {
        List<@Nullable Object> values = new ArrayList<>(fields.size());
        try {
            for (Field field : fields) {
                values.add(field.get(bean));
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return values;
    }

    /** Runs no constructor, except that of a record. Throws a runtime exception if the values do not fit. */
    Object create(List<@Nullable Object> values) {
        try {
            if (type.isRecord()) {
                return constructor.newInstance(values.toArray());
            }
            Object bean = constructor.newInstance();
            for (int i = 0; i < values.size(); i++) {
                fields.get(i).set(bean, values.get(i));
            }
            return bean;
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @Nullable
    Object defaultValue(int field) {
        Class<?> declared = fields.get(field).getType();
        return declared.isPrimitive() ? Array.get(Array.newInstance(declared, 1), 0) : null;
    }

    /** Qualifies the name of a field that a subclass hides. */
    String name(int field) {
        Field named = fields.get(field);
        return fields.subList(0, field).stream()
                        .anyMatch(other -> other.getName().equals(named.getName()))
                ? named.getDeclaringClass().getName() + "." + named.getName()
                : named.getName();
    }
}
