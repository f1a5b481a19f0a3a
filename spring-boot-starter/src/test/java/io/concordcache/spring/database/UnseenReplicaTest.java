package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.raft.config.ReplicaLagSetting;
import io.concordcache.raft.jdbc.PrimaryConnections;
import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ReplicaFinder;
import io.concordcache.raft.jdbc.ReplicaLagMeter;
import io.concordcache.raft.jdbc.ReplicaLagMeter.Scope;
import io.concordcache.spi.ProviderSupport;
import io.concordcache.spring.contract.StarterWarnings;
import io.concordcache.transactions.Providers;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import javax.sql.DataSource;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.AbstractDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;

/** Concord finds and measures a replica whose reads it cannot see: in CDI, and behind a pool that Spring does not route to. */
class UnseenReplicaTest extends PausedReplicaFixture {
    @Test
    void aPoolOnAReplicaIsFoundWithoutATransaction() {
        JdbcTemplate standby = new JdbcTemplate(replicaPool);
        Bank.withJdbc(primaryPool)
                .withBean(
                        "replica", HikariDataSource.class, () -> replicaPool, bean -> bean.setAutowireCandidate(false))
                .run(context -> {
                    Bank bank = new Bank(context);
                    Supplier<Integer> old =
                            () -> standby.queryForObject("select min(balance) from account", Integer.class);
                    assertNoneIsCached(
                            bank,
                            Map.of(
                                    "plain", id -> bank.balances.get(id, old),
                                    "async",
                                            id -> bank.balances
                                                    .getAsync(id, old)
                                                    .join()));
                    assertAllAreCached(
                            bank,
                            Map.of(
                                    "transaction", id -> bank.read(() -> bank.balances.get(id, () -> bank.select(id))),
                                    "put", id -> bank.balances.put(id, () -> bank.select(id))),
                            70);
                    bank.advanceStoreClock(120);
                    replica.resume();
                    await().untilAsserted(() ->
                            assertThat(bank.balances.get(200, old)).isEqualTo(bank.balances.get(200, () -> -1)));
                });
    }

    @Test
    void aPoolOnAReplicaIsMeasuredAlthoughItsReadsAreNotSeen() {
        JdbcTemplate standby = new JdbcTemplate(replicaPool);
        Bank.withJdbc(primaryPool)
                .withBean(
                        "replica", HikariDataSource.class, () -> replicaPool, bean -> bean.setAutowireCandidate(false))
                .withPropertyValues(SHORT_LAG)
                .run(context -> outlastTheLag(
                        context,
                        bank -> bank.balances.get(
                                1,
                                () -> standby.queryForObject(
                                        "select balance from account where id = 1", Integer.class))));
    }

    @Test
    void theDataSourcesOfCdiAreMeasured() {
        List<DataSource> sources = List.of(replicaPool, primaryPool);
        new JdbcTemplate(primaryPool).update("update account set balance = 70");
        try (ProviderSupport.Replicas replicas = Providers.replicas()) {
            await().during(Duration.ofMillis(300)).until(() -> replicas.lagOf(sources, System.nanoTime()) == null);
            long whileBehind = System.nanoTime();
            replica.resume();
            await().until(() -> ReplicaLagSetting.DEFAULT.equals(replicas.lagOf(sources, System.nanoTime())));
            assertThat(replicas.lagOf(sources, whileBehind)).isNull();
        }
    }

    @Test
    @Tag("long")
    void aRareLoadFindsTheReplicaMeasured() {
        List<DataSource> sources = List.of(replicaPool, primaryPool);
        replica.resume();
        Duration lag = Duration.ofSeconds(2);
        try (ReplicaFinder finder = new ReplicaFinder(lag)) {
            assertThat(finder.mayHaveReplica(sources)).isTrue();
            await().until(() -> !finder.mayBeBeyondLag(sources, System.nanoTime()));
            await().pollDelay(lag.multipliedBy(2))
                    .pollInterval(lag.multipliedBy(2))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> !finder.mayBeBeyondLag(sources, System.nanoTime()));
        }
    }

    @Test
    @Tag("long")
    void aReplicaThatCannotBeReachedMayBeBehind() {
        List<DataSource> sources = List.of(replicaPool, primaryPool);
        replica.resume();
        try (ReplicaFinder finder = new ReplicaFinder(Duration.ofMillis(300))) {
            ConditionFactory soon = await().pollInSameThread().pollInterval(Duration.ofMillis(10));
            assertThat(finder.mayHaveReplica(sources)).isTrue();
            soon.until(() -> !finder.mayBeBeyondLag(sources, System.nanoTime()));
            replicaPool.close();
            soon.during(Duration.ofMillis(600)).until(() -> finder.mayBeBeyondLag(sources, System.nanoTime()));
        }
    }

    /** A bean that reads from the pool that it is given. */
    private record Reports(DataSource source) {
        int lowestBalance() {
            return new JdbcTemplate(source).queryForObject("select min(balance) from account", Integer.class);
        }
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aRoutedPoolCountsWithoutATransactionIfAnotherBeanHasIt(boolean isShared) {
        Bank.withJdbc(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .withBean(
                        "replica", HikariDataSource.class, () -> replicaPool, bean -> bean.setAutowireCandidate(false))
                .withBean(
                        "router",
                        AbstractRoutingDataSource.class,
                        () -> Routing.router(primaryPool, replicaPool, () -> false),
                        bean -> bean.setDependsOn("replica"),
                        bean -> bean.setAutowireCandidate(false))
                .withBean(
                        Reports.class,
                        () -> new Reports(isShared ? replicaPool : primaryPool),
                        bean -> bean.setDependsOn(isShared ? "replica" : "router"))
                .run(context -> {
                    Bank bank = new Bank(context);
                    Map<String, LongFunction<Integer>> method =
                            Map.of("plain", id -> bank.balances.get(id, context.getBean(Reports.class)::lowestBalance));
                    assertThat(caching(bank, method, isShared ? 100 : 70)).hasSize(isShared ? 0 : 1);
                });
    }

    /** A data source whose server is down until {@link #isUp} is set. */
    private static final class LateSource extends AbstractDataSource {
        private volatile DataSource pool;
        private volatile boolean isUp;
        private volatile SQLException failure = new SQLException("Connection refused", "08001");

        LateSource(DataSource pool) {
            this.pool = pool;
        }

        @Override
        public Connection getConnection() throws SQLException {
            if (!isUp) {
                throw failure;
            }
            return pool.getConnection();
        }

        @Override
        public Connection getConnection(String user, String password) throws SQLException {
            return getConnection();
        }
    }

    private ApplicationContextRunner withSecond(LateSource late) {
        return Bank.withJdbc(primaryPool)
                .withBean("late", LateSource.class, () -> late, bean -> bean.setAutowireCandidate(false));
    }

    @Test
    void aReplicaThatIsDownAtStartupIsMeasuredOnceItIsUp() {
        LateSource late = new LateSource(replicaPool);
        withSecond(late).run(context -> {
            Bank bank = new Bank(context);
            Supplier<Integer> lowest = new Reports(late)::lowestBalance;
            late.isUp = true;
            assertNoneIsCached(bank, Map.of("plain", id -> bank.balances.get(id, lowest)));
            bank.advanceStoreClock(120);
            assertThat(bank.balances.get(200, lowest)).isEqualTo(100);
            replica.resume();
            await().until(() -> bank.balances.get(200, lowest) == 70 && bank.balances.get(200, () -> -1) == 70);
        });
    }

    @Test
    void anotherDatabaseThatIsDownAtStartupCostsHitsOnlyUntilItIsUp() {
        replicaPool.setJdbcUrl(Bank.createDatabase(server));
        LateSource late = new LateSource(replicaPool);
        try (StarterWarnings warnings = new StarterWarnings(ReplicaFinder.class.getName())) {
            withSecond(late).run(context -> {
                Bank bank = new Bank(context);
                Map<String, LongFunction<Integer>> method =
                        Map.of("plain", id -> bank.balances.get(id, () -> bank.select(id)));
                assertThat(caching(bank, method, 70)).isEmpty();
                late.isUp = true;
                await().pollInSameThread().untilAsserted(() -> assertAllAreCached(bank, method, 70));
            });
            assertThat(warnings.messages()).singleElement().asString().contains("Connection refused", "replica-lag");
        }
    }

    /** Waits for the check that follows a minute after the start. */
    @Test
    @Tag("long")
    void aPoolThatFallsBackToThePrimaryAtStartupIsFoundOnTheReplicaLater() {
        LateSource late = new LateSource(primaryPool);
        late.isUp = true;
        withSecond(late).run(context -> {
            Bank bank = new Bank(context);
            Map<String, LongFunction<Integer>> method =
                    Map.of("plain", id -> bank.balances.get(id, new Reports(late)::lowestBalance));
            assertAllAreCached(bank, method, 70);
            late.pool = replicaPool;
            await().pollInSameThread()
                    .pollInterval(Duration.ofSeconds(1))
                    .atMost(Duration.ofSeconds(90))
                    .untilAsserted(() -> assertNoneIsCached(bank, method));
        });
    }

    @Test
    void aDataSourceThatNeedsACallersContextCostsNoHit() {
        LateSource tenants = new LateSource(replicaPool);
        tenants.failure = new SQLException("No tenant is selected");
        withSecond(tenants).run(context -> {
            Bank bank = new Bank(context);
            assertAllAreCached(bank, Map.of("plain", id -> bank.balances.get(id, () -> bank.select(id))), 70);
        });
    }

    @Test
    void aLoadThatEndsAfterTheShutdownDoesNotWait() {
        ReplicaFinder finder = new ReplicaFinder(ReplicaLagSetting.DEFAULT);
        finder.close();
        assertThat(CompletableFuture.supplyAsync(() -> finder.mayHaveReplica(List.of(primaryPool))))
                .succeedsWithin(Duration.ofSeconds(10))
                .isEqualTo(true);
    }

    @Test
    void aReadOnlyPoolOfAnotherDatabaseLosesNoHit() {
        replicaPool.setJdbcUrl(Bank.createDatabase(server));
        replicaPool.setReadOnly(true);
        LateSource reports = new LateSource(replicaPool);
        reports.isUp = true;
        withSecond(reports).run(context -> {
            Bank bank = new Bank(context);
            assertAllAreCached(bank, Map.of("plain", id -> bank.balances.get(id, () -> bank.select(id))), 70);
        });
    }

    @Test
    @Tag("long")
    void anOldOutageOfThePrimaryExcusesNoReplica() throws SQLException {
        Duration lag = Duration.ofMillis(300);
        LateSource primary = new LateSource(primaryPool);
        try (ReplicaLagMeter meter = new ReplicaLagMeter(lag, Scope.ONE_DATABASE, PrimaryConnections.of(primary));
                Connection connection = replicaPool.getConnection()) {
            BooleanSupplier allowsCaching =
                    () -> meter.check(connection, ProbePoint.AFTER_BEGIN).allowsCaching();
            await().pollInSameThread().until(allowsCaching::getAsBoolean);
            await().pollDelay(lag)
                    .until(() -> Thread.getAllStackTraces().keySet().stream()
                            .noneMatch(thread -> thread.getName().equals("concord-replica-lag")));
            primary.isUp = true;
            new JdbcTemplate(primaryPool).update("update account set balance = 70");
            assertThat(allowsCaching.getAsBoolean()).isFalse();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aDataSourceOfCdiThatIsDownAtFirstIsMeasuredOnceItIsUp(boolean isPrimary) {
        LateSource late = new LateSource(isPrimary ? primaryPool : replicaPool);
        List<DataSource> sources = List.of(late, isPrimary ? replicaPool : primaryPool);
        new JdbcTemplate(primaryPool).update("update account set balance = 70");
        try (ProviderSupport.Replicas replicas = Providers.replicas()) {
            var _ = replicas.lagOf(sources, System.nanoTime());
            late.isUp = true;
            await().pollInterval(Duration.ofMillis(10))
                    .during(Duration.ofMillis(1_500))
                    .until(() -> replicas.lagOf(sources, System.nanoTime()) == null);
            replica.resume();
            await().until(() -> ReplicaLagSetting.DEFAULT.equals(replicas.lagOf(sources, System.nanoTime())));
        }
    }

    @Test
    void theOnlyDataSourceOfCdiCannotBeMeasuredAndNeedNotAnswer() {
        try (ProviderSupport.Replicas replicas = Providers.replicas()) {
            assertThat(replicas.lagOf(List.of(new LateSource(primaryPool)), System.nanoTime()))
                    .isEqualTo(ReplicaLagSetting.DEFAULT);
        }
    }

    /** A conflict with recovery passes, whereas a server such as Aurora never tells its position. */
    @ParameterizedTest
    @CsvSource({"40001, false", "0A000, true"})
    void onlyALastingFailureToTellThePositionAllowsCaching(String state, boolean allowsCaching) throws SQLException {
        PostgresqlServer.execute(PostgresqlServer.asSuperuser(url), """
                alter function pg_catalog.pg_control_recovery() rename to replaced;
                create function pg_catalog.pg_control_recovery() returns table (min_recovery_end_timeline int)
                language plpgsql as $$ begin raise exception using errcode = '%s'; end $$""".formatted(state));
        replica.resume();
        replica.awaitReplay();
        List<DataSource> sources = List.of(replicaPool, primaryPool);
        try (ReplicaFinder finder = new ReplicaFinder(ReplicaLagSetting.DEFAULT);
                ReplicaLagMeter meter = new ReplicaLagMeter(
                        ReplicaLagSetting.DEFAULT, Scope.ONE_DATABASE, PrimaryConnections.of(primaryPool));
                Connection connection = replicaPool.getConnection()) {
            assertThat(meter.check(connection, ProbePoint.AFTER_BEGIN).allowsCaching())
                    .isEqualTo(allowsCaching);
            assertThat(finder.mayHaveReplica(sources)).isTrue();
            await().during(Duration.ofMillis(300))
                    .until(() -> finder.mayBeBeyondLag(sources, System.nanoTime()) != allowsCaching);
        }
    }
}
