package io.concordcache.hibernate;

import jakarta.persistence.EntityNotFoundException;
import java.lang.reflect.InvocationTargetException;
import org.hibernate.StatelessSession;

/** Calls the methods of a stateless session that changed in Hibernate 8. */
public final class Stateless {
    private Stateless() {}

    public static void insert(StatelessSession session, Object entity) {
        call(session, "insert", entity);
    }

    /** Returns null for a missing row. */
    public static <T> T get(StatelessSession session, Class<T> type, Object id) {
        try {
            return type.cast(session.get(type.getName(), id));
        } catch (EntityNotFoundException e) {
            return null;
        }
    }

    public static void fetch(StatelessSession session, Object association) {
        call(session, "fetch", association);
    }

    private static void call(StatelessSession session, String method, Object argument) {
        try {
            StatelessSession.class.getMethod(method, Object.class).invoke(session, argument);
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException failure ? failure : new IllegalStateException(e);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
