package io.concordcache.hibernate.compat.reflect;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import org.jspecify.annotations.Nullable;

/** Accesses the {@link Coupling}s that each session or hit needs through constant method handles, which the JIT compiler inlines. Thread-safe. */
public final class SessionHandles {
    private static final MethodHandle LOGICAL_CONNECTION = handleOf(Coupling.LOGICAL_CONNECTION);
    private static final MethodHandle EXCEPTION_CONVERTER = handleOf(Coupling.EXCEPTION_CONVERTER);
    private static final MethodHandle TEMPORAL_IDENTIFIER = Coupling.TEMPORAL_IDENTIFIER.exists()
            ? handleOf(Coupling.TEMPORAL_IDENTIFIER)
            : MethodHandles.empty(MethodType.genericMethodType(1));

    private SessionHandles() {}

    private static MethodHandle handleOf(Coupling coupling) {
        try {
            MethodHandle handle = coupling.member() instanceof Field field
                    ? MethodHandles.lookup().unreflectSetter(field)
                    : MethodHandles.lookup().unreflect((Method) coupling.member());
            return handle.asType(handle.type().erase());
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

    private static RuntimeException unchecked(Throwable failure) {
        if (failure instanceof Error error) {
            throw error;
        }
        return new IllegalStateException("cannot access the state of a session", failure);
    }
}
