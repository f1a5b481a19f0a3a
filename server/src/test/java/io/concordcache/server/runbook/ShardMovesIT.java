package io.concordcache.server.runbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.shard.MoveHitRatio;
import io.concordcache.raft.shard.ShardClients;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.Member;
import io.concordcache.server.InProcessCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves between server processes keep the entries of caches and near caches. */
@Tag("system")
@Tag("long")
class ShardMovesIT extends ClusterFixture {
    private List<ServerProcess> start(String options, String... names) {
        List<ServerProcess> servers = Stream.of(names)
                .map(name -> define(name, Durability.DISK, options).get(name).start())
                .toList();
        servers.forEach(ServerProcess::awaitReady);
        return servers;
    }

    private static InProcessCommand concord(ServerProcess server, String line) {
        return InProcessCommand.run(line + " --servers " + server.address());
    }

    private void fill(ServerProcess home, String cache, int entries) throws IOException {
        List<String> lines = IntStream.range(0, entries)
                .mapToObj(i -> "{\"key\":\"k" + i + "\",\"value\":\"" + "v".repeat(1_000) + "\"}")
                .toList();
        concord(home, "import " + cache + " " + Files.write(temporary.resolve(cache + ".jsonl"), lines))
                .exitedWith(0);
    }

    @Test
    void aRemovalThatDoesNotFitNeedsConsent() throws IOException {
        List<ServerProcess> servers = start("--memory-max 16MB", "a", "b");
        ServerProcess home = servers.get(0);
        concord(home, "shards add b " + servers.get(1).address()).exitedWith(0);
        concord(home, "cache create other --max-entries 100000").exitedWith(0);
        concord(home, "cache create orders --partitioned --max-entries 100000").exitedWith(0);
        concord(home, "shards rebalance").exitedWith(0);
        fill(home, "other", 500);
        fill(home, "orders", 11_000);

        assertThat(concord(home, "shards remove b").exitedWith(1))
                .contains("the shard 'home' needs about", "memory.max", "--evict");
        assertThat(concord(home, "cache list").exitedWith(0)).contains("orders 11000 ", "other 500 ");

        assertThat(concord(home, "shards remove b --evict --yes").exitedWith(0)).contains(" 16384 ");
        assertThat(concord(home, "cache list").exitedWith(0)).doesNotContain("orders 11000 ");
    }

    @Test
    void nearCachesAndAFullCacheKeepTheirEntriesWhileShardsAreAdded() throws IOException {
        List<ServerProcess> servers = start("", "a", "b", "c", "d", "e");
        ServerProcess home = servers.get(0);
        concord(home, "cache create full --partitioned --max-entries 500").exitedWith(0);
        fill(home, "full", 500);
        for (ServerProcess server : servers.subList(1, 4)) {
            concord(home, "shards add " + server.name() + " " + server.address())
                    .exitedWith(0);
        }
        assertThat(concord(home, "cache list").exitedWith(0)).contains("full 500 500 ");

        ClientSettings settings =
                ClientSettings.of(MemberSettings.DEFAULT_CLUSTER_NAME, List.of(Member.parse(home.address())));
        try (RoutingStore client = ShardClients.connect(settings);
                RoutingStore other = ShardClients.connect(settings)) {
            client.execute(new ControlCommand.DestroyCache(client.cache("full").id())); // its moves would add hits
            MoveHitRatio ratio = new MoveHitRatio(client);
            concord(home, "shards add e " + servers.get(4).address() + " --no-wait")
                    .exitedWith(0);
            assertThat(ratio.untilBalanced()).isGreaterThan(0.75);
            ratio.assertSeesWritesOf(other);
        }
    }
}
