package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.jdbc.ProbePoint;
import io.concordcache.raft.jdbc.ReplicaDetector;
import io.concordcache.raft.jdbc.ServerRole;
import io.concordcache.spring.contract.StarterWarnings;
import jakarta.persistence.Cache;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.postgresql.core.BaseConnection;
import org.postgresql.jdbc.PgConnection;
import org.postgresql.jdbc.PgDatabaseMetaData;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/** Cached methods read a row from a paused replica after its update. With a lag of zero, the canary must find stale entries. */
class ReplicaTest extends PausedReplicaFixture {
    private static Map<String, LongFunction<Integer>> methods(Bank bank, LongFunction<Integer> query) {
        Balances balances = bank.balances;
        Map<String, BiFunction<Long, Supplier<Integer>, Integer>> annotations = Map.of(
                "plain", balances::get,
                "sync", balances::getOnce,
                "JSR-107", balances::getByJsr107,
                "nested", (id, body) -> balances.get(id, () -> balances.getOnce(-id, body)));
        Map<String, LongFunction<Integer>> methods = new LinkedHashMap<>();
        annotations.forEach((name, cached) -> {
            LongFunction<Integer> around = id -> cached.apply(id, () -> bank.read(() -> query.apply(id)));
            methods.put(name + " inside", id -> bank.read(() -> cached.apply(id, () -> query.apply(id))));
            methods.put(name + " around", around);
            methods.put(name + " in a writer", id -> bank.write(() -> around.apply(id)));
        });
        methods.put(
                "async",
                id -> balances.getAsync(id, () -> bank.read(() -> query.apply(id)))
                        .join());
        methods.put(
                "async sync",
                id -> balances.getAsyncOnce(id, () -> bank.read(() -> query.apply(id)))
                        .join());
        methods.put(
                "a hit on a private load",
                id -> bank.write(() -> {
                    Supplier<Integer> inner = () -> balances.get(-id, () -> bank.read(() -> query.apply(id)));
                    assertThat(inner.get()).isPositive();
                    return balances.get(id, inner);
                }));
        return methods;
    }

    private static Map<String, LongFunction<Integer>> jpaMethods(Bank bank) {
        Map<String, LongFunction<Integer>> methods = methods(bank, id -> bank.account(id).balance);
        methods(bank, bank::select).forEach((name, method) -> methods.put(name + " with JdbcTemplate", method));
        methods.put(
                "open-in-view",
                id -> bank.inView(() -> {
                    bank.read(() -> bank.account(id));
                    return bank.balances.get(id, () -> bank.account(id).balance);
                }));
        return methods;
    }

    /** Lets the replica follow the primary, whose background work also advances the log, and waits until its rows are cached. */
    private static void awaitTimelyReplica(Bank bank) {
        replica.resume();
        replica.awaitReplay();
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
            bank.advanceStoreClock(120);
            long key = 1000 + bank.unusedId();
            bank.read(() -> bank.balances.get(key, () -> bank.select(1)));
            return bank.balances.get(key, () -> -1) == 100;
        });
    }

    @ParameterizedTest
    @EnumSource
    void aMethodCachesOnlyWhatItReadsFromThePrimary(Routing routing) {
        Bank.withJdbc(routing.of(primaryPool, replicaPool)).run(context -> {
            Bank bank = new Bank(context);
            assertNoneIsCached(bank, methods(bank, bank::select));
            assertNoneIsCached(
                    bank,
                    Map.of(
                            "put around", id -> bank.balances.put(id, () -> bank.read(() -> bank.select(id))),
                            "put inside", id -> bank.read(() -> bank.balances.put(id, () -> bank.select(id)))));
            assertAllAreCached(
                    bank,
                    Map.of(
                            "primary", id -> bank.balances.get(id, () -> bank.select(id)),
                            "put", id -> bank.balances.put(id, () -> bank.write(() -> bank.select(id)))),
                    70);
        });
    }

    /** @param request null for a thread outside all requests */
    private static int inRequest(RequestAttributes request, Supplier<Integer> work) {
        RequestContextHolder.setRequestAttributes(request);
        try {
            return work.get();
        } finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }

    private static int readElsewhere(Bank bank, RequestAttributes request, long id) {
        return CompletableFuture.supplyAsync(
                        () -> inRequest(request, () -> bank.read(() -> bank.select(id))),
                        task -> new Thread(task).start())
                .join();
    }

    /** The request contexts of a caller and its worker. A task decorator copies the caller's, and a pooled thread may have inherited an old one. */
    static Stream<Arguments> contexts() {
        MockHttpServletRequest request = new MockHttpServletRequest();
        ServletRequestAttributes own = new ServletRequestAttributes(request);
        ServletRequestAttributes old = new ServletRequestAttributes(new MockHttpServletRequest());
        old.requestCompleted();
        return Stream.of(
                Arguments.of(null, null),
                Arguments.of(own, null),
                Arguments.of(own, new ServletRequestAttributes(request)),
                Arguments.of(own, old));
    }

    @ParameterizedTest
    @MethodSource("contexts")
    void aSynchronousMethodMayReadOnAnotherThread(RequestAttributes own, RequestAttributes passed) {
        Bank.withJdbc(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .run(context -> {
                    Bank bank = new Bank(context);
                    LongFunction<Integer> elsewhere = id -> readElsewhere(bank, passed, id);
                    LongFunction<Integer> both = id -> Math.max(elsewhere.apply(id), bank.write(() -> bank.select(id)));
                    Map<String, LongFunction<Integer>> methods = new HashMap<>(Map.of(
                            "plain", id -> bank.balances.get(id, () -> elsewhere.apply(id)),
                            "sync", id -> bank.balances.getOnce(id, () -> elsewhere.apply(id)),
                            "on both threads", id -> bank.balances.get(id, () -> both.apply(id)),
                            "put", id -> bank.balances.put(id, () -> both.apply(id))));
                    methods.replaceAll((_, method) -> id -> inRequest(own, () -> method.apply(id)));
                    assertNoneIsCached(bank, methods);
                });
    }

    @Test
    void theReadsOfAnotherRequestCostNoHit() {
        RequestAttributes own = new ServletRequestAttributes(new MockHttpServletRequest());
        RequestAttributes other = new ServletRequestAttributes(new MockHttpServletRequest());
        Bank.withJdbc(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .run(context -> {
                    Bank bank = new Bank(context);
                    LongFunction<Integer> primary = id -> {
                        var _ = readElsewhere(bank, other, 200);
                        return bank.write(() -> bank.select(id));
                    };
                    Supplier<Integer> noDatabase = () -> Math.min(70, readElsewhere(bank, other, 200));
                    Map<String, LongFunction<Integer>> methods = new HashMap<>(Map.of(
                            "primary", id -> bank.balances.get(id, () -> primary.apply(id)),
                            "put", id -> bank.balances.put(id, () -> primary.apply(id)),
                            "no database", id -> bank.balances.get(id, noDatabase)));
                    methods.replaceAll((_, method) -> id -> inRequest(own, () -> method.apply(id)));
                    assertAllAreCached(bank, methods, 70);
                });
    }

    @Test
    void aMethodWithJpaCachesNoOldRow() {
        checkJpaMethods(Routing.READ_ONLY_DATA_SOURCE);
    }

    @Test
    @Tag("long")
    void aMethodWithJpaCachesNoOldRowOfARouter() {
        checkJpaMethods(Routing.ROUTER);
    }

    private void checkJpaMethods(Routing routing) {
        Bank.withJpa(routing.of(primaryPool, replicaPool)).run(context -> {
            Bank bank = new Bank(context);
            assertNoneIsCached(bank, jpaMethods(bank));
        });
    }

    @Test
    @Tag("long")
    @Tag("canary")
    void canaryOfMethods() {
        Bank.withJpa(Routing.ROUTER.of(primaryPool, replicaPool))
                .withPropertyValues(NO_LAG)
                .run(context -> {
                    Bank bank = new Bank(context);
                    assertAllAreCached(bank, jpaMethods(bank), 100);
                });
    }

    @Test
    void aRouterIsFollowedWithoutATransaction() {
        AtomicBoolean readsPrimary = new AtomicBoolean();
        AbstractRoutingDataSource router = Routing.router(
                replicaPool,
                primaryPool,
                () -> readsPrimary.get() || TransactionSynchronizationManager.isActualTransactionActive());
        replicaPool.setMaximumPoolSize(1);
        Bank.withJdbc(new LazyConnectionDataSourceProxy(router)).run(context -> {
            Bank bank = new Bank(context);
            Map<String, LongFunction<Integer>> methods = Map.of(
                    "plain", id -> bank.balances.get(id, () -> bank.select(id)),
                    "async",
                            id -> bank.balances
                                    .getAsync(id, () -> bank.select(id))
                                    .join());
            assertNoneIsCached(bank, methods);
            router.initialize();
            assertNoneIsCached(bank, methods);
            readsPrimary.set(true);
            assertAllAreCached(bank, methods, 70);
            assertThat(router.getResolvedDataSources().get(true)).isSameAs(primaryPool);
        });
    }

    @Test
    @Tag("long")
    void onlyAChangedKeyIsUncachedAndOnlyForTheLag() {
        Bank.withJdbc(Routing.ROUTER.of(primaryPool, replicaPool))
                .withPropertyValues("concord.replica-lag=3s")
                .run(context -> {
                    Bank bank = new Bank(context);
                    AtomicInteger runs = new AtomicInteger();
                    LongFunction<Integer> method = id ->
                            bank.read(() -> bank.balances.get(id, () -> bank.select(id) + runs.incrementAndGet()));
                    replica.resume();
                    await().untilAsserted(
                                    () -> assertThat(List.of(method.apply(200))).contains(method.apply(200)));
                    replica.pause();
                    assertNoneIsCached(
                            bank,
                            Map.of("changed", id -> bank.read(() -> bank.balances.get(id, () -> bank.select(id)))));
                    replica.resume();
                    methods(bank, bank::select)
                            .forEach((name, unchanged) -> await().pollInSameThread()
                                    .untilAsserted(() -> {
                                        long id = bank.unusedId();
                                        assertThat(unchanged.apply(id))
                                                .as(name)
                                                .isEqualTo(bank.balances.get(id, () -> -1));
                                    }));
                    bank.balances.change(200, () -> {});
                    await().untilAsserted(
                                    () -> assertThat(List.of(method.apply(200))).contains(method.apply(200)));
                });
    }

    @ParameterizedTest
    @CsvSource({"time-to-live", "refresh-after"})
    void anEntryThatIsDueWithinTheLagIsLoadedOnce(String setting) {
        Bank.withJdbc(Routing.ROUTER.of(primaryPool, replicaPool))
                .withPropertyValues("concord.caches.balances." + setting + "=20s")
                .run(context -> {
                    Bank bank = new Bank(context);
                    awaitTimelyReplica(bank);
                    for (int round = 0; round < 5; round++) {
                        int added = round;
                        bank.read(() -> bank.balances.get(1, () -> bank.select(1) + added));
                        bank.read(() -> bank.balances.getOnce(2, () -> bank.select(2) + added));
                        assertThat(List.of(bank.balances.get(1, () -> -1), bank.balances.get(2, () -> -1)))
                                .containsOnly(100 + round);
                        bank.advanceStoreClock(21);
                    }
                });
    }

    @Test
    void onlyLastingRefusalsAreReported() {
        Bank.withSecondLevelCache(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool))
                .withPropertyValues(
                        "concord.caches.balances.time-to-live=10s", "concord.hibernate.entity.time-to-live=10s")
                .run(context -> {
                    Bank bank = new Bank(context);
                    Cache regions = bank.entities().getEntityManagerFactory().getCache();
                    awaitTimelyReplica(bank);
                    await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> {
                        bank.read(() -> bank.account(6));
                        return regions.contains(Account.class, 6L);
                    });
                    Runnable request = () -> {
                        bank.advanceStoreClock(11);
                        LongStream.rangeClosed(1, 5)
                                .forEach(id ->
                                        bank.read(() -> bank.balances.getOnce(id, () -> bank.account(id).balance)));
                    };
                    try (StarterWarnings warnings =
                            new StarterWarnings("io.concordcache.raft.store.adapter.RefusedLoadMonitor")) {
                        for (int i = 0; i < 24; i++) {
                            request.run();
                            if (i > 6) {
                                assertThat(regions.contains(Account.class, 5L))
                                        .as("a region's expired load is no write")
                                        .isTrue();
                            }
                        }
                        assertThat(warnings.messages()).isEmpty();
                        for (int i = 0; i < 30; i++) {
                            regions.evict(Account.class);
                            LongStream.rangeClosed(1, 5).forEach(id -> bank.balances.change(id, () -> {}));
                            request.run();
                        }
                        assertThat(warnings.messages())
                                .satisfiesExactlyInAnyOrder(
                                        cache -> assertThat(cache).contains("Cache 'balances'", "concord.replica-lag"),
                                        region -> assertThat(region)
                                                .contains(
                                                        Account.class.getName(),
                                                        "hibernate.cache.concord.replica-lag"));
                    }
                });
    }

    @Test
    void aSecondPoolOnThePrimaryLosesNoHitAndIsFetchedOnlyForStatements() {
        replicaPool.setJdbcUrl(url + "&ApplicationName=reader");
        replicaPool.setReadOnly(true);
        Bank.withJpa(Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool)).run(context -> {
            Bank bank = new Bank(context);
            assertAllAreCached(bank, methods(bank, id -> 70), 70);
            assertThat(replicaPool.isRunning()).isFalse();
            assertAllAreCached(bank, jpaMethods(bank), 70);
        });
    }

    @Test
    void aRouterBetweenTenantsLosesNoHit() {
        replicaPool.setJdbcUrl(Bank.createDatabase(server));
        Bank.withJdbc(Routing.ROUTER.of(primaryPool, replicaPool)).run(context -> {
            Bank bank = new Bank(context);
            assertAllAreCached(bank, methods(bank, bank::select), 100);
        });
    }

    /** Another database stands for a logical replica, which does not report itself. */
    @ParameterizedTest
    @CsvSource({"READ_ONLY_DATA_SOURCE, concord.enabled=true", "ROUTER, concord.replica-lag=1m"})
    void aLogicalReplicaIsDetectedBeforeAnyWrite(Routing routing, String property) {
        replicaPool.setJdbcUrl(Bank.createDatabase(server));
        Bank.withJdbc(routing.of(primaryPool, replicaPool))
                .withPropertyValues(property)
                .run(context -> {
                    Bank bank = new Bank(context);
                    bank.balances.change(1, () -> {});
                    bank.read(() -> bank.balances.get(1, () -> bank.select(1)));
                    assertThat(bank.balances.get(1, () -> 70)).isEqualTo(70);
                });
    }

    @ParameterizedTest
    @CsvSource({"true", "false"})
    void aServerWithoutTheParameterStatusIsAskedWithoutASnapshot(boolean isStandby) throws SQLException {
        try (Connection real =
                DriverManager.getConnection((isStandby ? replica.url(url) : url) + CountingSockets.PARAMETER)) {
            Connection older = (Connection) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {BaseConnection.class},
                    (proxy, method, arguments) -> switch (method.getName()) {
                        case "getParameterStatus" -> null;
                        case "unwrap" -> proxy;
                        case "getMetaData" ->
                            new PgDatabaseMetaData(real.unwrap(PgConnection.class)) {
                                @Override
                                public Connection getConnection() {
                                    return (Connection) proxy;
                                }
                            };
                        default -> method.invoke(real, arguments);
                    });
            real.setAutoCommit(false);
            assertThat(CountingSockets.roundTrips(() -> new ReplicaDetector().isReplica(real)))
                    .isZero();
            assertThat(CountingSockets.roundTrips(() ->
                            assertThat(new ReplicaDetector().isReplica(older)).isEqualTo(isStandby)))
                    .isPositive();
            real.setTransactionIsolation(Connection.TRANSACTION_REPEATABLE_READ); // fails in a transaction

            JdbcTemplate jdbc = new JdbcTemplate(new SingleConnectionDataSource(real, true));
            jdbc.execute("set local statement_timeout = 0");
            var _ = new ReplicaDetector().isReplica(older);
            jdbc.execute("set transaction isolation level read committed"); // fails after a snapshot
            assertThat(new ReplicaDetector().role(older, ProbePoint.ANY_TIME))
                    .isEqualTo(isStandby ? ServerRole.UNKNOWN : ServerRole.PRIMARY);
            jdbc.execute("set transaction isolation level repeatable read");

            Savepoint savepoint = real.setSavepoint();
            assertThat(new ReplicaDetector().role(older, ProbePoint.BEFORE_STATEMENT))
                    .isEqualTo(isStandby ? ServerRole.REPLICA : ServerRole.PRIMARY);
            real.rollback(savepoint); // fails if the transaction has ended
        }
    }

    private void checkMethodBeyondTheLag(DataSource source, Function<Bank, Integer> method) {
        Bank.withJdbc(source).withPropertyValues(SHORT_LAG).run(context -> outlastTheLag(context, method));
    }

    @Test
    @Tag("long")
    void aMethodCachesNothingFromAReplicaThatIsTooFarBehind() {
        checkMethodBeyondTheLag(
                Routing.READ_ONLY_DATA_SOURCE.of(primaryPool, replicaPool),
                bank -> bank.balances.get(1, () -> bank.read(() -> bank.select(1))));
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void norDoesASynchronizedMethodInATransaction(Routing routing) {
        checkMethodBeyondTheLag(
                routing.of(primaryPool, replicaPool),
                bank -> bank.read(() -> bank.balances.getOnce(1, () -> bank.select(1))));
    }

    @Test
    @Tag("long")
    void norDoesAMethodWithoutATransaction() {
        ThreadLocal<Boolean> isReading = ThreadLocal.withInitial(() -> false);
        checkMethodBeyondTheLag(Routing.router(replicaPool, primaryPool, () -> !isReading.get()), bank -> {
            isReading.set(true);
            try {
                return bank.balances.get(1, () -> bank.select(1));
            } finally {
                isReading.remove();
            }
        });
    }
}
