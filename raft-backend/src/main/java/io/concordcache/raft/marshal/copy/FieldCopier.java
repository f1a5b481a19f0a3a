package io.concordcache.raft.marshal.copy;

import io.concordcache.raft.marshal.MarshalException;
import io.concordcache.raft.marshal.inspect.FieldLayout;
import io.concordcache.raft.marshal.inspect.JdkClasses;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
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
    /** From this release on, setting a final field prints a warning (JEP 500). */
    private static final int FINAL_MEANS_FINAL = 26;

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

    /** From the second argument to the first. One handle for all fields, which the JIT compiles as one method. */
    private final MethodHandle copyAll;

    private FieldCopier(Class<?> type) throws ReflectiveOperationException {
        List<Field> fields = FieldLayout.of(type).serialized();
        requireSettable(fields);
        constructor = serializationConstructor(type, null);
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

    /** Null if instances cannot be created or filled here. The class is as for {@link FieldLayout#of}, and no record. */
    static @Nullable FieldCopier of(Class<?> type) {
        return COPIERS.get(type).orElse(null);
    }

    private static void requireSettable(List<Field> fields) throws IllegalAccessException {
        for (Field field : fields) {
            if (Runtime.version().feature() >= FINAL_MEANS_FINAL && Modifier.isFinal(field.getModifiers())) {
                throw new IllegalAccessException("final: " + field);
            }
        }
    }

    private static MethodHandle sequence(MethodHandle[] steps, int from, int end) {
        int middle = (from + end) >>> 1;
        return end - from == 1
                ? steps[from]
                : MethodHandles.foldArguments(sequence(steps, middle, end), sequence(steps, from, middle));
    }

    /** @param toRun the constructor that runs in place of the class's own; null for the one that deserialization runs */
    private static Constructor<?> serializationConstructor(Class<?> type, @Nullable Constructor<?> toRun)
            throws ReflectiveOperationException {
        Class<?> factoryType = Class.forName("sun.reflect.ReflectionFactory");
        Object factory = factoryType.getMethod("getReflectionFactory").invoke(null);
        String name = "newConstructorForSerialization";
        Object made = toRun == null
                ? factoryType.getMethod(name, Class.class).invoke(factory, type)
                : factoryType.getMethod(name, Class.class, Constructor.class).invoke(factory, type, toRun);
        if (made instanceof Constructor<?> constructor) {
            return constructor;
        }
        throw new NoSuchMethodException("no constructor for deserialization: " + type.getName());
    }

    /** A new instance with the serialized fields of the source. Only the constructor of the non-serializable superclass runs. */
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

    private static final ClassValue<Optional<Constructor<?>>> BLANK = new ClassValue<>() {
        @Override
        protected Optional<Constructor<?>> computeValue(Class<?> type) {
            try {
                return Optional.of(serializationConstructor(type, Object.class.getConstructor()));
            } catch (ReflectiveOperationException | RuntimeException | LinkageError e) {
                return Optional.empty();
            }
        }
    };

    /** A constructor that runs no code of the class or its superclasses; null if there can be none. */
    public static @Nullable Constructor<?> blankConstructor(Class<?> type) {
        return type.isRecord() || Modifier.isAbstract(type.getModifiers()) || JdkClasses.isJdk(type)
                ? null
                : BLANK.get(type).orElse(null);
    }

    public static Object newInstance(Constructor<?> blank) {
        try {
            return blank.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new MarshalException("an object could not be created: " + e, e);
        }
    }

    /** As {@link #copyWith}, with these fields left at null, zero or false. */
    public static @Nullable Object copyWithout(Object source, List<Field> omitted) {
        Map<Field, @Nullable Object> cleared = new HashMap<>();
        omitted.forEach(field -> cleared.put(field, null));
        return copyWith(source, cleared);
    }

    /** A shallow copy of all fields but for these, made without any constructor. Null if that is impossible, as for a record. */
    public static @Nullable Object copyWith(Object source, Map<Field, @Nullable Object> replaced) {
        Constructor<?> blank = blankConstructor(source.getClass());
        if (blank == null) {
            return null;
        }
        try {
            Object copy = newInstance(blank);
            for (Field field : FieldLayout.of(source.getClass()).all()) {
                Object value = replaced.containsKey(field) ? replaced.get(field) : field.get(source);
                if (value != null) {
                    field.set(copy, value);
                }
            }
            return copy;
        } catch (IllegalAccessException e) {
            return null;
        }
    }
}
