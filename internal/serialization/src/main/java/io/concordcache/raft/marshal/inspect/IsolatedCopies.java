package io.concordcache.raft.marshal.inspect;

import java.io.File;
import java.lang.invoke.MethodType;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.nio.charset.Charset;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Currency;
import java.util.Date;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.LinkedList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/** Copies the parts of a key for a record's constructor, which may change them. A copy shares nothing mutable with the original, and may be incomplete. */
final class IsolatedCopies {
    private static final int COPIED_DEPTH = 3;
    private static final int COMPLETE_DEPTH = 4;
    private static final int MAX_ELEMENTS = 8;

    private static final Set<Class<?>> VALUE_TYPES = Set.of(
            String.class,
            BigDecimal.class,
            BigInteger.class,
            UUID.class,
            Locale.class,
            Currency.class,
            URI.class,
            URL.class,
            File.class,
            X500Principal.class);

    private final ProbeBudget budget = new ProbeBudget(COMPLETE_DEPTH);

    private IsolatedCopies() {}

    /** Returns whether this is one of the JDK's immutable value types. */
    static boolean isImmutable(Class<?> type) {
        return VALUE_TYPES.contains(type)
                || MethodType.methodType(type).unwrap().returnType().isPrimitive()
                || (type.isEnum() && JdkClassAllowList.isJdk(type))
                || (!type.isArray() && type.getPackageName().equals("java.time"));
    }

    /** Returns the values of the fields, with null for what cannot be copied. */
    private List<@Nullable Object> ofFields(ObjectShape shape, Object bean, int depth) {
        List<@Nullable Object> values = shape.read(bean);
        for (int i = 0; i < values.size(); i++) {
            Object copy = of(values.get(i), depth + 1);
            Class<?> declared = shape.fields().get(i).getType();
            values.set(
                    i,
                    declared.isPrimitive() || declared.isInstance(copy)
                            ? copy
                            : retyped(copy, values.get(i), declared));
        }
        return values;
    }

    /** Converts the copy of a container to the class that a field declares. Returns null if that fails. */
    @SuppressWarnings({"unchecked", "JdkObsolete"
    }) // the copy has elements of the same classes, and a field may declare a LinkedList
    private static @Nullable Object retyped(@Nullable Object copy, @Nullable Object original, Class<?> declared) {
        try {
            Object retyped = null;
            if (original instanceof SortedSet<?> sorted && copy instanceof Collection<?> elements) {
                Set<Object> set = new TreeSet<>((Comparator<Object>) sorted.comparator());
                set.addAll(elements);
                retyped = set;
            } else if (original instanceof SortedMap<?, ?> sorted && copy instanceof Map<?, ?> entries) {
                Map<Object, Object> map = new TreeMap<>((Comparator<Object>) sorted.comparator());
                map.putAll(entries);
                retyped = map;
            } else if (copy instanceof Collection<?> elements) {
                retyped = new LinkedList<>(elements);
            }
            if (!declared.isInstance(retyped) && copy != null && original != null) {
                retyped = SerialCopies.of(original, part -> part);
            }
            return declared.isInstance(retyped) ? retyped : null;
        } catch (RuntimeException e) { // a comparator may reject an incomplete element
            return null;
        }
    }

    private @Nullable Object of(@Nullable Object value, int depth) {
        if (value == null || value instanceof Enum || value instanceof Class || isImmutable(value.getClass())) {
            return value;
        }
        try {
            return !budget.allows(depth) || HibernateObjects.isLazy(value) ? null : copy(value, depth);
        } catch (RuntimeException e) {
            return null;
        }
    }

    @SuppressWarnings("JavaUtilDate") // applications use Date fields
    private @Nullable Object copy(Object value, int depth) {
        if (ProbedBeans.isBean(value)) {
            ObjectShape shape = ObjectShape.shapeOf(value.getClass());
            return shape == null ? null : ProbedBeans.create(shape, ofFields(shape, value, depth));
        } else if (value instanceof EnumSet<?> constants) {
            return constants.clone();
        } else if (value instanceof Collection<?> collection) {
            Collection<@Nullable Object> copy = value instanceof Set ? new LinkedHashSet<>() : new ArrayList<>();
            collection.stream().limit(MAX_ELEMENTS).forEach(element -> copy.add(of(element, depth + 1)));
            return copy;
        } else if (value instanceof Map<?, ?> map) {
            Map<@Nullable Object, @Nullable Object> copy = new LinkedHashMap<>();
            map.entrySet().stream()
                    .limit(MAX_ELEMENTS)
                    .forEach(entry -> copy.put(of(entry.getKey(), depth + 1), of(entry.getValue(), depth + 1)));
            return copy;
        } else if (value.getClass().isArray()) {
            int length = Math.min(Array.getLength(value), MAX_ELEMENTS);
            Object copy = Array.newInstance(value.getClass().getComponentType(), length);
            for (int i = 0; i < length; i++) {
                Array.set(copy, i, of(Array.get(value, i), depth + 1));
            }
            return copy;
        } else if (value instanceof Optional<?> optional) {
            return Optional.ofNullable(of(optional.orElse(null), depth + 1));
        }
        if (value instanceof Path || value instanceof Charset) {
            return value; // immutable, but not serializable
        }
        return value instanceof Date date ? date.clone() : SerialCopies.of(value, part -> part);
    }

    /** Reads the fields, and copies nested beans, so that {@code equals} neither fills a lazy field of the key nor loads an association. */
    static List<@Nullable Object> detachedValues(ObjectShape shape, Object bean, int depth) {
        if (shape.type().isRecord()) {
            return new IsolatedCopies().ofFields(shape, bean, depth);
        }
        List<@Nullable Object> values = new ArrayList<>();
        for (Field field : shape.fields()) {
            Object value = FieldLayout.get(field, bean);
            if (value != null && (HibernateObjects.isLazy(value) || ProbedBeans.isGenerated(field))) {
                value = null;
            } else if (value != null && depth < COPIED_DEPTH && ProbedBeans.isBean(value)) {
                ObjectShape nested = ProbedBeans.comparableShape(value.getClass());
                Object copy =
                        nested == null ? null : ProbedBeans.create(nested, detachedValues(nested, value, depth + 1));
                value = copy == null ? value : copy;
            }
            values.add(value);
        }
        return values;
    }
}
