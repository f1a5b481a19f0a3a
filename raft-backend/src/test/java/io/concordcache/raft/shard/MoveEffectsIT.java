package io.concordcache.raft.shard;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.settings.SizeLimits;
import io.concordcache.raft.shard.move.TopologyChanges;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A move keeps the entries of caches and near caches. */
@Timeout(120)
@Tag("slow")
class MoveEffectsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    @Test
    void nearCachesServeWhileAFifthShardIsAdded() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start("b", "c", "d")) {
            MoveHitRatio ratio = new MoveHitRatio(cluster.connect());
            cluster.add("e");
            assertThat(ratio.untilBalanced()).isGreaterThan(0.75);
            ratio.assertSeesWritesOf(cluster.connect());
        }
    }

    @Test
    void aFullCacheKeepsItsEntriesAndItsBound() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start()) {
            TestCache cache = TestCache.create(cluster.connect(), 400);
            cache.fill(0, 400, 1_000);
            cluster.add("b");
            cluster.awaitBalanced();
            assertThat(cache.store().size(cache.id())).isEqualTo(400);
            assertThat(cluster.view().states().values())
                    .flatMap(ShardState::partitions)
                    .anyMatch(each -> each.entries() > each.partition().share(400) + 1);

            cache.fill(400, 1_000, 10);
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(cache.store().size(cache.id())).isBetween(398L, 400L));
        }
    }

    /** With the smaller log entries, imports are chunked. */
    @ParameterizedTest
    @ValueSource(ints = {64 << 10, 1 << 20})
    void aFullTargetEvictsOnlyWithConsent(int logEntryBytes) throws IOException {
        SizeLimits small = new SizeLimits(1 << 10, 1 << 20, logEntryBytes, MemoryLimit.ofBytes(8 << 20));
        try (ShardedCluster cluster =
                new ShardedCluster(1, settings -> RecordCopier.with(settings, Map.of("limits", small)))) {
            cluster.add("b");
            cluster.awaitBalanced();
            RoutingStore client = cluster.connect();
            MemoryBudget home = cluster.group("home").store("home1").memory();
            TestCache cache = TestCache.create(client, 10_000);
            cluster.awaitBalanced();
            Topology without = TopologyChanges.remove(cluster.view().topology(), "b");
            int valueBytes = (int) (home.dataLimit() / 1_000);
            for (int from = 0; from < 1_200; from += 5) {
                cache.fill(from, from + 5, valueBytes);
                if (from == 500) {
                    assertThat(RemovalCapacity.shortfalls(client, cluster.view(), without))
                            .isEmpty();
                }
            }
            assertThat(RemovalCapacity.shortfalls(client, cluster.view(), without))
                    .singleElement()
                    .asString()
                    .matches("the shard 'home' needs about .* MB .* MB free within memory.max");

            client.execute(new Command.Sharding(new ShardCommand.SetTopology(without))); // as if it had fitted then
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(cluster.view().problem())
                            .contains("shard 'home'", "memory.max", "concord shards rebalance --evict"));
            assertThat(home.use().evictions()).isZero();

            client.execute(new Command.Sharding(new RecoveryStep.AllowEviction(true)));
            cluster.awaitBalanced();
            assertThat(home.use().evictions()).isPositive();

            // Above the limit for moves, an empty one is still admitted, and fails only for its epoch.
            client.execute(new Command.Sharding(new RecoveryStep.AllowEviction(false)));
            ShardCommand empty = new ShardCommand.Import(
                    0, Partition.idOf(cache.id()), 1, SlotSet.ALL, 0, new SlotChunk(List.of(), List.of()));
            assertThat(client.execute(new Command.Sharding(empty)).status()).isEqualTo(Outcome.Status.FAILED);
        }
    }
}
