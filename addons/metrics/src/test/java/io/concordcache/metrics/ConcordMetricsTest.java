package io.concordcache.metrics;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.node.NodeRegistry;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.OutboxLeases;
import io.concordcache.raft.store.RoleClears;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import io.concordcache.raft.store.metrics.StoreObserver;
import io.micrometer.core.instrument.Tag;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The meters of an embedded single node. */
@Timeout(120)
class ConcordMetricsTest {
    private final MemberStore store = MemberStore.start(MemberSettings.memory());
    private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    private final ConcordMetrics metrics = new ConcordMetrics(store);

    @AfterEach
    void end() {
        metrics.close();
        store.close();
    }

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private double gauge(String name, String... tags) {
        return registry.get(name).tags(tags).gauge().value();
    }

    private double count(String name, String... tags) {
        return registry.get(name).tags(tags).functionCounter().count();
    }

    private void put(long cache, String key, String value) {
        assertThat(store.execute(new Command.Write(
                                cache, bytes(key), Condition.ANY, new Mutation.Put(bytes(value), Expiry.ETERNAL)))
                        .held())
                .isTrue();
    }

    @Test
    void showsMemoryUseAgainstTheBudget() {
        metrics.bindTo(registry);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        put(cache, "a", "x".repeat(100_000));

        assertThat(gauge("concord.memory.used", "area", "data")).isBetween(100_000.0, 200_000.0);
        assertThat(gauge("concord.memory.data.limit")).isPositive().isLessThan(gauge("concord.memory.max"));
        assertThat(gauge("concord.memory.evictable")).isZero();
        assertThat(count("concord.memory.refused.writes")).isZero();
        assertThat(gauge("concord.fatal.error")).isZero();
    }

    @Test
    void reportsTheMemberAndItsWrites() {
        metrics.bindTo(registry);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        put(cache, "a", "1");
        assertThat(store.execute(new Command.Write(cache + 1, bytes("a"), Condition.ANY, Mutation.REMOVE))
                        .held())
                .isFalse();
        metrics.refresh();

        assertThat(gauge("concord.member.role", "role", "leader")).isEqualTo(1);
        assertThat(gauge("concord.member.role", "role", "follower")).isZero();
        assertThat(gauge("concord.member.serving")).isEqualTo(1);
        assertThat(gauge("concord.raft.term")).isPositive();
        assertThat(gauge("concord.raft.applied.index")).isPositive();
        assertThat(gauge("concord.raft.lag.entries")).isZero();
        assertThat(gauge("concord.raft.lag")).isZero();
        assertThat(gauge("concord.log.size")).isZero(); // nothing is persisted
        assertThat(count("concord.raft.elections")).isEqualTo(1);
        assertThat(count("concord.commit.commands")).isGreaterThanOrEqualTo(3);
        assertThat(registry.get("concord.write").tag("result", "ok").timer().count())
                .isEqualTo(3);
        assertThat(registry.get("concord.append").tag("result", "ok").timer().count())
                .isGreaterThanOrEqualTo(3);
        assertThat(registry.get("concord.write")
                        .tag("result", "unknown")
                        .timer()
                        .count())
                .isZero();
    }

    @Test
    void reportsRejectedWrites() {
        metrics.bindTo(registry);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        Bytes large = Bytes.wrap(new byte[MemberSettings.memory().limits().keyBytes() + 1]);
        assertThat(store.submit(
                        new Command.Write(cache, large, Condition.ANY, new Mutation.Put(Bytes.EMPTY, Expiry.BY_RULE))))
                .isCompletedExceptionally();
        assertThat(registry.get("concord.write")
                        .tag("result", "rejected")
                        .timer()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void tracksCreatedAndDestroyedCaches() {
        metrics.bindTo(registry);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        put(cache, "a", "12345");
        put(cache, "b", "1");
        put(cache, "b", "2");
        var _ = store.execute(new Command.Write(cache, bytes("b"), Condition.ANY, Mutation.REMOVE));
        metrics.refresh();
        assertThat(gauge("concord.cache.entries", "cache", "orders")).isEqualTo(1);
        assertThat(gauge("concord.cache.size", "cache", "orders")).isEqualTo(6);
        assertThat(count("concord.cache.puts", "cache", "orders")).isEqualTo(3);
        assertThat(count("concord.cache.removals", "cache", "orders")).isEqualTo(1);
        assertThat(count("concord.cache.evictions", "cache", "orders")).isZero();
        assertThat(count("concord.cache.expirations", "cache", "orders")).isZero();

        var gone = store.execute(new ControlCommand.DestroyCache(cache));
        assertThat(gone.held()).isTrue();
        metrics.refresh();
        assertThat(registry.find("concord.cache.entries").gauge()).isNull();
    }

    @Test
    void sumsTheStatisticsOfCacheInstances() {
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        assertThat(cache).isPositive();
        metrics.bindTo(registry);
        try (CacheStore.Subscription first = store.countUse("orders", () -> new CacheUse(5, 2, 3, 0, 0));
                CacheStore.Subscription second = store.countUse("orders", () -> new CacheUse(1, 1, 0, 1, 0))) {
            assertThat(first).isNotEqualTo(second);
            metrics.refresh();
            assertThat(count("concord.cache.gets", "cache", "orders", "result", "hit"))
                    .isEqualTo(6);
            assertThat(count("concord.cache.gets", "cache", "orders", "result", "miss"))
                    .isEqualTo(3);
            assertThat(count("concord.cache.near.hits", "cache", "orders", "by", "value"))
                    .isEqualTo(3);
            assertThat(count("concord.cache.near.hits", "cache", "orders", "by", "copy"))
                    .isEqualTo(1);
        }
        assertThat(store.metrics().caches().get(0).use()).isEqualTo(CacheUse.NONE);
    }

    @Test
    void aUsedCacheHasMetersBeforeTheFirstScrape() {
        metrics.bindTo(registry);
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        store.used("orders", StoreObserver.Use.GET, 900);
        put(cache, "a", "1");
        assertThat(registry.get("concord.cache.puts")
                        .tag("cache", "orders")
                        .functionCounter()
                        .count())
                .isEqualTo(1);
    }

    @Test
    void timesTheCallsOfEachCache() {
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        metrics.bindTo(registry);
        store.used("orders", StoreObserver.Use.GET, 900);
        store.used("orders", StoreObserver.Use.GET, 40_000);
        store.used("orders", StoreObserver.Use.PUT, 2_000_000);
        Timer gets = registry.get("concord.cache.call")
                .tags("cache", "orders", "call", "get")
                .timer();
        assertThat(gets.count()).isEqualTo(2);
        assertThat(gets.totalTime(TimeUnit.NANOSECONDS)).isEqualTo(40_900);
        assertThat(gets.takeSnapshot().histogramCounts()[0].bucket(TimeUnit.NANOSECONDS))
                .isEqualTo(1_000);
        assertThat(gets.takeSnapshot().histogramCounts()[0].count()).isEqualTo(1);
        assertThat(registry.get("concord.cache.call").tag("call", "put").timer().count())
                .isEqualTo(1);

        var gone = store.execute(new ControlCommand.DestroyCache(cache));
        assertThat(gone.held()).isTrue();
        metrics.refresh();
        assertThat(registry.find("concord.cache.call").timer()).isNull();
    }

    @Test
    void reportsRatisMetrics(@TempDir Path directory) {
        // Members with the same cluster name in one JVM share Ratis' metrics, and closing one removes them.
        URI other = URI.create("concord:local?cluster.name=other&durability=fsync&directory=" + directory);
        try (CacheStore onDisk = NodeRegistry.openPrivateStore(new SettingsLoader(Map.of(), Map.of())
                        .load(other, getClass().getClassLoader(), null)
                        .node());
                ConcordMetrics ofDisk = new ConcordMetrics(onDisk)) {
            var _ = onDisk.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
            ofDisk.bindTo(registry);
            assertThat(count("concord.ratis.count", "registry", "log_worker", "name", "appendEntryCount"))
                    .isPositive();
            assertThat(count("concord.ratis.count", "registry", "leader_election", "name", "electionCount"))
                    .isPositive();
            // Ratis polls the applied index ten times a second.
            await().until(() -> gauge("concord.ratis.value", "registry", "state_machine", "name", "appliedIndex") > 0);
            assertThat(gauge("concord.log.size")).isPositive();
            assertThat(gauge("concord.ratis.time", "name", "appendEntryLatency", "quantile", "0.99"))
                    .isPositive()
                    .isLessThan(60);
            assertThat(gauge("concord.ratis.time", "name", "syncTime", "quantile", "1.0"))
                    .isPositive();
        }
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void storesOfOneRegistryHaveMetersOfTheirOwn() {
        metrics.bindTo(registry);
        metrics.bindTo(registry);
        var _ = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
        try (CacheStore second = MemberStore.start(MemberSettings.memory());
                ConcordMetrics ofSecond = new ConcordMetrics(second)) {
            long cache = second.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            var put = second.execute(
                    new Command.Write(cache, bytes("a"), Condition.ANY, new Mutation.Put(bytes("1"), Expiry.ETERNAL)));
            assertThat(put.held()).isTrue();
            ofSecond.bindTo(registry);
            metrics.refresh();
            assertThat(registry.get("concord.cache.entries").gauges())
                    .extracting(gauge -> gauge.getId().getTag("member") + " " + gauge.value())
                    .containsExactlyInAnyOrder("member 0.0", "member-2 1.0");
        }
        assertThat(gauge("concord.cache.entries", "cache", "orders", "member", "member"))
                .isZero();
        assertThat(registry.get("concord.commit.commands").functionCounters()).hasSize(1);
    }

    @Test
    void clientsHaveTheTagsOfMembers() {
        // Prometheus requires the same tag keys on all meters of a name.
        metrics.bindTo(registry);
        try (LocalStore client = new LocalStore(System::currentTimeMillis);
                ConcordMetrics ofClient = new ConcordMetrics(client)) {
            ofClient.bindTo(registry);
            for (String name : List.of("local.hits", "remote.reads", "lapsed.leases")) {
                assertThat(registry.get("concord.near." + name)
                                .tag("member", "client")
                                .functionCounters())
                        .hasSize(1);
                assertThat(registry.get("concord.client." + name).functionCounters())
                        .hasSize(1);
            }
            assertThat(registry.get("concord.commit.commands").functionCounters())
                    .extracting(counter -> counter.getId().getTags().stream()
                            .map(Tag::toString)
                            .toList())
                    .containsExactlyInAnyOrder(
                            List.of("tag(cluster=concord)", "tag(member=member)"),
                            List.of("tag(cluster=)", "tag(member=client)"));
        }
    }

    @Test
    void leavesNothingBehind() {
        var _ = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")));
        metrics.bindTo(registry);
        store.used("orders", StoreObserver.Use.GET, 900);
        assertThat(registry.getMeters()).isNotEmpty();
        metrics.close();
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void countsClearsByRoleAndCauseFromTheFirstOne() {
        RoleClears.of(store).record("hibernate:shop", "Order.lines", "bulk");
        metrics.bindTo(registry);
        RoleClears.of(store).record("hibernate:shop", "Order.lines", "bulk");
        RoleClears.of(store).record("hibernate:shop", "Order.lines", "native");

        Map.of("bulk", 2.0, "native", 1.0)
                .forEach((cause, count) -> assertThat(registry.get("concord.region.clears")
                                .tags("cache", "hibernate:shop", "role", "Order.lines", "cause", cause)
                                .functionCounter()
                                .count())
                        .isEqualTo(count));
        assertThat(RoleClears.of(store).counts())
                .hasSize(2)
                .containsEntry(new RoleClears.Key("hibernate:shop", "Order.lines", "bulk"), 2L);

        metrics.close();
        RoleClears.of(store).record("hibernate:shop", "Order", "bulk");
        assertThat(registry.getMeters()).isEmpty();
    }

    @Test
    void combinesTheSqlChangesOfOpenSessionFactories() {
        metrics.bindTo(registry);
        CacheStore.Subscription current = store.sqlChanges().add(() -> new SqlChangeStatus(100, 2, 0, null));
        CacheStore.Subscription behind = store.sqlChanges().add(() -> new SqlChangeStatus(1500, 7, 3, "behind"));
        metrics.refresh();
        assertThat(gauge("concord.sql.changes.lag")).isEqualTo(1.5);
        assertThat(gauge("concord.sql.changes.backlog")).isEqualTo(9);
        assertThat(gauge("concord.sql.changes.unwatched.tables")).isEqualTo(3);
        assertThat(gauge("concord.sql.changes.bypassing")).isEqualTo(1);

        behind.close();
        assertThat(gauge("concord.sql.changes.bypassing")).isZero();
        assertThat(Health.of(store).lastError()).isNull();

        current.close();
        metrics.refresh();
        assertThat(registry.find("concord.sql.changes.lag").gauge()).isNull();
    }

    @Test
    void showsWhetherAllOutboxLeasesAreHeld() {
        metrics.bindTo(registry);
        OutboxLeases leases = StoreInstruments.of(store).outboxLeases();
        CacheStore.Subscription held = leases.add(() -> true);
        CacheStore.Subscription expired = leases.add(() -> false);
        leases.record(OutboxLeases.WriteOutcome.CONFLICT);
        metrics.refresh();
        assertThat(gauge("concord.outbox.lease.held")).isZero();
        assertThat(registry.get("concord.outbox.writes").functionCounters())
                .map(each -> each.getId().getTag("outcome") + " " + each.count())
                .containsExactlyInAnyOrder("written 0.0", "conflict 1.0", "failed 0.0");

        expired.close();
        assertThat(gauge("concord.outbox.lease.held")).isEqualTo(1);

        held.close();
        metrics.refresh();
        assertThat(registry.find("concord.outbox.lease.held").gauge()).isNull();
    }

    @Test
    void aSingleNodeIsHealthyUntilItIsClosed() {
        long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                .afterVersion();
        put(cache, "a", "1");
        Health health = Health.of(store);
        assertThat(health.healthy()).isTrue();
        assertThat(health.lag()).isZero();
        assertThat(health.leaderUptime()).isNotNull();
        store.close();
        assertThat(Health.of(store).healthy()).isFalse();
        assertThat(Health.of(store).lastError()).contains("closed");
    }

    @Test
    void certificatesHaveMetersThatFollowARenewal() {
        metrics.bindTo(registry);
        long now = System.currentTimeMillis();
        StoreInstruments instruments = StoreInstruments.of(store);
        instruments.setCertificates(
                () -> List.of(new CertificateValidity(CertificateValidity.Kind.AUTHORITY, 0, now + 1000)));
        metrics.refresh();
        assertThat(gauge("concord.tls.expiring")).isEqualTo(1);
        assertThat(registry.get("concord.tls.expiry.time")
                        .tag("kind", "authority")
                        .gauge()
                        .value())
                .isEqualTo((now + 1000) / 1000.0);

        instruments.setCertificates(
                () -> List.of(new CertificateValidity(CertificateValidity.Kind.AUTHORITY, now, 2 * now)));
        assertThat(gauge("concord.tls.expiring")).isZero();
        instruments.setCertificates(List::of);
        metrics.refresh();
        assertThat(registry.find("concord.tls.expiring").gauge()).isNull();
    }
}
