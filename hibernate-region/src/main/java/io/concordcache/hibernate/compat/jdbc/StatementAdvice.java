package io.concordcache.hibernate.compat.jdbc;

import java.sql.SQLException;
import org.jspecify.annotations.Nullable;

/** Surrounds the calls of one statement. Where {@code sql} is null, it is the prepared one with the current parameters. */
public interface StatementAdvice {
    @Nullable
    Object execute(@Nullable String sql, Parameters parameters, DriverCall call) throws SQLException;

    void addBatch(@Nullable String sql, Parameters parameters) throws SQLException;

    void clearBatch();

    @Nullable
    Object executeBatch(DriverCall call) throws SQLException;

    /** Surrounds a change through the updatable result of the last execution. */
    void changeRow(DriverCall call) throws SQLException;

    void afterClose();
}
