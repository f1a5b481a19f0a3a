package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.jdbc.StreamingState;
import io.concordcache.spring.contract.StarterWarnings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.hibernate.Session;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.mariadb.jdbc.client.result.Result;
import org.springframework.jdbc.core.RowCallbackHandler;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;

/** No statement of Concord's reaches a connection that is streaming a result. */
@Tag("system")
@Timeout(180)
class StreamingTest {
    private static String createDatabase(Database database) throws IOException {
        return SharedServers.take(database).createDatabase();
    }

    /** Calls a cached method with ten keys for each row, and returns how often it ran. */
    private static int export(Bank bank, int rows) {
        AtomicInteger runs = new AtomicInteger();
        AtomicInteger seen = new AtomicInteger();
        bank.jdbc.setFetchSize(10);
        RowCallbackHandler handler = row -> {
            bank.balances.get(row.getLong(1) % 10, runs::incrementAndGet);
            if (seen.incrementAndGet() == rows / 2) {
                assertThat(row.unwrap(Result.class).loaded())
                        .as("all rows are buffered")
                        .isFalse();
            }
        };
        return bank.read(() -> {
            bank.jdbc.query("select seq, repeat('x', 400) from seq_1_to_" + rows, handler);
            assertThat(seen).hasValue(rows);
            return runs.get();
        });
    }

    @Test
    void theFirstTransactionStreamsAndHits() throws IOException {
        checkExport(createDatabase(Database.MARIADB), 100);
    }

    private static void checkExport(String url, int rows) {
        try (HikariDataSource pool = Bank.pool(url)) {
            Bank.withJdbc(pool)
                    .run(context -> assertThat(export(new Bank(context), rows)).isEqualTo(10));
        }
    }

    @Test
    void aLazyConnectionIsNotTrustedUntilItCanBeAsked() throws IOException {
        try (HikariDataSource pool = Bank.pool(createDatabase(Database.MARIADB))) {
            pool.setMaximumPoolSize(1);
            Bank.withJdbc(new LazyConnectionDataSourceProxy(pool)).run(context -> {
                Bank bank = new Bank(context);
                assertThat(export(bank, 100))
                        .as("the cache is newer than the lag")
                        .isEqualTo(100);
                assertThat(export(bank, 100)).isEqualTo(10);

                bank.write(() -> bank.balances.get(70, () -> bank.jdbc.queryForObject("select 70", Integer.class)));
                assertThat(bank.balances.get(70, () -> -1))
                        .as("an idle connection is asked")
                        .isEqualTo(70);
            });
        }
    }

    @Test
    void hibernateStreams() throws IOException {
        String url = createDatabase(Database.MARIADB);
        DatabaseServer.execute(
                url,
                "create table account (id bigint primary key, balance int, name varchar(255))",
                "insert into account select seq, 100, null from seq_1_to_100");
        try (HikariDataSource pool = Bank.pool(url);
                StarterWarnings warnings = new StarterWarnings("io.concordcache")) {
            Bank.withSecondLevelCache(pool).run(context -> {
                Bank bank = new Bank(context);
                assertThat(bank.inView(() -> scroll(bank))).isEqualTo(10);
                assertThat(bank.read(() -> scroll(bank))).isZero();
                assertThat(warnings.messages()).noneMatch(message -> message.contains("replica"));
            });
        }
    }

    private static int scroll(Bank bank) {
        AtomicInteger runs = new AtomicInteger();
        Session session = bank.entities().unwrap(Session.class);
        try (Stream<Account> accounts = session.createSelectionQuery("from Account order by id", Account.class)
                .setFetchSize(10)
                .getResultStream()) {
            accounts.limit(50).forEach(account -> {
                bank.balances.get(account.id % 10, runs::incrementAndGet);
                assertThat(session.doReturningWork(StreamingState::of)).isEqualTo(StreamingState.STREAMING);
            });
        }
        return runs.get();
    }

    @ParameterizedTest
    @CsvSource({"://", ":sequential://"})
    void mariadbReportsItsStream(String mode) throws Exception {
        checkState(createDatabase(Database.MARIADB).replace("://", mode), 1);
    }

    @ParameterizedTest
    @CsvSource({"://", ":loadbalance://"})
    @Tag("long")
    void mysqlReportsItsStream(String mode) throws Exception {
        checkState(createDatabase(Database.MYSQL).replace("://", mode), Integer.MIN_VALUE);
    }

    private static void checkState(String url, int fetchSize) throws Exception {
        try (Connection connection = DriverManager.getConnection(url)) {
            try (Statement statement = connection.createStatement()) {
                statement.setFetchSize(fetchSize);
                assertThat(statement.execute("select 1 union select 2 union select 3"))
                        .isTrue();
                assertThat(StreamingState.of(connection)).isEqualTo(StreamingState.STREAMING);
            }
            assertThat(StreamingState.of(connection)).isEqualTo(StreamingState.IDLE);
        }
    }

    @Test
    @Tag("long")
    void aMillionRowsFitInASmallHeap(@TempDir Path directory) throws Exception {
        Path log = directory.resolve("export.log");
        Process export = new ProcessBuilder(Jvm.command(
                        "-Xmx256m",
                        "-XX:+ExitOnOutOfMemoryError",
                        "-cp",
                        System.getProperty("java.class.path"),
                        Export.class.getName(),
                        createDatabase(Database.MARIADB)))
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(export.waitFor()).as(Files.readString(log)).isZero();
        } finally {
            export.destroyForcibly();
        }
    }

    static final class Export {
        public static void main(String[] arguments) {
            checkExport(arguments[0], 1_000_000);
        }
    }
}
