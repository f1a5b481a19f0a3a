package io.concordcache.hibernate.differential;

import io.concordcache.hibernate.differential.JdbcWrites.Route;
import io.concordcache.hibernate.differential.JdbcWrites.Write;
import io.concordcache.hibernate.differential.NativeCalls.Syntax;
import io.concordcache.hibernate.differential.SqlGenerator.Sql;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.hibernate.SessionFactory;
import org.hibernate.SharedSessionContract;
import org.hibernate.query.MutationQuery;

/**
 * Runs {@link JdbcWrites} on one database, and returns what the application sees. If they have a connection of their own, another node runs the script's
 * steps just before and just after the database commits, while the observer's call has not returned.
 */
final class JdbcRunner implements AutoCloseable {
    private final Syntax syntax;
    private final Connection driver;
    private final List<SqlTable> tables;
    private boolean locksAfterCommit;
    private long statements;
    private long effectiveStatements;

    /** The executions of one write. */
    private record Batch(List<Sql> items, boolean isUndone) {}

    /** Creates the routines, for the tables that exist by now. Each observer sees some DDL, because a node takes seconds to notice that of another. */
    JdbcRunner(String url, List<UnaryOperator<Connection>> observers) throws SQLException {
        syntax = Syntax.of(url);
        driver = DriverManager.getConnection(url);
        tables = SqlTable.readAll(driver);
        try (Statement statement = driver.createStatement()) {
            for (SqlTable table : tables.stream().filter(SqlTable::hasAmount).toList()) {
                for (String routine : SqlGenerator.routinesOf(syntax, table)) {
                    statement.execute(routine);
                }
            }
        }
        for (UnaryOperator<Connection> observer : observers) {
            try (Connection connection = observer.apply(pooled(() -> {}));
                    Statement statement = connection.createStatement()) {
                statement.execute("create view scratch as select 1 as one");
                statement.execute("drop view scratch");
            }
        }
    }

    /** A canary: the database commits before the observer hears of it. */
    void lockAfterCommit() {
        locksAfterCommit = true;
    }

    /** Returns the share of the statements that have changed a row. */
    double effectiveShare() {
        return (double) effectiveStatements / statements;
    }

    /** @param observer that of the writer's data source */
    List<String> run(Script script, SessionFactory writer, UnaryOperator<Connection> observer, SessionFactory reader)
            throws SQLException {
        List<Batch> batches = generate(script.jdbc());
        Route route = script.jdbc().route();
        if (route.isInSession()) {
            return ScriptRunner.run(
                    writer,
                    script,
                    session -> route == Route.NATIVE
                            ? runNatively(session, batches)
                            : session.doReturningWork(connection -> runAll(connection, batches)));
        }
        List<String> results = new ArrayList<>();
        Connection pooled = pooled(() -> results.addAll(ScriptRunner.run(reader, script)));
        try (Connection connection = observer.apply(pooled)) {
            connection.setAutoCommit(route == Route.AUTO_COMMIT);
            results.addAll(0, runAll(connection, batches));
            if (locksAfterCommit && route == Route.COMMIT) {
                pooled.commit();
            }
            switch (route) {
                case COMMIT -> connection.commit();
                case COMMIT_BY_SQL -> execute(connection, List.of(new Sql("commit", List.of())));
                case RETURN_TO_AUTO_COMMIT -> connection.setAutoCommit(true);
                case ROLLBACK -> connection.rollback();
                case AUTO_COMMIT, WORK, NATIVE -> {}
            }
        }
        return results;
    }

    private List<Batch> generate(JdbcWrites writes) throws SQLException {
        List<Batch> batches = new ArrayList<>();
        for (Write write : writes.writes()) {
            Random values = new Random(write.seed());
            SqlTable table = Step.pick(tables, values);
            List<Map<String, Object>> rows = table.rows(driver);
            long form = values.nextLong();
            List<Sql> items = new ArrayList<>();
            while (!rows.isEmpty() && items.size() < write.executions()) {
                items.add(new SqlGenerator(syntax, table, rows, new Random(form), values).generate(writes));
            }
            if (!items.isEmpty()) {
                batches.add(new Batch(items, write.isUndone()));
            }
        }
        return batches;
    }

    private List<String> runNatively(SharedSessionContract session, List<Batch> batches) {
        List<String> results = new ArrayList<>();
        for (Sql sql : batches.stream().map(batch -> batch.items().getFirst()).toList()) {
            if (sql.text().contains("raised_")) {
                results.add(sql + ": "
                        + session.createNativeQuery(sql.text(), Object.class)
                                .setParameter(1, sql.parameters().getFirst())
                                .list());
            } else if (!sql.text().contains("raise_") || syntax != Syntax.H2) { // where a call is a query
                MutationQuery query = session.createNativeMutationQuery(sql.text());
                for (int i = 0; i < sql.parameters().size(); i++) {
                    query.setParameter(i + 1, sql.parameters().get(i));
                }
                results.add(sql + ": " + query.executeUpdate());
            }
        }
        return results;
    }

    /** A transaction continues after a failed statement. */
    private List<String> runAll(Connection connection, List<Batch> batches) throws SQLException {
        List<String> results = new ArrayList<>();
        for (Batch batch : batches) {
            Savepoint before = connection.getAutoCommit() ? null : connection.setSavepoint();
            boolean isUndone = batch.isUndone();
            statements++;
            try {
                int[] counts = execute(connection, batch.items());
                results.add(batch + ": " + Arrays.toString(counts));
                effectiveStatements += Arrays.stream(counts).anyMatch(count -> count != 0) ? 1 : 0;
            } catch (SQLException e) {
                results.add(batch + ": " + e.getSQLState());
                isUndone |= syntax == Syntax.POSTGRESQL;
            }
            if (before != null && isUndone) {
                connection.rollback(before);
            }
        }
        return results;
    }

    private static int[] execute(Connection connection, List<Sql> items) throws SQLException {
        Sql first = items.getFirst();
        boolean isBatch = items.size() > 1 && !first.text().contains("raise");
        if (isBatch && items.stream().allMatch(each -> each.parameters().isEmpty())) {
            try (Statement statement = connection.createStatement()) {
                for (Sql each : items) {
                    statement.addBatch(each.text());
                }
                return statement.executeBatch();
            }
        }
        try (PreparedStatement statement = first.text().startsWith("{")
                ? connection.prepareCall(first.text())
                : connection.prepareStatement(first.text())) {
            for (Sql each : isBatch ? items : List.of(first)) {
                if (each.text().equals(first.text())) {
                    for (int i = 0; i < each.parameters().size(); i++) {
                        statement.setObject(i + 1, each.parameters().get(i));
                    }
                    if (isBatch) {
                        statement.addBatch();
                    }
                }
            }
            if (isBatch) {
                return statement.executeBatch();
            }
            statement.execute();
            return new int[] {statement.getUpdateCount()};
        }
    }

    /** Returns the connection as a pool would. The reads surround each call that commits. */
    private Connection pooled(Runnable reads) {
        return intercept(Connection.class, driver, false, reads);
    }

    private <T> T intercept(Class<T> type, Object target, boolean isCommitStatement, Runnable reads) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (_, method, arguments) -> {
                    String name = method.getName();
                    if (type == Connection.class && name.equals("close")) {
                        if (!driver.getAutoCommit()) {
                            driver.rollback();
                            driver.setAutoCommit(true);
                        }
                        return null;
                    }
                    boolean commits = name.equals("commit")
                            || (name.equals("setAutoCommit") && (Boolean) arguments[0] && !driver.getAutoCommit())
                            || (name.startsWith("execute") && (isCommitStatement || driver.getAutoCommit()));
                    if (commits) {
                        reads.run();
                    }
                    try {
                        Object result = method.invoke(target, arguments);
                        return result instanceof Statement && type == Connection.class
                                ? intercept(
                                        method.getReturnType(),
                                        result,
                                        arguments != null && "commit".equals(arguments[0]),
                                        reads)
                                : result;
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    } finally {
                        if (commits) {
                            reads.run();
                        }
                    }
                }));
    }

    @Override
    public void close() {
        try {
            driver.close();
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }
}
