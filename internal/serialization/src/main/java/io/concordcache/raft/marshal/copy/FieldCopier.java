package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.ObjectShape;
import io.concordcache.raft.marshal.inspect.SerialAccess;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Creates instances of a serializable class as deserialization does, and copies their serialized fields. Needs no JVM flag: the JDK
 * exports {@code sun.reflect.ReflectionFactory} for serialization libraries. Thread-safe.
 */
public final class FieldCopier {

    private static final MethodType OF_TWO = MethodType.methodType(void.class, Object.class, Object.class);

    private static final ClassValue<Optional<FieldCopier>> COPIERS = new ClassValue<>() {
        @Override
        protected Optional<FieldCopier> computeValue(Class<?> type) {
            try {
                return Optional.of(new FieldCopier(type));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    private final Constructor<?> constructor;
    private final MethodHandle[] setters;

    /**
     * Copies the fields of its second argument to its first. A single handle, so that the JIT compiles it as one
     * method.
     */
    private final MethodHandle copyAll;

    private FieldCopier(Class<?> type) throws ReflectiveOperationException {
        List<Field> fields = FieldLayout.of(type).serialized();
        for (Field field : fields) {
            SerialAccess.requireSettable(field, Runtime.version().feature());
        }
        constructor = SerialAccess.constructor(type, null);
        setters = new MethodHandle[fields.size()];
        MethodHandle[] copies = new MethodHandle[fields.size()];
        MethodHandles.Lookup lookup = MethodHandles.lookup();
        for (int i = 0; i < setters.length; i++) {
            MethodHandle setter = lookup.unreflectSetter(fields.get(i));
            setters[i] = setter.asType(OF_TWO);
            copies[i] = MethodHandles.filterArguments(setter, 1, lookup.unreflectGetter(fields.get(i)))
                    .asType(OF_TWO);
        }
        copyAll = copies.length == 0 ? MethodHandles.empty(OF_TWO) : sequence(copies, 0, copies.length);
    }

    /**
     * Returns the copier, or null if this JVM cannot create or populate instances. The class must be valid for
     * {@link FieldLayout#of} and not a record.
     */
    static @Nullable FieldCopier of(Class<?> type) {
        return COPIERS.get(type).orElse(null);
    }

    private static MethodHandle sequence(MethodHandle[] steps, int from, int end) {
        int middle = (from + end) >>> 1;
        return end - from == 1
                ? steps[from]
                : MethodHandles.foldArguments(sequence(steps, middle, end), sequence(steps, from, middle));
    }

    /**
     * Returns a new instance with the source's serialized fields. Runs only the constructor of the first
     * non-serializable superclass.
     */
    Object copy(Object source) {
        try {
            Object copy = constructor.newInstance();
            copyAll.invokeExact(copy, source);
            return copy;
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new MarshalException("an object of " + source.getClass() + " could not be copied: " + e, e);
        }
    }

    /** Sets the field at this index of {@link FieldLayout#serialized}. */
    void set(Object target, int field, @Nullable Object value) {
        try {
            setters[field].invokeExact(target, value);
        } catch (Error e) {
            throw e;
        } catch (Throwable e) {
            throw new MarshalException("an object of " + target.getClass() + " could not be copied: " + e, e);
        }
    }

    /** Returns a constructor that runs no code of the class or its superclasses, or null if that is impossible. */
    public static @Nullable Constructor<?> blankConstructor(Class<?> type) {
        ObjectShape shape = type.isRecord() ? null : ObjectShape.shapeOf(type);
        return shape == null ? null : shape.constructor();
    }

    public static Object newInstance(Constructor<?> blank) {
        try {
            return blank.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("an object could not be created: " + e, e);
        }
    }

    /** Like {@link #copyWith}, leaving these fields null, zero or false. */
    public static @Nullable Object copyWithout(Object source, List<Field> omitted) {
        Map<Field, @Nullable Object> cleared = new HashMap<>();
        omitted.forEach(field -> cleared.put(field, null));
        return copyWith(source, cleared);
    }

    /**
     * Returns a shallow copy with these fields replaced, without running a constructor. Returns null if that is
     * impossible: for a record, and from JDK 26 if a final field that is not serialized needs a value.
     */
    public static @Nullable Object copyWith(Object source, Map<Field, @Nullable Object> replaced) {
        return copyWith(source, replaced, Runtime.version().feature());
    }

    /** @param jdk the release whose rule for final fields applies */
    static @Nullable Object copyWith(Object source, Map<Field, @Nullable Object> replaced, int jdk) {
        ObjectShape shape = source instanceof Record ? null : ObjectShape.shapeOf(source.getClass());
        if (shape == null) {
            return null;
        }
        List<@Nullable Object> values = shape.read(source);
        for (int i = 0; i < values.size(); i++) {
            Field field = shape.fields().get(i);
            if (replaced.containsKey(field)) {
                values.set(i, replaced.get(field));
            }
        }
        return shape.tryCreate(values, jdk);
    }
}
