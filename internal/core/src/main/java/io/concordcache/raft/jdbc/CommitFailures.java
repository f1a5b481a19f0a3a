package io.concordcache.raft.jdbc;

import java.io.IOException;
import java.sql.SQLException;
import java.sql.SQLNonTransientConnectionException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTimeoutException;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Tells a commit that the database has refused from one that it may still complete. */
public final class CommitFailures {
    private static final int MAX_CAUSES = 16;

    private static final String CONNECTION_EXCEPTION = "08";

    /** The SQL states of a connection that was never established. */
    private static final Set<String> NOT_CONNECTED = Set.of("08001", "08004");

    /** "Statement completion unknown", and PostgreSQL's shutdowns, whose recovery may complete the commit. */
    private static final Set<String> UNDECIDED = Set.of("40003", "57P01", "57P02");

    /** R2DBC is optional. Its drivers also report many answers of the database as these exceptions, but then with an SQL state. */
    private static final Set<String> R2DBC_FAILURES =
            Set.of("R2dbcNonTransientResourceException", "R2dbcTransientResourceException", "R2dbcTimeoutException");

    private CommitFailures() {}

    /** Returns whether the failure or one of its causes says that the database's answer did not arrive. */
    public static boolean isOutcomeUnknown(Throwable failure) {
        return causes(failure)
                .anyMatch(each -> each instanceof SQLException sql ? isUnanswered(sql) : isUnansweredInR2dbc(each));
    }

    private static boolean isUnanswered(SQLException failure) {
        String state = Objects.requireNonNullElse(failure.getSQLState(), "");
        return !NOT_CONNECTED.contains(state)
                && (isUndecided(state)
                        || failure instanceof SQLRecoverableException
                        || failure instanceof SQLNonTransientConnectionException
                        // With a vendor code, the database itself has ended the wait.
                        || (failure instanceof SQLTimeoutException && failure.getErrorCode() == 0)
                        || causes(failure).anyMatch(IOException.class::isInstance));
    }

    private static boolean isUnansweredInR2dbc(Throwable failure) {
        if (Stream.<Class<?>>iterate(failure.getClass(), Objects::nonNull, Class::getSuperclass)
                .map(Class::getName)
                .noneMatch(name -> R2DBC_FAILURES.stream().anyMatch(name::endsWith))) {
            return false;
        }
        try {
            String state =
                    Objects.toString(failure.getClass().getMethod("getSqlState").invoke(failure), "");
            return state.isEmpty() || (isUndecided(state) && !NOT_CONNECTED.contains(state));
        } catch (ReflectiveOperationException e) {
            return true;
        }
    }

    private static boolean isUndecided(String state) {
        return state.startsWith(CONNECTION_EXCEPTION) || UNDECIDED.contains(state);
    }

    static Stream<Throwable> causes(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
    }
}
