package io.concordcache.server.runbook;

import static io.concordcache.raft.settings.Durability.DISK;
import static io.concordcache.server.runbook.PartitionedOrders.ENTRIES;
import static io.concordcache.server.runbook.PartitionedOrders.entries;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Archives;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts servers on the directories that release 0.3.0 left in the middle of a move; {@code OlderShardsTest} describes them. */
@Tag("system")
@Tag("long")
class OlderShardMoveIT extends ClusterFixture {
    private ServerProcess server(String phase, String name, String address) throws IOException {
        ServerProcess server = define(name, DISK, "").get(name);
        server.moveTo(address);
        Files.createDirectories(server.directory().getParent());
        Files.move(temporary.resolve(phase).resolve(name), server.directory());
        return server;
    }

    @ParameterizedTest
    @ValueSource(strings = {"staged", "released"})
    void theMoveCompletesAndAllEntriesSurviveTheUpgrade(String phase) throws IOException {
        Archives.unpack(Archives.class, "/older/shard-move-e16e0ba6.zip", temporary);
        ServerProcess home = server(phase, "home1", "127.0.0.1:17811");
        ServerProcess b = server(phase, "b1", "127.0.0.1:17812");
        List<ServerProcess> servers = List.of(home, b);
        PartitionedOrders orders = new PartitionedOrders(home, temporary);

        ServerCluster.startAll(servers);
        int onB = orders.awaitBalancedWith(b);
        assertThat(onB).isBetween(1, ENTRIES - 1);
        assertThat(orders.read()).isEqualTo(entries("v"));

        servers.forEach(ServerProcess::stop);
        ServerCluster.startAll(servers);
        assertThat(orders.awaitBalancedWith(b)).isEqualTo(onB);
        assertThat(orders.read()).isEqualTo(entries("v"));
        orders.write("new");
        assertThat(orders.read()).isEqualTo(entries("new"));
    }
}
