package io.concordcache.hibernate.compat.reflect;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Accesses the {@link Coupling}s that each session or hit needs through constant method handles, which the JIT compiler inlines. Thread-safe. */
public final class SessionHandles {
    private static final MethodHandle LOGICAL_CONNECTION = setterOf(Coupling.LOGICAL_CONNECTION);
    private static final MethodHandle EXCEPTION_CONVERTER = setterOf(Coupling.EXCEPTION_CONVERTER);
    private static final MethodHandle TEMPORAL_IDENTIFIER = getterOf(Coupling.TEMPORAL_IDENTIFIER);
    private static final MethodHandle MAPPING_PRODUCER = getterOf(Coupling.MAPPING_PRODUCER);
    private static final MethodHandle RESULT_ROWS = getterOf(Coupling.RESULT_ROWS);
    private static final MethodHandle RESULT_TIMESTAMP = getterOf(Coupling.RESULT_TIMESTAMP);

    private SessionHandles() {}

    private static MethodHandle setterOf(Coupling field) {
        try {
            MethodHandle handle = MethodHandles.lookup().unreflectSetter((Field) field.member());
            return handle.asType(handle.type().erase());
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot access " + field.member(), e);
        }
    }

    /** Its result is null if this version of Hibernate lacks the member. */
    private static MethodHandle getterOf(Coupling coupling) {
        MethodType type = MethodType.genericMethodType(1);
        if (!coupling.exists()) {
            return MethodHandles.empty(type);
        }
        try {
            MethodHandle handle = coupling.member() instanceof Field field
                    ? MethodHandles.lookup().unreflectGetter(field)
                    : MethodHandles.lookup().unreflect((Method) coupling.member());
            return handle.asType(type);
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("cannot access " + coupling.member(), e);
        }
    }

    public static void setLogicalConnection(Object coordinator, Object connection) {
        try {
            LOGICAL_CONNECTION.invokeExact(coordinator, connection);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    public static void setExceptionConverter(Object session, Object converter) {
        try {
            EXCEPTION_CONVERTER.invokeExact(session, converter);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    static @Nullable Object temporalIdentifier(Object influencers) {
        try {
            return TEMPORAL_IDENTIFIER.invokeExact(influencers);
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    public static Object mappingProducer(Object select) {
        try {
            return Objects.requireNonNull(MAPPING_PRODUCER.invokeExact(select));
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    public static Object resultRows(Object result) {
        try {
            return Objects.requireNonNull(RESULT_ROWS.invokeExact(result));
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    public static Object resultTimestamp(Object result) {
        try {
            return Objects.requireNonNull(RESULT_TIMESTAMP.invokeExact(result));
        } catch (Throwable e) {
            throw unchecked(e);
        }
    }

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return new IllegalStateException("cannot access the state of a session", failure);
    }
}
