package io.concordcache.raft.marshal.inspect;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import org.jspecify.annotations.Nullable;

/** Creates instances and sets fields as deserialization does. */
public final class SerialAccess {
    /** The first JDK release that warns when a final field is set (JEP 500). */
    private static final int FINAL_MEANS_FINAL = 26;

    private SerialAccess() {}

    /** Returns the bytes that a field or element with this type code takes in a stream, or 0 if it is not primitive. */
    public static int widthOf(int code) {
        return switch (code) {
            case 'B', 'Z' -> 1;
            case 'C', 'S' -> 2;
            case 'I', 'F' -> 4;
            case 'J', 'D' -> 8;
            default -> 0;
        };
    }

    /** Returns a constructor that runs {@code toRun} or, if that is null, the one that deserialization runs. */
    public static Constructor<?> constructor(Class<?> type, @Nullable Constructor<?> toRun)
            throws ReflectiveOperationException {
        Object factory = reflectionFactory();
        Class<?> factoryType = factory.getClass();
        String name = "newConstructorForSerialization";
        Object made = toRun == null
                ? factoryType.getMethod(name, Class.class).invoke(factory, type)
                : factoryType.getMethod(name, Class.class, Constructor.class).invoke(factory, type, toRun);
        if (made instanceof Constructor<?> constructor) {
            return constructor;
        }
        throw new NoSuchMethodException("no constructor for deserialization: " + type.getName());
    }

    /** The class loader of a deployment may hide this part of the JDK. */
    static Object reflectionFactory() throws ReflectiveOperationException {
        return Class.forName("sun.reflect.ReflectionFactory", true, ClassLoader.getPlatformClassLoader())
                .getMethod("getReflectionFactory")
                .invoke(null);
    }

    public static boolean isSettable(Field field) {
        return isSettable(field, Runtime.version().feature());
    }

    /** Returns whether this release of the JDK sets the field without a warning. */
    public static boolean isSettable(Field field, int jdk) {
        return jdk < FINAL_MEANS_FINAL || !Modifier.isFinal(field.getModifiers());
    }

    public static void requireSettable(Field field, int jdk) throws IllegalAccessException {
        if (!SerialAccess.isSettable(field, jdk)) {
            throw new IllegalAccessException("final: " + field);
        }
    }

    /** Sets a field of a {@link FieldLayout}. */
    public static void set(Field field, Object owner, @Nullable Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("field is unexpectedly inaccessible: " + field, e);
        }
    }
}
