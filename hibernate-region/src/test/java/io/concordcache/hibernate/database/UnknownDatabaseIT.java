package io.concordcache.hibernate.database;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.database.ViewEntities.Visitor;
import io.concordcache.hibernate.stress.Database;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.Driver;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Map;
import java.util.UUID;
import java.util.function.Function;
import org.hibernate.Session;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Derby under another name stands for a database of which only JDBC's metadata is known, and whose functions write in autonomous transactions. */
@Tag("slow")
public class UnknownDatabaseIT extends LibraryFixture {
    private static final String URL = "jdbc:derby:memory:" + UUID.randomUUID() + ";create=true";
    private static final String RENAMED = "jdbc:renamed";
    private static final Function<Session, Object> VISITS = find(Visitor.class, 1, visitor -> visitor.visits);

    private Driver driver;

    public static int countVisit() {
        return countVisit(1);
    }

    public static int countVisit(int visits) {
        DatabaseServer.execute(URL, "update visitor set visits = visits + " + visits);
        return visits;
    }

    public static int countVisitInTransaction() {
        DatabaseServer.execute("jdbc:default:connection", "update visitor set visits = visits + 1");
        return 1;
    }

    @Override
    Database database() {
        return null;
    }

    @Override
    String embeddedUrl() {
        System.setProperty("derby.stream.error.method", "java.io.OutputStream.nullOutputStream"); // no derby.log
        return URL;
    }

    private static <T> T renamed(Class<T> type, Object target) {
        return type.cast(Proxy.newProxyInstance(
                UnknownDatabaseIT.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    try {
                        return switch (method.getName()) {
                            case "acceptsURL" -> RENAMED.equals(arguments[0]);
                            case "connect" ->
                                RENAMED.equals(arguments[0])
                                        ? renamed(Connection.class, DriverManager.getConnection(URL))
                                        : null;
                            case "getMetaData" -> renamed(DatabaseMetaData.class, method.invoke(target));
                            case "getDatabaseProductName" -> "Renamed";
                            case "equals" -> proxy == arguments[0];
                            default -> method.invoke(target, arguments);
                        };
                    } catch (InvocationTargetException e) {
                        throw e.getCause();
                    }
                }));
    }

    @BeforeAll
    void createFunctions() throws SQLException {
        driver = renamed(Driver.class, DriverManager.getDriver(URL));
        DriverManager.registerDriver(driver);
        String rest = " returns int language java parameter style java external name '"
                + getClass().getName() + ".countVisit";
        sql(
                "create function visits(n int)" + rest + "'",
                "create function knock()" + rest + "'",
                "create function refused()" + rest + "InTransaction'",
                "create view door (x) as values visits(1)");
    }

    @AfterAll
    void deregisterDriver() throws SQLException {
        DriverManager.deregisterDriver(driver);
    }

    private void openRenamed(String hiddenTriggers) {
        open(
                Map.of(
                        "hibernate.connection.url", RENAMED,
                        "hibernate.dialect", "org.hibernate.community.dialect.DerbyDialect",
                        "hibernate.cache.concord.hidden-triggers", hiddenTriggers),
                Visitor.class);
    }

    private void selectAndRollBack(String sql) {
        writer.inSession(session -> {
            session.beginTransaction();
            session.createNativeQuery(sql, Object.class).list();
            session.getTransaction().rollback();
        });
    }

    @Test
    void aFunctionInASelectMayWriteAndCommit() {
        openRenamed("respect");
        assertCaches(VISITS, 0);

        selectAndRollBack("select visits(1) from shelf");
        assertCaches(VISITS, 1);

        selectAndRollBack("select x from door");
        assertCaches(VISITS, 2);

        selectAndRollBack("select abs(visits) as locator, count(*) as clobgetlength from visitor group by visits");
        assertHit(VISITS, 2);
    }

    @Test
    void aFunctionWithoutParametersNeedsNoParentheses() {
        openRenamed("respect");
        assertCaches(VISITS, 0);

        countVisit(); // Derby itself requires them
        selectAndRollBack("select knock from (values 1) t (knock)");

        assertCaches(VISITS, 1);
    }

    @Test
    void functionsAreIgnoredWithTheTriggers() {
        openRenamed("ignore");
        assertCaches(VISITS, 0);

        selectAndRollBack("select visits(0) from shelf");

        assertHit(VISITS, 0);
    }

    @Test
    void derbyItselfLetsNoFunctionWrite() {
        open(Map.of(), Visitor.class);
        assertCaches(VISITS, 0);

        selectAndRollBack("select visits(0) from shelf");

        assertHit(VISITS, 0);
        assertThatThrownBy(() -> DatabaseServer.select(URL, "values refused()"))
                .hasStackTraceContaining("MODIFIES SQL DATA");
        assertThatThrownBy(
                        () -> sql(
                                "create function f() returns int language java parameter style java modifies sql data external name 'a.b'"))
                .hasMessageContaining("MODIFIES SQL DATA");
    }
}
