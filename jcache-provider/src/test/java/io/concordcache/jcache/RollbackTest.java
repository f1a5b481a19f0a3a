package io.concordcache.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.StoreHolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client whose server restarts on the same directory, an older one or an empty one. */
@Tag("slow")
class RollbackTest {
    private final ConcordCachingProvider provider = new ConcordCachingProvider();

    @TempDir
    private Path root;

    private String address;
    private CacheManager server;
    private CacheManager client;

    @BeforeEach
    void connect() throws IOException {
        address = FreePorts.address();
        server = start(address, "data");
        connectClient();
    }

    private void connectClient() {
        client = provider.getCacheManager(
                URI.create("concord://" + address + "?operation-timeout=20s"),
                getClass().getClassLoader());
    }

    @AfterEach
    void close() {
        client.close();
        provider.close();
    }

    private CacheManager start(String listenAt, String directory) {
        return provider.getCacheManager(
                URI.create("concord:local?member=one&members=one=" + address + "&listen=" + listenAt
                        + "&durability=fsync&directory=" + root.resolve(directory)),
                getClass().getClassLoader());
    }

    /** Changes the directory where the client cannot see it, as if the client were paused. */
    private void restartAfter(String directory, Consumer<CacheManager> unseen) throws IOException {
        server.close();
        try (CacheManager hidden = start(FreePorts.address(), directory)) {
            unseen.accept(hidden);
        }
        server = start(address, directory);
    }

    private void copyDirectory() throws IOException {
        server.close();
        Path data = root.resolve("data");
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.toList()) {
                Files.copy(file, root.resolve("older").resolve(data.relativize(file)));
            }
        }
        server = start(address, "data");
    }

    @SuppressWarnings("unchecked") // a class literal has no type arguments
    private static <V> ConcordCache<String, V> create(CacheManager manager, String name, Class<V> type) {
        return manager.createCache(
                        name, ConcordConfiguration.builder(String.class, type).build())
                .unwrap(ConcordCache.class);
    }

    private static CacheStore storeOf(CacheManager manager) {
        return manager.unwrap(StoreHolder.class).store();
    }

    private static void assertClosesBecause(Cache<String, ?> cache, String reason) {
        await().until(cache::isClosed);
        assertThatThrownBy(() -> cache.get("a")).hasMessageEndingWith(reason);
    }

    private static void countTo(int last, Cache<String, Integer> cache, String key) {
        for (int i = 1; i <= last; i++) {
            cache.put(key, i);
        }
    }

    @Test
    void anOrdinaryRestartResetsAndRecreatesNothing() throws IOException {
        Cache<String, Integer> destroyed = create(client, "destroyed", Integer.class);
        Cache<String, Integer> replaced = create(client, "replaced", Integer.class);
        restartAfter("data", hidden -> {
            hidden.destroyCache("destroyed");
            hidden.destroyCache("replaced");
            create(hidden, "replaced", String.class).put("a", "text");
            storeOf(hidden).admin().snapshot("one");
        });
        assertThatThrownBy(() -> destroyed.put("a", 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> replaced.put("a", 1)).isInstanceOf(IllegalStateException.class);
        assertClosesBecause(destroyed, "has been destroyed");
        assertThat((Object) server.getCache("destroyed")).isNull();
        assertThat(server.getCache("replaced").get("a")).isEqualTo("text");
        assertThat(storeOf(client).rollbacks()).isZero();
    }

    @Test
    void keptAndLostCachesReportOneGapEachAlthoughTimestampsRepeat() throws IOException {
        long anHourAhead = Stamp.next(Stamp.ZERO, System.currentTimeMillis() + 3_600_000);
        storeOf(server).execute(new Command.Sharding(new ShardCommand.Activate(1, Partition.idOf(1), 1, anHourAhead)));
        ConcordCache<String, Integer> kept = create(client, "kept", Integer.class);
        List<Object> ofKept = EventGapTest.listen(client.getCache("kept"), true, () -> {});
        copyDirectory();
        ConcordCache<String, Integer> lost = create(client, "lost", Integer.class);
        List<Object> ofLost = EventGapTest.listen(client.getCache("lost"), true, () -> {});
        countTo(10, kept, "undone");

        restartAfter("older", hidden -> countTo(50, hidden.getCache("kept"), "undone"));
        kept.put("undone", 0);
        await().until(() -> ofKept.contains("gap") && ofLost.contains("gap"));
        kept.put("after", 1);
        lost.put("after", 1);

        assertThat(ofKept).containsExactly("undone", "gap", "after");
        assertThat(ofLost).containsExactly("gap", "after");
        assertThat(lost.eventGaps()).isOne();
    }

    @Test
    void sessionReadsContinueOnAShorterLog() throws IOException {
        ConcordCache<String, Integer> kept = create(client, "kept", Integer.class);
        kept.put("a", 0);
        copyDirectory();
        countTo(50, kept, "a");
        server.close();
        server = start(address, "older");
        assertThat(kept.get("a", ReadLevel.SESSION)).isZero();
        kept.put("a", 7);
        assertThat(kept.get("a", ReadLevel.SESSION)).isEqualTo(7);
        assertThat(storeOf(client).rollbacks()).isOne();
    }

    @Test
    void theClientFollowsAnEmptyServerWhoseClockWasCorrected() {
        long anHourAhead = Stamp.next(Stamp.ZERO, System.currentTimeMillis() + 3_600_000);
        // The leader advances its clock for this step, although the step itself is refused.
        storeOf(server).execute(new Command.Sharding(new ShardCommand.Activate(1, Partition.idOf(1), 1, anHourAhead)));
        Cache<String, Integer> first = create(client, "first", Integer.class);
        Cache<String, Integer> second = create(client, "second", Integer.class);
        assertThat(first.get("a")).isNull();
        assertThat(storeOf(client).nowMillis()).isGreaterThan(System.currentTimeMillis() + 3_000_000);
        server.close();
        server = start(address, "empty");
        first.put("a", 1);
        second.put("a", 2);
        assertThat(second).hasSize(1);
        assertThat(storeOf(client).nowMillis()).isLessThan(System.currentTimeMillis() + 60_000);
    }

    @Test
    void onlyLostCachesAreRecreatedOnALogThatHasGrownPastTheOldOne() throws IOException {
        Cache<String, Integer> destroyed = create(client, "destroyed", Integer.class);
        Cache<String, Integer> kept = create(client, "kept", Integer.class);
        copyDirectory();
        Cache<String, Integer> lost = create(client, "lost", Integer.class);
        Cache<String, Integer> replaced = create(client, "replaced", Integer.class);
        kept.put("a", 1);
        assertThat(kept.get("a")).isOne();
        restartAfter("older", hidden -> {
            hidden.destroyCache("destroyed");
            create(hidden, "replaced", String.class).put("a", "text");
            countTo(50, hidden.getCache("kept"), "a");
            storeOf(hidden).admin().snapshot("one");
        });
        lost.put("a", 2);
        assertThat(server.getCache("lost").get("a")).isEqualTo(2);
        assertThat(kept.get("a")).isEqualTo(50);
        assertThatThrownBy(() -> destroyed.put("a", 1)).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> replaced.put("a", 1)).isInstanceOf(IllegalStateException.class);
        assertClosesBecause(replaced, "replaced by a cache with other types, or of another application");
        assertThat(storeOf(client).rollbacks()).isOne();
    }

    /** Lets the previous release write a directory at feature level 3, with one empty cache. */
    private void createWithoutEpochs(String directory, String cache) {
        List<String> built = Commands.run("../faults/previous").lines().toList();
        List<String> command = Jvm.command(
                "-cp",
                built.get(built.size() - 1) + "/lib/*",
                "io.concordcache.server.Main",
                "server",
                "--member=one",
                "--members=one=" + address,
                "--durability=fsync",
                "--directory=" + root.resolve(directory),
                "--feature-level=3");
        client.close();
        Child previous = Child.start(command, root.resolve("previous.log"), Map.of());
        try {
            await().atMost(Duration.ofMinutes(1)).ignoreExceptions().untilAsserted(() -> {
                try (CacheStore store =
                        ShardClients.connect(ClientSettings.of("concord", List.of(Member.parse(address))))) {
                    assertThat(store.admin().status().featureLevel()).isEqualTo(3);
                    store.execute(new ControlCommand.CreateCache(CacheDefinition.named(cache)));
                }
            });
        } finally {
            previous.kill();
        }
    }

    @Test
    @Tag("system")
    void aCacheThatSurvivedARollbackToBeforeTheEpochsStaysDestroyed() throws IOException {
        server.close();
        createWithoutEpochs("upgraded", "kept");
        Disks.copy(root.resolve("upgraded"), root.resolve("older"));

        restartAfter("upgraded", RollbackTest::beginEpoch);
        connectClient();
        Cache<String, Integer> kept = client.getCache("kept");
        kept.put("a", 1);
        long rollbacks = storeOf(client).rollbacks();

        restartAfter("older", RollbackTest::beginEpoch);
        assertThat(kept.get("a")).isNull();
        assertThat(storeOf(client).rollbacks()).isGreaterThan(rollbacks);
        pollDefinitions(client.unwrap(ConcordCacheManager.class));

        restartAfter("older", hidden -> {
            hidden.destroyCache("kept");
            storeOf(hidden).admin().snapshot("one");
        });
        assertThatThrownBy(() -> kept.put("a", 2)).isInstanceOf(IllegalStateException.class);
        assertThat((Object) server.getCache("kept")).isNull();
    }

    private static void pollDefinitions(ConcordCacheManager manager) {
        DefinitionPoller poller = new DefinitionPoller(manager.store());
        poller.add(manager);
        poller.poll();
        poller.remove(manager);
    }

    private static void beginEpoch(CacheManager member) {

        storeOf(member).execute(new ControlCommand.Tick()); // begins an epoch that no other log has
    }
}
