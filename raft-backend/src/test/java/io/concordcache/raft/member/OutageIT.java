package io.concordcache.raft.member;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Members and clients fail fast without a quorum, and find its return by themselves. */
@Timeout(120)
@Tag("slow")
class OutageIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Bytes KEY = Bytes.wrap(new byte[] {1});

    private static ClientStore client(String cluster, List<Member> servers, Duration timeout, boolean startsWithout) {
        return ClientStore.connect(new ClientSettings(
                cluster, servers, null, null, timeout, SizeLimits.DEFAULT, Duration.ofMillis(500), startsWithout));
    }

    private static Command put(long cache) {
        return new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(KEY, Expiry.ETERNAL));
    }

    private static void assertFailFast(ThrowingCallable... calls) {
        for (ThrowingCallable call : calls) {
            assertThatThrownBy(call)
                    .isInstanceOf(StoreUnavailableException.class)
                    .hasMessageContaining("calls fail at once");
        }
    }

    @Test
    void callsFailFastWhileTheQuorumIsLost() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        3, settings -> RecordCopier.with(settings, Map.of("operationTimeout", TIMEOUT)));
                ClientStore client = client("concord", cluster.members(), TIMEOUT, false)) {
            MemberStore member = cluster.store("m1");
            long cache = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            client.execute(put(cache));
            assertThat(member.get(cache, KEY, ReadLevel.LINEARIZABLE)).isNotNull();
            List<Boolean> changes = new CopyOnWriteArrayList<>();
            var _ = client.onOutageChange(() -> changes.add(client.outage() != null));

            cluster.stop("m2");
            cluster.stop("m3");
            for (CacheStore store : List.of(member, client)) {
                assertThatThrownBy(() -> store.execute(put(cache))).isInstanceOf(StoreException.class);
                await().atMost(PATIENCE).until(() -> store.outage() != null);
                assertFailFast(
                        () -> store.execute(put(cache)),
                        () -> store.executeAll(new Command.Batch(cache, List.of((Command.Write) put(cache)))),
                        () -> store.get(cache, KEY, ReadLevel.LINEARIZABLE),
                        () -> store.getAll(cache, List.of(KEY), ReadLevel.LINEARIZABLE),
                        () -> store.keys(cache, ReadLevel.LINEARIZABLE),
                        store::caches);
                assertThat(Health.of(store).healthy()).isFalse();
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> store.get(cache, KEY, ReadLevel.EVENTUAL) != null);
                assertThat(store.admin().status().members()).isNotEmpty();
            }

            var _ = cluster.startMember(cluster.members().get(1));
            await().atMost(PATIENCE).until(() -> changes.size() == 2 && member.outage() == null);
            assertThat(changes).containsExactly(true, false);
            assertThat(client.get(cache, KEY, ReadLevel.LINEARIZABLE)).isNotNull();
        }
    }

    /** Asserts only a minimum time, which a slow machine cannot violate. */
    @Test
    @Tag("long")
    void aListenerBacksOffFromAMemberThatStartsWithoutAQuorum() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3);
                ClientStore client = client("concord", cluster.members(), Duration.ofSeconds(5), false)) {
            long cache = client.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                    .afterVersion();
            List<Object> changes = new CopyOnWriteArrayList<>();
            var _ = client.subscribe(cache, changes::add);
            client.execute(put(cache));
            await().atMost(PATIENCE).until(() -> changes.size() == 1);
            cluster.members().forEach(member -> cluster.stop(member.id()));

            try (MemberStore starting =
                    MemberStore.open(cluster.settings(cluster.members().get(0), false))) {
                assertThatThrownBy(client::caches).isInstanceOf(StoreException.class);
                await().atMost(PATIENCE).until(() -> client.outage() != null && starting.outage() != null);
                long began = System.nanoTime();
                long refusals = client.counters().streamMessages();
                await().atMost(PATIENCE).until(() -> client.counters().streamMessages() >= refusals + 3);
                assertThat(Duration.ofNanos(System.nanoTime() - began)).isGreaterThanOrEqualTo(Duration.ofSeconds(2));

                MemberStore second = cluster.startMember(cluster.members().get(1));
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> second.execute(put(cache)).held());
                await().atMost(PATIENCE).until(() -> changes.size() > 1);
            }
        }
    }

    @Test
    void aClientStartsWithoutServersAndConnectsLater() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            Duration timeout = Duration.ofMillis(500);
            assertThatThrownBy(() -> client("other", cluster.members(), PATIENCE, true))
                    .isInstanceOf(StartException.class);
            cluster.stop("m1");
            assertThatThrownBy(() -> client("concord", cluster.members(), timeout, false))
                    .isInstanceOf(StartException.class);
            try (ClientStore client = client("concord", cluster.members(), timeout, true)) {
                assertFailFast(
                        client::caches,
                        () -> client.get(1, KEY, ReadLevel.EVENTUAL),
                        () -> client.subscribe(1, change -> {}));
                assertThat(Health.of(client).lastError()).contains("is unreachable");

                var _ = cluster.startMember(cluster.members().get(0));

                await().atMost(PATIENCE).until(() -> client.outage() == null);
                await().atMost(PATIENCE)
                        .ignoreExceptions()
                        .until(() -> client.caches().isEmpty());
            }
        }
    }

    @Test
    void aClientThatStartsWithoutAQuorumSaysSo() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.leader();
            List<String> stopped = List.of(leader, leader.equals("m1") ? "m2" : "m1");
            stopped.forEach(cluster::stop);

            assertThatThrownBy(() -> client("concord", cluster.members(), Duration.ofMillis(1500), false))
                    .hasMessageContaining("no quorum: ")
                    .hasMessageNotContaining("does not respond");
        }
    }

    @Test
    void theOutageOfASoleServerIsNotBlamedOnAQuorum() throws Exception {
        Duration timeout = Duration.ofMillis(500);
        try (LocalCluster cluster = LocalCluster.start(1);
                ClientStore running = client("concord", cluster.members(), Duration.ofSeconds(2), true);
                LogLines log = new LogLines(Log.STORES.getName())) {
            await().atMost(PATIENCE)
                    .ignoreExceptions()
                    .until(() -> running.caches().isEmpty());
            cluster.stop("m1");
            String unreachable = "the server " + cluster.members().get(0) + " is unreachable";

            try (ClientStore starting = client("concord", cluster.members(), timeout, true)) {
                for (ClientStore client : List.of(starting, running)) {
                    assertThatThrownBy(client::caches).hasMessageContaining(unreachable);
                    await().atMost(PATIENCE).until(() -> client.outage() != null);
                    assertThat(client.outage()).contains(unreachable).doesNotContain("quorum");
                }
            }
            assertThat(log.warnings())
                    .anyMatch(warning -> warning.contains(unreachable))
                    .noneMatch(warning -> warning.contains("quorum"));
        }
    }
}
