package io.concordcache.raft.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.ShardedCluster;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups of clusters with partitioned caches. */
@Tag("slow")
class ShardedBackupIT {
    private static final int VERSION_OFFSET = 8;
    private static final List<Bytes> KEYS = IntStream.range(0, 3_000)
            .mapToObj(i -> Bytes.wrap(("k" + i).getBytes(StandardCharsets.UTF_8)))
            .toList();
    private static final Map<String, Long> ALL = Map.of("orders", 3_000L, "plain", 3_000L);

    /** Shared by the tests that leave its entries and shards as they are. */
    @AutoClose
    private static ShardedCluster unchanged;

    @TempDir
    Path directory;

    @BeforeAll
    static void startCluster() throws IOException {
        unchanged = ShardedCluster.start();
        fill(unchanged.connect());
    }

    private static long create(CacheStore store, String name, boolean partitioned) {
        CacheDefinition definition = new CacheDefinition(
                name, ExpiryRule.ETERNAL, CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED, new TreeMap<>());
        return store.execute(new ControlCommand.CreateCache(definition.withPartitioned(partitioned)))
                .afterVersion();
    }

    private static void fill(CacheStore store) {
        for (long id : List.of(create(store, "orders", true), create(store, "plain", false))) {
            var _ = store.executeAll(new Command.Batch(
                    id,
                    KEYS.stream()
                            .map(key ->
                                    new Command.Write(id, key, Condition.ANY, new Mutation.Put(key, Expiry.ETERNAL)))
                            .toList()));
        }
    }

    private static void assertRestored(CacheStore store) {
        assertThat(store.cache("orders").definition().isPartitioned()).isTrue();
        for (String name : ALL.keySet()) {
            assertThat(store.getAll(store.cache(name).id(), KEYS, ReadLevel.LINEARIZABLE))
                    .map(entry -> entry == null ? null : entry.value())
                    .isEqualTo(KEYS);
        }
    }

    @Test
    void aBackupIsCompleteDuringMovesAndRestoresAroundALockedKey() throws IOException {
        try (ShardedCluster cluster = ShardedCluster.start()) {
            RoutingStore store = cluster.connect();
            fill(store);
            Path file = directory.resolve("backup");
            cluster.add("s2");
            await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(1))
                    .pollInSameThread()
                    .until(() -> {
                        Files.deleteIfExists(file);
                        assertThat(Backup.take(store, file, bytes -> {}).entries())
                                .isEqualTo(ALL);
                        return cluster.view().topology().isSettled();
                    });
            try (InputStream in = new GZIPInputStream(Files.newInputStream(file))) {
                assertThat(in.readAllBytes()[VERSION_OFFSET]).isEqualTo((byte) 1);
            }

            // Locks a key that is still to be restored, so that only one shard refuses its part of a batch.
            long id = store.cache("orders").id();
            AtomicBoolean locked = new AtomicBoolean();
            Backup.Restored restored = Backup.replace(store, file, entries -> {
                if (!locked.getAndSet(true)) {
                    KEYS.stream()
                            .filter(key -> store.get(id, key, ReadLevel.LINEARIZABLE) == null)
                            .limit(1)
                            .forEach(key -> assertThat(store.execute(new Command.LockKey(id, key, 700))
                                            .held())
                                    .isTrue());
                }
            });
            assertThat(restored.entries()).isEqualTo(6_000);
            assertThat(store.cache("orders").id()).isEqualTo(id);
            assertRestored(store);

            var _ = store.execute(new ControlCommand.DestroyCache(id));
            var ordinary = create(store, "orders", false);
            assertThat(Backup.replace(store, file, entries -> {}).entries()).isEqualTo(6_000);
            assertThat(store.cache("orders").id()).isNotEqualTo(ordinary);
            assertRestored(store);
        }
    }

    @Test
    void anEmbeddedNodeRestoresAPartitionedCacheAsAnOrdinaryOne() throws IOException {
        Path file = directory.resolve("backup");
        RoutingStore store = unchanged.connect();
        var _ = Backup.take(store, file, bytes -> {});

        assertThatThrownBy(() -> Backup.replace(unchanged.group("home").store("home1"), file, entries -> {}))
                .hasMessageContaining("the cache 'orders' is partitioned");
        assertThat(store.size(store.cache("orders").id())).isEqualTo(KEYS.size());
        assertThat(store.cache("orders").definition().isPartitioned()).isTrue();
        try (MemberStore embedded = MemberStore.start(MemberSettings.memory())) {
            assertThat(Backup.restore(embedded, file, entries -> {}).entries()).isEqualTo(6_000);
            CacheInfo orders = embedded.cache("orders");
            assertThat(orders.definition().isPartitioned()).isFalse();

            assertThat(Backup.replace(embedded, file, entries -> {}).entries()).isEqualTo(6_000);
            assertThat(embedded.cache("orders").id()).isEqualTo(orders.id());
            assertThat(embedded.cache("orders").definition().isPartitioned()).isFalse();
            assertThat(embedded.getAll(orders.id(), KEYS, ReadLevel.LINEARIZABLE))
                    .doesNotContainNull();
        }
    }

    @Test
    void aStoreWithoutRoutingRefusesToBackUpPartitionedCaches() throws IOException {
        RoutingStore store = unchanged.connect();
        for (CacheStore direct : List.of(store.home(), unchanged.group("home").store("home1"))) {
            assertThatThrownBy(() -> Backup.take(direct, directory.resolve("backup"), bytes -> {}))
                    .isInstanceOf(BackupException.class)
                    .hasMessageContaining("the cache 'orders' is partitioned");
            assertThat(directory).isEmptyDirectory();
        }
    }
}
