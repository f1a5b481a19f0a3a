package io.concordcache.spring.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.zaxxer.hikari.HikariDataSource;
import io.concordcache.hibernate.PostgresqlReplica;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.SharedServers;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.cache.CacheManager;

/** Gives each test a database with a paused streaming replica, and a pool for each server. */
@Tag("system")
@Timeout(120)
abstract class PausedReplicaFixture {
    static final String NO_LAG = "concord.replica-lag=0s";
    static final String SHORT_LAG = "concord.replica-lag=300ms";

    static PostgresqlServer server;
    static PostgresqlReplica replica;

    final String url = Bank.createDatabase(server);
    final HikariDataSource primaryPool = Bank.pool(url);
    final HikariDataSource replicaPool = Bank.pool(replica.url(url));

    @BeforeAll
    static void start() throws IOException {
        server = SharedServers.takePostgresql();
        replica = server.startReplica();
    }

    @AfterAll
    static void stop() throws IOException {
        replica.close();
    }

    @BeforeEach
    void pause() {
        replica.pause();
    }

    @AfterEach
    void closePools() {
        replica.resume();
        primaryPool.close();
        replicaPool.close();
    }

    /** Returns the names of the methods that cache their result after an update. */
    static List<String> caching(Bank bank, Map<String, LongFunction<Integer>> methods, int result) {
        List<String> caching = new ArrayList<>();
        methods.forEach((name, method) -> {
            long id = bank.unusedId();
            bank.balances.change(id, () -> bank.write(() -> bank.update(id, 70)));
            assertThat(method.apply(id)).as(name).isEqualTo(result);
            if (bank.balances.get(id, () -> -1) == result) {
                caching.add(name);
            }
        });
        return caching;
    }

    static void assertNoneIsCached(Bank bank, Map<String, LongFunction<Integer>> methods) {
        assertThat(caching(bank, methods, 100)).isEmpty();
    }

    static void assertAllAreCached(Bank bank, Map<String, LongFunction<Integer>> methods, int result) {
        assertThat(caching(bank, methods, result)).containsExactlyInAnyOrderElementsOf(methods.keySet());
    }

    /** Repeats a read of the first account for several times the lag after its update, and then lets the replica catch up. */
    void outlastTheLag(Bank bank, Runnable change, Supplier<Integer> read, Supplier<Boolean> isCached) {
        ConditionFactory soon = await().pollInSameThread().pollInterval(Duration.ofMillis(10));
        replica.resume();
        soon.until(() -> read.get() == 100 && isCached.get());
        replica.pause();
        change.run();
        soon.during(Duration.ofMillis(600)).until(() -> read.get() == 100);
        assertThat(isCached.get()).isFalse();
        replica.resume();
        soon.until(() -> read.get() == 70 && isCached.get());
    }

    void outlastTheLag(AssertableApplicationContext context, Function<Bank, Integer> method) {
        Bank bank = new Bank(context);
        outlastTheLag(
                bank,
                () -> bank.balances.change(1, () -> bank.write(() -> bank.update(1, 70))),
                () -> method.apply(bank),
                () -> context.getBean(CacheManager.class).getCache("balances").get(1L) != null);
    }
}
