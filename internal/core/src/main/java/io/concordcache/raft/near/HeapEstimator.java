package io.concordcache.raft.near;

import io.concordcache.raft.core.HeapLayout;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.marshal.inspect.ModuleAccess;
import io.concordcache.raft.store.memory.JvmHeap;
import java.io.File;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.net.URL;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.ZonedDateTime;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.RandomAccess;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Estimates the heap that a decoded key or value retains. It follows the non-transient fields of application classes by reflection,
 * and the contents of the JDK's collections by their interfaces. Internal; an instance serves one estimate.
 */
public final class HeapEstimator {
    private static final HeapLayout LAYOUT = JvmHeap.layout();
    private static final int MAX_LATIN1 = 0xff;
    private static final int MAX_COMPACT_DECIMAL_DIGITS = 18;

    // Both hold JDK types only: a value of one of our classes, attached to a JDK class, would pin our class loader.
    private static final ClassValue<Integer> SHALLOW_BYTES = new ClassValue<>() {
        @Override
        protected Integer computeValue(Class<?> type) {
            int references = 0;
            int primitiveBytes = 0;
            for (Field field : instanceFields(type)) {
                if (field.getType().isPrimitive()) {
                    primitiveBytes += width(field.getType());
                } else {
                    references++;
                }
            }
            return LAYOUT.object(references, primitiveBytes);
        }
    };
    private static final ClassValue<Field[]> REFERENCES = new ClassValue<>() {
        @Override
        protected Field[] computeValue(Class<?> type) {
            Field[] fields = instanceFields(type).stream()
                    .filter(field -> !field.getType().isPrimitive() && !Modifier.isTransient(field.getModifiers()))
                    .filter(field -> !isJdk(field.getDeclaringClass()))
                    .toArray(Field[]::new);
            for (Field field : fields) {
                ModuleAccess.request(field.getDeclaringClass());
            }
            return fields;
        }
    };

    private final Predicate<Object> isShared;
    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Deque<Object> pending = new ArrayDeque<>();
    private long bytes;

    /** Whether some part was inaccessible. */
    private boolean incomplete;

    private HeapEstimator(Predicate<Object> isShared) {
        this.isShared = isShared;
    }

    /**
     * Returns the size of an object and everything that it references.
     *
     * @param encodedBytes the length of its marshalled form, which is added if a part of it is inaccessible
     */
    public static long of(Object root, int encodedBytes) {
        return of(root, encodedBytes, object -> false);
    }

    /** As {@link #of(Object, int)}, excluding the shared objects that the predicate accepts. */
    public static long of(Object root, int encodedBytes, Predicate<Object> isShared) {
        long simple = simpleBytes(root);
        if (simple >= 0) {
            return simple;
        }
        HeapEstimator estimator = new HeapEstimator(isShared);
        estimator.walk(root);
        return estimator.bytes + (estimator.incomplete ? encodedBytes : 0);
    }

    /** Returns the size of a near-cache entry: its key, its holder, and the cached entry, which is null for a miss. */
    public static long ofNearCacheEntry(Bytes key, @Nullable Entry entry) {
        long bytes = LAYOUT.bytes(key.length()) + LAYOUT.object(1, Long.BYTES);
        if (entry == null) {
            return bytes;
        }
        int stamps = entry.expiresAtMillis() == Expiry.NEVER ? Long.BYTES : 2 * Long.BYTES;
        return bytes + LAYOUT.object(1, stamps) + LAYOUT.array(entry.value().length());
    }

    /** Returns the shallow size of an instance of this class. */
    public static int shallow(Class<?> type) {
        return SHALLOW_BYTES.get(type);
    }

    private void walk(Object root) {
        add(root);
        for (Object next = pending.poll(); next != null; next = pending.poll()) {
            try {
                visit(next);
            } catch (IllegalAccessException
                    | RuntimeException
                    | LinkageError e) { // a closed module, or the user's code
                incomplete = true;
            }
        }
    }

    private void add(@Nullable Object object) {
        if (object != null && !isShared.test(object) && seen.add(object)) {
            long simple = simpleBytes(object);
            if (simple >= 0) {
                bytes += simple;
            } else {
                pending.add(object);
            }
        }
    }

    private void visit(Object object) throws IllegalAccessException {
        if (object instanceof Object[] elements) {
            bytes += array(elements.length, LAYOUT.referenceBytes());
            for (Object element : elements) {
                add(element);
            }
            return;
        }
        Class<?> type = object.getClass();
        bytes += shallow(type);
        // Collections of the application may load lazily, so they are not iterated.
        boolean isIterable = isJdk(type) || isGuavaImmutable(type);
        if (isIterable && object instanceof Collection<?> elements) {
            bytes += elements instanceof RandomAccess
                    ? array(elements.size(), LAYOUT.referenceBytes())
                    : hashTable(elements.size());
            elements.forEach(this::add);
        } else if (object instanceof Optional<?> optional) {
            add(optional.orElse(null));
        } else if (isJdk(type) && object instanceof Map.Entry<?, ?> entry) {
            add(entry.getKey());
            add(entry.getValue());
        } else if (isIterable && object instanceof Map<?, ?> map) {
            bytes += hashTable(map.size());
            map.forEach((key, value) -> {
                add(key);
                add(value);
            });
        } else {
            incomplete |= object instanceof Collection || object instanceof Map || isOpaque(object);
            for (Field field : REFERENCES.get(type)) {
                if (field.trySetAccessible()) {
                    add(field.get(object));
                } else {
                    incomplete = true;
                }
            }
        }
    }

    /** Returns the size of an object that needs no traversal; negative for any other. */
    private static long simpleBytes(Object object) {
        Class<?> type = object.getClass();
        if (object instanceof String text) {
            return shallow(type) + array(text.length(), isLatin1(text) ? 1 : 2);
        } else if (object instanceof Enum || object instanceof Boolean || object instanceof Class) {
            return 0;
        } else if (type.isArray()) {
            Class<?> component = type.getComponentType();
            return component.isPrimitive() ? array(Array.getLength(object), width(component)) : -1;
        } else if (!isJdk(type)) {
            return -1;
        } else if (object instanceof Integer || object instanceof Long) {
            long number = ((Number) object).longValue();
            return number == (byte) number ? 0 : shallow(type); // the JDK caches the small ones
        } else if (object instanceof BigInteger number) {
            return shallow(type) + array(number.bitLength() / Integer.SIZE + 1, Integer.BYTES);
        } else if (object instanceof BigDecimal number) {
            boolean isCompact = number.precision() <= MAX_COMPACT_DECIMAL_DIGITS;
            return shallow(type) + (isCompact ? 0 : simpleBytes(number.unscaledValue()));
        } else if (object instanceof LocalDateTime) {
            return (long) shallow(type) + shallow(LocalDate.class) + shallow(LocalTime.class);
        } else if (object instanceof OffsetDateTime || object instanceof ZonedDateTime) {
            return shallow(type) + simpleBytes(LocalDateTime.MIN);
        } else if (object instanceof OffsetTime) {
            return (long) shallow(type) + shallow(LocalTime.class);
        } else if (object instanceof URI uri) {
            return shallow(type) + 3 * simpleBytes(uri.toString()); // the text and its parts
        }
        boolean holdsObjects = object instanceof Collection
                || object instanceof Map
                || object instanceof Map.Entry
                || object instanceof Optional;
        return holdsObjects || isOpaque(object) ? -1 : shallow(type);
    }

    /** Whether it is a variable-size JDK value, whose size is approximated by its encoded length. */
    private static boolean isOpaque(Object object) {
        return object instanceof CharSequence
                || object instanceof BitSet
                || object instanceof Pattern
                || object instanceof File
                || object instanceof URL;
    }

    private static boolean isLatin1(String text) {
        int bits = 0;
        for (int i = 0; i < text.length(); i++) {
            bits |= text.charAt(i);
        }
        return bits <= MAX_LATIN1;
    }

    private static long hashTable(int size) {
        return array(2L * size, LAYOUT.referenceBytes()) + (long) size * LAYOUT.object(3, Integer.BYTES);
    }

    private static long array(long length, int width) {
        return LAYOUT.array((int) Math.min(Integer.MAX_VALUE, length * width));
    }

    private static int width(Class<?> primitive) {
        if (primitive == long.class || primitive == double.class) {
            return Long.BYTES;
        } else if (primitive == int.class || primitive == float.class) {
            return Integer.BYTES;
        }
        return primitive == char.class || primitive == short.class ? Short.BYTES : 1;
    }

    private static boolean isJdk(Class<?> type) {
        return type.getName().startsWith("java.");
    }

    /** Its immutable collections keep their elements in transient fields. */
    private static boolean isGuavaImmutable(Class<?> type) {
        return type.getName().startsWith("com.google.common.collect.")
                && type.getName().contains("Immutable");
    }

    private static List<Field> instanceFields(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        for (Class<?> each = type; each != null; each = each.getSuperclass()) {
            for (Field field : each.getDeclaredFields()) {
                if (!Modifier.isStatic(field.getModifiers())) {
                    fields.add(field);
                }
            }
        }
        return fields;
    }
}
