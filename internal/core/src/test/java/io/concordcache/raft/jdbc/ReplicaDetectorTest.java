package io.concordcache.raft.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** The rules that depend on order and time. The starter's tests use real servers. */
class ReplicaDetectorTest {
    private long nanos;
    private int statements;
    private String readOnlyVariable = "0";
    private boolean isFailing;
    private final ReplicaDetector detector = new ReplicaDetector(() -> nanos);

    private static <T> T stub(Class<T> type, Map<String, Supplier<Object>> answers) {
        return type.cast(Proxy.newProxyInstance(
                ReplicaDetectorTest.class.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Supplier<Object> answer = answers.get(method.getName());
                    if (answer == null) {
                        throw new SQLException(method.getName());
                    }
                    return answer.get();
                }));
    }

    private Connection connection(String product, String url, boolean isReadOnly) {
        ResultSet row = stub(
                ResultSet.class, Map.of("next", () -> true, "getString", () -> readOnlyVariable, "close", () -> 0));
        DatabaseMetaData metaData =
                stub(DatabaseMetaData.class, Map.of("getDatabaseProductName", () -> product, "getURL", () -> url));
        return stub(
                Connection.class,
                Map.of("getMetaData", () -> metaData, "isReadOnly", () -> isReadOnly, "createStatement", () -> {
                    statements++;
                    return stub(
                            Statement.class,
                            isFailing ? Map.of() : Map.of("executeQuery", () -> row, "close", () -> 0));
                }));
    }

    private void write(String url) {
        assertThat(detector.isReplica(connection("Other", url, false))).isFalse();
    }

    private boolean readsReplica(String url) {
        return detector.isReplica(connection("Other", url, true));
    }

    @Test
    void aReadOnlyConnectionIsComparedWithTheWritableOnes() {
        assertThat(readsReplica("a")).isFalse();
        write("a?user=writer");
        assertThat(readsReplica("a?user=reader")).isFalse();
        assertThat(readsReplica("b")).isTrue();
        assertThat(detector.reportedRole(connection("Other", "b", true), ProbePoint.ANY_TIME))
                .isEqualTo(ServerRole.PRIMARY);
        assertThat(statements).isZero();
    }

    @Test
    void anIdlePrimaryStaysThePrimaryUntilAFailover() {
        write("a");
        nanos += 2 * ServerProbe.VALIDITY_NANOS;
        assertThat(readsReplica("a")).isFalse();
        write("b");
        assertThat(readsReplica("a")).isTrue();
        assertThat(readsReplica("b")).isFalse();
    }

    @Test
    void aServerIsAskedOnceAMinuteAndAFailureKeepsItsAnswer() {
        Connection connection = connection("MariaDB", "a", false);
        assertThat(detector.isReplica(connection)).isFalse();
        readOnlyVariable = "ON";
        assertThat(detector.isReplica(connection)).isFalse();
        nanos += ServerProbe.VALIDITY_NANOS;
        assertThat(detector.isReplica(connection)).isTrue();
        assertThat(statements).isEqualTo(2);

        nanos += ServerProbe.VALIDITY_NANOS;
        isFailing = true;
        for (int i = 0; i < 10; i++) {
            assertThat(detector.isReplica(connection)).isTrue();
        }
        assertThat(statements).isEqualTo(5);
    }

    @Test
    void anUnknownDriverIsNotAskedWhileAResultMayBeOpen() {
        Connection connection = connection("MariaDB", "a", false);
        for (int minute = 0; minute < 2; minute++) {
            assertThat(detector.role(connection, ProbePoint.ANY_TIME)).isEqualTo(ServerRole.UNKNOWN);
            assertThat(statements).isEqualTo(minute);
            assertThat(detector.role(connection, ProbePoint.AFTER_BEGIN)).isEqualTo(ServerRole.PRIMARY);
            assertThat(detector.role(connection, ProbePoint.ANY_TIME)).isEqualTo(ServerRole.PRIMARY);
            nanos += ServerProbe.VALIDITY_NANOS;
        }
    }

    @Test
    void aConnectionWithoutAnAnswerIsNeitherPrimaryNorReplica() {
        isFailing = true;
        assertThat(detector.role(connection("MariaDB", "a", false), ProbePoint.AFTER_BEGIN))
                .isEqualTo(ServerRole.UNKNOWN);
        assertThat(detector.role(stub(Connection.class, Map.of()), ProbePoint.AFTER_BEGIN))
                .isEqualTo(ServerRole.UNKNOWN);
    }

    public interface PostgresqlConnection extends Connection {
        String getTransactionState();
    }

    @Test
    void anInconclusiveQuestionIsAskedOnceAMinute() {
        ResultSet row = stub(ResultSet.class, Map.of("next", () -> true, "getString", () -> "on", "close", () -> 0));
        DatabaseMetaData metaData = stub(DatabaseMetaData.class, Map.of("getDatabaseProductName", () -> "PostgreSQL"));
        Connection connection = stub(
                PostgresqlConnection.class,
                Map.of(
                        "getMetaData",
                        () -> metaData,
                        "isReadOnly",
                        () -> true,
                        "getAutoCommit",
                        () -> false,
                        "getTransactionState",
                        () -> "OPEN",
                        "createStatement",
                        () -> {
                            statements++;
                            return stub(Statement.class, Map.of("executeQuery", () -> row, "close", () -> 0));
                        }));
        for (int i = 0; i < 10; i++) {
            assertThat(detector.role(connection, ProbePoint.ANY_TIME)).isEqualTo(ServerRole.UNKNOWN);
            nanos += ServerProbe.VALIDITY_NANOS / 5;
        }
        assertThat(statements).isEqualTo(2);
    }
}
