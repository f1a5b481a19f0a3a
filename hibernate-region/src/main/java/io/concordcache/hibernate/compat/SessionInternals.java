package io.concordcache.hibernate.compat;

import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import org.hibernate.engine.spi.SharedSessionContractImplementor;
import org.hibernate.event.spi.AbstractEvent;
import org.jspecify.annotations.Nullable;

/** Answers questions about a session and its connection for which there is no stable SPI. */
public final class SessionInternals {
    private SessionInternals() {}

    /** Returns null for a stateless session in Hibernate 6.6. */
    public static @Nullable SharedSessionContractImplementor sessionOf(AbstractEvent event) {
        return (SharedSessionContractImplementor) Coupling.EVENT_SESSION.getOrNull(event);
    }

    /** After a failed statement, PostgreSQL answers a commit with a rollback, and its driver reports success. */
    public static boolean isAborted(Connection connection) throws SQLException {
        try {
            Connection driver = connection.unwrap(Connection.class);
            return String.valueOf(
                            driver.getClass().getMethod("getTransactionState").invoke(driver))
                    .equals("FAILED");
        } catch (ReflectiveOperationException | SQLException poolHidesTheDriver) {
            try (Statement statement = connection.createStatement()) {
                return !statement.execute("select 1");
            }
        }
    }
}
