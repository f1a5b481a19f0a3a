package io.concordcache.hibernate.event;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.AbstractEvent;
import org.jspecify.annotations.Nullable;

/** Gets the session of an event in every version of Hibernate. */
final class EventSessions {
    /** Looked up by name, because its return type differs in Hibernate 6.6. */
    private static final MethodHandle GET_SESSION = getSession();

    private EventSessions() {}

    private static MethodHandle getSession() {
        try {
            return MethodHandles.publicLookup().unreflect(AbstractEvent.class.getMethod("getSession"));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "AbstractEvent.getSession is not available in this version of Hibernate", e);
        }
    }

    /** Returns null for a stateless session in Hibernate 6.6. */
    static @Nullable SharedSessionContractImplementor of(AbstractEvent event) {
        try {
            return (SharedSessionContractImplementor) GET_SESSION.invoke(event);
        } catch (RuntimeException | Error e) {
            throw e;
        } catch (Throwable e) {
            throw new IllegalStateException("cannot get the session of Hibernate event " + event, e);
        }
    }
}
