package io.concordcache.hibernate.differential;

import jakarta.persistence.ParameterMode;
import jakarta.persistence.StoredProcedureQuery;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import org.hibernate.SharedSessionContract;

/** The calls whose SQL differs between databases. Public because H2 calls {@link #runQuery}. */
public final class NativeCalls {
    enum Syntax {
        H2,
        POSTGRESQL,
        MYSQL;

        static Syntax of(String url) {
            return url.startsWith("jdbc:h2:") ? H2 : url.startsWith("jdbc:postgresql:") ? POSTGRESQL : MYSQL;
        }
    }

    private NativeCalls() {}

    /** Creates a stored procedure that returns the result of the query that it is given. */
    static void createProcedure(String url) {
        try (Connection connection = DriverManager.getConnection(url);
                Statement statement = connection.createStatement()) {
            statement.execute(
                    switch (Syntax.of(url)) {
                        case H2 -> "create alias run_query for '" + NativeCalls.class.getName() + ".runQuery'";
                        case POSTGRESQL ->
                            "create procedure run_query(q varchar, inout result refcursor) language plpgsql"
                                    + " as 'begin open result for execute q; end'";
                        case MYSQL ->
                            "create procedure run_query(q text) begin set @q = q; prepare s from @q; execute s; end";
                    });
        } catch (SQLException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The query is null while H2 prepares the call. */
    public static ResultSet runQuery(Connection connection, String query) throws SQLException {
        return connection.createStatement().executeQuery(query == null ? "select 1" : query);
    }

    /** Loads entities with amounts that the table does not contain, and returns their number. */
    static int loadAltered(SharedSessionContract session, Class<?> type, String table) {
        StoredProcedureQuery call = session.createStoredProcedureQuery("run_query", type);
        call.registerStoredProcedureParameter(1, String.class, ParameterMode.IN);
        if (syntax(session) == Syntax.POSTGRESQL) {
            call.registerStoredProcedureParameter(2, void.class, ParameterMode.REF_CURSOR);
        }
        call.setParameter(1, session.<String>doReturningWork(connection -> alteredRows(connection, table)));
        return call.getResultList().size();
    }

    private static String alteredRows(Connection connection, String table) throws SQLException {
        List<String> columns = new ArrayList<>();
        try (Statement statement = connection.createStatement();
                ResultSet none = statement.executeQuery("select * from " + table + " t where 1 = 0")) {
            for (int i = 1; i <= none.getMetaData().getColumnCount(); i++) {
                String name = none.getMetaData().getColumnLabel(i);
                columns.add(name.equalsIgnoreCase("amount") ? "amount + 100 as amount" : name);
            }
        }
        return "select " + String.join(", ", columns) + " from " + table + " t";
    }

    /** Runs an update inside a native query, and returns the new amounts. */
    static List<?> selectFrom(SharedSessionContract session, String update) {
        if (syntax(session) == Syntax.MYSQL) { // which has no such query
            return List.of(session.createNativeMutationQuery(update).executeUpdate());
        }
        String sql = syntax(session) == Syntax.H2
                ? "select amount from final table (" + update + ")"
                : "with changed as (" + update + " returning amount) select amount from changed";
        return session.createNativeQuery(sql + " order by 1", Object.class).list();
    }

    private static Syntax syntax(SharedSessionContract session) {
        return session.doReturningWork(
                connection -> Syntax.of(connection.getMetaData().getURL()));
    }
}
