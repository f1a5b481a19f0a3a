package io.concordcache.raft.jdbc;

import java.sql.SQLException;
import java.sql.SQLRecoverableException;
import java.sql.SQLTransientException;
import java.util.regex.Pattern;

/** Tells a statement that has failed this time from one that the database does not support or allow. */
public final class StatementFailures {
    /** The classes of SQL states for lost connections, conflicts, lack of resources, timeouts and concurrent DDL. */
    private static final Pattern TRANSIENT = Pattern.compile("08|40|5[3578]|70|XX000");

    private StatementFailures() {}

    /** Returns whether a statement may succeed if it is repeated. */
    public static boolean isTransient(SQLException failure) {
        return failure instanceof SQLTransientException
                || failure instanceof SQLRecoverableException
                || TRANSIENT.matcher(String.valueOf(failure.getSQLState())).lookingAt();
    }
}
