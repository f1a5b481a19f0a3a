package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.OutageStore;
import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.SqlChanges;
import io.concordcache.raft.log.LogLines;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Polls keep up, or the log says why they do not. */
@Tag("system")
class PollLagTest extends ChangeFixture {
    private static final String DATA_SOURCE = "hibernate.connection.datasource";
    private static final String RENAME = "update Product set name = 'mate' where id = 1";

    private LogLines log;

    private void start(String bound, Map<String, ?> own) {
        Map<String, Object> settings = new HashMap<>(own);
        settings.put(BOUND, bound);
        settings.put("hibernate.cache.concord.database", "shop"); // FairPool is no listed pool
        startShop(settings);
        product(1).caches("tea");
        log = closeLater(new LogLines("io.concordcache"));
    }

    /** Serves requests in order. HikariCP itself lets a thread take back the connection that it has just returned. */
    private static final class FairPool extends HikariDataSource {
        private final Semaphore turn = new Semaphore(1, true);

        @Override
        public Connection getConnection() throws SQLException {
            turn.acquireUninterruptibly();
            try {
                return super.getConnection();
            } finally {
                turn.release();
            }
        }
    }

    private HikariDataSource poolOfOne() {
        HikariDataSource pool = closeLater(new FairPool());
        pool.setJdbcUrl(url);
        pool.setMaximumPoolSize(1);
        return pool;
    }

    private void awaitLine(String text) {
        await().atMost(WAIT).until(() -> log.all().toString().contains(text));
    }

    private void reportsUntilClosed(String cause, AutoCloseable obstacle) throws Exception {
        try (obstacle) {
            sql(RENAME);
            awaitLine(cause);
        }
        awaitLine("caught up");
        product(1).caches("mate");
    }

    @Test
    void anExhaustedPoolIsReported() throws Exception {
        HikariDataSource pool = poolOfOne();
        start("500ms", Map.of(DATA_SOURCE, pool));
        reportsUntilClosed("wait for a connection", pool.getConnection());
    }

    @Test
    void aBlockedQueryIsReported() throws Exception {
        start("500ms", Map.of());
        reportsUntilClosed("slow or blocked", begin("lock concord_change_cursor"));
    }

    @Test
    void aStalledStoreIsReported() throws Exception {
        OutageStore stalling = new OutageStore(store);
        start("500ms", Map.of(STORE, stalling));
        CompletableFuture<Boolean> resumed = new CompletableFuture<>();
        stalling.beforeExecute(command -> resumed.join());
        reportsUntilClosed("wait for the store", () -> resumed.complete(true));
    }

    @Test
    void pollsAreNotCompiled() throws SQLException {
        try (Connection connection = DriverManager.getConnection(url)) {
            execute(connection, "set jit = on");
            assertThat(Statements.query(connection, "show jit", row -> row.getString(1)))
                    .containsExactly("off");
        }
    }

    @Test
    void aPollOnAReplicaDoesNotCount() throws IOException {
        PGSimpleDataSource source = new PGSimpleDataSource();
        source.setURL(url);
        start("500ms", Map.of(DATA_SOURCE, source));
        PostgresqlReplica replica = closeLater(server.startReplica());
        replica.pause();
        source.setURL(replica.url(url));
        change(RENAME);
        product(1).bypassesTheCache("tea");
        awaitLine("behind");
        source.setURL(url);
        product(1).caches("mate");
    }

    private void keepsHittingBesideChanges() {
        await().during(Duration.ofSeconds(5)).atMost(Duration.ofSeconds(20)).until(() -> {
            sql("update Product set name = random() where id = 2");
            return product(1).hits("tea");
        });
    }

    @Test
    @Tag("long")
    void pollsKeepUpWhenEachWaitsLongerThanTheBoundForItsConnection() {
        HikariDataSource pool = poolOfOne();
        start("1s", Map.of(DATA_SOURCE, pool));
        AtomicBoolean isBusy = new AtomicBoolean(true);
        opened.push(() -> isBusy.set(false));
        for (int i = 0; i < 15; i++) {
            new Thread(() -> {
                        while (isBusy.get()) {
                            try (Connection connection = pool.getConnection()) {
                                execute(connection, "select pg_sleep(0.1)");
                            } catch (SQLException closed) {
                                return;
                            }
                        }
                    })
                    .start();
        }
        keepsHittingBesideChanges();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void pollsOfALargeSchemaStayCheap(boolean isPooled) throws IOException {
        sql("""
            create table events (day integer primary key) partition by list (day);
            do $$ begin
              for i in 1..365 loop execute format('create table events%s partition of events for values in (%1$s)', i); end loop;
              for i in 1..100 loop execute format('create table t%s (id integer primary key)', i); end loop;
            end $$""");
        start(
                "250ms",
                Map.of(
                        "hibernate.connection.url",
                        isPooled ? closeLater(server.startPgBouncer()).url(url) : url + "&prepareThreshold=0",
                        WATCHED + "-tables",
                        IntStream.rangeClosed(1, 100).mapToObj(i -> "t" + i).collect(Collectors.joining(","))));
        DatabaseServer.execute(server.adminUrl(url), "analyze");
        keepsHittingBesideChanges();
        sql(RENAME);
        SqlChanges.of(app).awaitVisible();
        product(1).caches("mate");
    }
}
