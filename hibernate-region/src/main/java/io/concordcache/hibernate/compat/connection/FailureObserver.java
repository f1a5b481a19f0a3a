package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.SessionHandles;
import java.sql.SQLException;
import java.util.function.Consumer;
import org.hibernate.HibernateException;
import org.hibernate.JDBCException;
import org.hibernate.LockOptions;
import org.hibernate.engine.spi.ExceptionConverter;
import org.hibernate.engine.spi.SharedSessionContractImplementor;

/** Reports the exceptions that a session is about to throw, for which Hibernate has no event. Confined to the session's thread. */
@SuppressWarnings({"deprecation", "removal"}) // the interface takes LockOptions
public final class FailureObserver implements ExceptionConverter {
    private final ExceptionConverter target;
    private final Consumer<Throwable> listener;
    private final Consumer<Throwable> commitListener;

    FailureObserver(ExceptionConverter target, Consumer<Throwable> listener, Consumer<Throwable> commitListener) {
        this.target = target;
        this.listener = listener;
        this.commitListener = commitListener;
    }

    /** Reports all failures to the first listener, and those of a commit then also to the second. */
    public static void observe(
            SharedSessionContractImplementor session,
            Consumer<Throwable> listener,
            Consumer<Throwable> commitListener) {
        SessionHandles.setExceptionConverter(
                session, new FailureObserver(session.getExceptionConverter(), listener, commitListener));
    }

    @Override
    public RuntimeException convertCommitException(RuntimeException failure) {
        listener.accept(failure);
        commitListener.accept(failure);
        return target.convertCommitException(failure);
    }

    @Override
    public RuntimeException convert(HibernateException failure) {
        listener.accept(failure);
        return target.convert(failure);
    }

    @Override
    public RuntimeException convert(HibernateException failure, LockOptions lock) {
        listener.accept(failure);
        return target.convert(failure, lock);
    }

    @Override
    public RuntimeException convert(RuntimeException failure) {
        listener.accept(failure);
        return target.convert(failure);
    }

    @Override
    public RuntimeException convert(RuntimeException failure, LockOptions lock) {
        listener.accept(failure);
        return target.convert(failure, lock);
    }

    @Override
    public JDBCException convert(SQLException failure, String message) {
        listener.accept(failure);
        return target.convert(failure, message);
    }
}
