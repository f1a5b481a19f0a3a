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
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The status shows memory use against the budget, and says when the store is full. */
@Timeout(120)
class MemoryStatusIT {
    private static final long BUDGET = 4 << 20;
    private static final int VALUE = 32 << 10;
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static MemberSettings with(MemberSettings settings, long budget) {
        return RecordCopier.with(
                settings, Map.of("limits", new SizeLimits(1 << 10, 16 << 20, 256 << 10, MemoryLimit.ofBytes(budget))));
    }

    private static long create(CacheStore store, String name, long maxEntries) {
        return store.execute(new ControlCommand.CreateCache(new CacheDefinition(
                        name, ExpiryRule.ETERNAL, maxEntries, CacheDefinition.UNBOUNDED, new TreeMap<>())))
                .afterVersion();
    }

    private static void writeMoreThanTheBudget(CacheStore store, long cache) {
        for (int i = 0; i <= BUDGET / VALUE; i++) {
            Bytes key = Bytes.wrap(ByteBuffer.allocate(4).putInt(i).array());
            store.execute(new Command.Write(
                    cache, key, Condition.ANY, new Mutation.Put(Bytes.wrap(new byte[VALUE]), Expiry.ETERNAL)));
        }
    }

    private static void isFullOnlyWithNothingToEvict(CacheStore store, String smallest) {
        writeMoreThanTheBudget(store, create(store, "bounded", 1_000_000));
        await().atMost(PATIENCE).untilAsserted(() -> {
            ClusterStatus status = store.admin().status();
            assertThat(status.memoryWarning()).isNull();
            assertThat(status.members())
                    .allMatch(
                            member -> member.memory() != null && member.memory().evictableBytes() > BUDGET / 2);
        });

        long pinned = create(store, "pinned", CacheDefinition.UNBOUNDED);
        assertThatThrownBy(() -> writeMoreThanTheBudget(store, pinned)).isInstanceOf(RequestRejectedException.class);
        await().atMost(PATIENCE).untilAsserted(() -> {
            assertThat(store.admin().status().memoryWarning())
                    .contains("the store is full", "data limit of " + smallest, "memory.max");
            Health health = Health.of(store);
            assertThat(health.healthy()).isTrue();
            assertThat(health.lastError()).contains("the store is full");
        });

        store.execute(new Command.Clear(pinned));
        await().atMost(PATIENCE).until(() -> store.admin().status().memoryWarning() == null);
    }

    @Test
    void onASingleNode() {
        try (MemberStore store = MemberStore.start(with(MemberSettings.memory(), BUDGET))) {
            isFullOnlyWithNothingToEvict(store, "member");
        }
    }

    @Test
    @Tag("slow")
    void atAClientOfThreeMembersOfWhichOneIsSmaller() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                        3,
                        settings ->
                                with(settings, settings.cluster().self().id().equals("m2") ? BUDGET : 2 * BUDGET));
                ClientStore client = ClientStore.connect(ClientSettings.of("concord", cluster.members()))) {
            await().atMost(PATIENCE)
                    .until(() -> cluster.store(cluster.leader())
                            .components()
                            .dataLimit()
                            .member()
                            .equals("m2"));

            isFullOnlyWithNothingToEvict(client, "m2");

            cluster.stop("m3");
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(
                                    cluster.store("m1").admin().status().members())
                            .extracting(member -> member.memory() == null
                                    ? null
                                    : member.memory().maxBytes())
                            .containsExactly(2 * BUDGET, BUDGET, null));
        }
    }
}
