package io.concordcache.transactions;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectOutputStream;
import java.io.Serializable;
import java.io.UncheckedIOException;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/** Lists what an object refers to directly. Stops at a lazy association that is not initialized. */
final class ObjectParts {
    private static final Set<Class<?>> IMMUTABLE = Set.of(
            String.class,
            Boolean.class,
            Character.class,
            Byte.class,
            Short.class,
            Integer.class,
            Long.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            UUID.class,
            URI.class,
            Locale.class,
            Class.class);

    /** A copy of data without parts. */
    private record Content(Object array) {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Content content && Objects.deepEquals(array, content.array);
        }

        @Override
        public int hashCode() {
            return Array.getLength(array);
        }
    }

    private ObjectParts() {}

    /** Returns whether the part cannot change, and is compared by {@code equals}. */
    static boolean isValue(Object part) {
        Class<?> type = part.getClass();
        return IMMUTABLE.contains(type)
                || part instanceof Content
                || part instanceof Enum
                || (!type.isArray() && type.getPackageName().equals("java.time"));
    }

    /** Returns whether the object is a proxy or collection of Hibernate. */
    static boolean isLazy(Object object) {
        String name = object.getClass().getName();
        return name.startsWith("org.hibernate.collection.spi.Persistent") || name.contains("$HibernateProxy");
    }

    /** Returns null for a lazy association that is not initialized. */
    static @Nullable List<@Nullable Object> of(Object object) {
        Class<?> type = object.getClass();
        if (object instanceof Object[] array) {
            return Arrays.asList(array.clone());
        }
        if (type.isArray()) {
            Object copy = Array.newInstance(type.getComponentType(), Array.getLength(object));
            System.arraycopy(object, 0, copy, 0, Array.getLength(object));
            return List.of(new Content(copy));
        }
        if (isLazy(object)) {
            return ofLazy(object);
        }
        if (ObjectLayout.isJdk(type)) {
            return ofJdk(object);
        }
        ObjectLayout layout = ObjectLayout.of(type);
        List<@Nullable Object> parts = read(object, layout.state());
        if (layout.isJdkContainer()) {
            parts.addAll(elementsOf(object));
        }
        return parts;
    }

    static List<@Nullable Object> read(Object object, List<Field> fields) {
        List<@Nullable Object> parts = new ArrayList<>(fields.size());
        try {
            for (Field field : fields) {
                parts.add(field.get(object));
            }
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
        return parts;
    }

    private static @Nullable List<@Nullable Object> ofLazy(Object lazy) {
        if (isContainer(lazy)) {
            return call(lazy, "wasInitialized").equals(true) ? elementsOf(lazy) : null;
        }
        Object initializer = call(lazy, "getHibernateLazyInitializer");
        return call(initializer, "isUninitialized").equals(true)
                ? null
                : List.of(call(initializer, "getImplementation"));
    }

    private static Object call(Object target, String method) {
        try {
            return Objects.requireNonNull(target.getClass().getMethod(method).invoke(target));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date
    private static List<@Nullable Object> ofJdk(Object object) {
        if (object instanceof Optional<?> optional) {
            return Collections.singletonList(optional.orElse(null));
        }
        if (object instanceof Date date) {
            return List.of(new Content(new Object[] {date.clone()}));
        }
        if (object instanceof Map.Entry<?, ?> entry) {
            return Arrays.asList(entry.getKey(), entry.getValue());
        }
        if (isContainer(object)) {
            return elementsOf(object);
        }
        return object instanceof Serializable ? ofSerialForm(object) : List.of();
    }

    static boolean isContainer(Object object) {
        return object instanceof Collection || object instanceof Map;
    }

    private static List<@Nullable Object> elementsOf(Object container) {
        if (container instanceof Map<?, ?> map) {
            List<@Nullable Object> parts = new ArrayList<>();
            map.entrySet().forEach(entry -> Collections.addAll(parts, entry.getKey(), entry.getValue()));
            return parts;
        }
        return Arrays.asList(((Collection<?>) container).toArray());
    }

    /** The JDK's fields are inaccessible, so this serializes up to the application's objects. */
    private static List<@Nullable Object> ofSerialForm(Object object) {
        List<@Nullable Object> parts = new ArrayList<>();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
            {
                enableReplaceObject(true);
            }

            @Override
            protected Object replaceObject(Object part) {
                if (part instanceof Serializable
                        && (part.getClass().isArray() || ObjectLayout.isJdk(part.getClass()))) {
                    return part;
                }
                parts.add(part);
                return parts.size();
            }
        }) {
            out.writeObject(object);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        parts.add(new Content(bytes.toByteArray()));
        return parts;
    }
}
