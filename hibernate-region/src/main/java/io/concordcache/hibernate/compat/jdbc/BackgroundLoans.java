package io.concordcache.hibernate.compat.jdbc;

import io.concordcache.hibernate.compat.reflect.Proxies;
import java.sql.SQLException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import org.hibernate.HibernateException;
import org.jspecify.annotations.Nullable;

/** Keeps a connection that Concord has borrowed from failing a request. Hibernate's built-in pool throws when it is exhausted, where others wait. */
public final class BackgroundLoans {
    private static final long WAIT_SECONDS = 5;
    private static final ReentrantReadWriteLock LOANS = new ReentrantReadWriteLock();

    private BackgroundLoans() {}

    /** Runs work that borrows a connection and returns it. */
    public static @Nullable Object during(DriverCall work) throws SQLException {
        LOANS.readLock().lock();
        try {
            return work.run();
        } finally {
            LOANS.readLock().unlock();
        }
    }

    /** Calls a provider. If the built-in pool has no connection, asks it again once the loans have ended. */
    static @Nullable Object proceed(Proxies.Invocation invocation) throws Throwable {
        try {
            return invocation.proceed();
        } catch (HibernateException e) {
            if (!String.valueOf(e.getMessage()).contains("internal connection pool")
                    || LOANS.getReadHoldCount() > 0
                    || !awaitEnd()) {
                throw e;
            }
            try {
                return invocation.proceed();
            } finally {
                LOANS.writeLock().unlock();
            }
        }
    }

    private static boolean awaitEnd() {
        try {
            return LOANS.writeLock().tryLock(WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
