package io.concordcache.server.runbook;

import static io.concordcache.raft.settings.Durability.DISK;
import static io.concordcache.server.runbook.PartitionedOrders.ENTRIES;
import static io.concordcache.server.runbook.PartitionedOrders.entries;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Skew;
import io.concordcache.raft.settings.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Shards that go back in time, move or lose their data. The added shard b is one server. */
@Tag("system")
@Tag("long")
class ShardRecoveryIT extends ClusterFixture {
    private ServerProcess server(String name, String options) {
        return define(name, DISK, options).get(name);
    }

    /** Starts both servers, and fills the cache on the home shard. */
    private PartitionedOrders start(ServerProcess home, ServerProcess b) throws IOException {
        ServerCluster.startAll(List.of(home, b));
        PartitionedOrders orders = new PartitionedOrders(home, temporary);
        orders.create("old");
        return orders;
    }

    /** Returns the number of entries that b gets. */
    private static int add(PartitionedOrders orders, ServerProcess b) {
        orders.home().concord("shards add b " + b.address()).succeeded();
        return orders.awaitBalancedWith(b);
    }

    private Path copyDirectory(ServerProcess server) {
        Path copy = temporary.resolve("copy");
        server.pause();
        Commands.run("cp", "-Rp", server.directory().toString(), copy.toString());
        server.resume();
        return copy;
    }

    private static void restartWith(ServerProcess server, Path directory) throws IOException {
        server.kill();
        server.deleteDirectory();
        Files.move(directory, server.directory());
        server.start();
    }

    private static void assertServesNoSlot(PartitionedOrders orders) {
        orders.awaitListed("home unconfirmed");
        orders.home().concord("get orders k0 --timeout 1s").failed();
        orders.home().concord("put orders k1 lost --timeout 1s").failed();
    }

    /** Only the home shard's own share has gone back, and a repair deletes nothing. */
    private static void assertKeepsTheNewerCopy(PartitionedOrders orders, ServerProcess b, int onB) throws IOException {
        assertThat(orders.awaitBalancedWith(b)).isPositive().isEqualTo(onB);
        assertThat(orders.home().concord("shards repair --yes").succeeded()).contains("lose nothing");
        assertThat(orders.read().values())
                .hasSize(ENTRIES)
                .doesNotContain("lost")
                .filteredOn(value -> value.startsWith("new"))
                .hasSize(onB);
        orders.write("newest");
        assertThat(orders.read()).isEqualTo(entries("newest"));
    }

    @ParameterizedTest(name = "the survivor knows of the shard: {0}")
    @ValueSource(booleans = {true, false})
    void aRecoveredHomeShardDoesNotServeSlotsThatItGaveAway(boolean knowsShard) throws IOException {
        ServerCluster home = define("h1 h2 h3", DISK, "");
        ServerProcess b = server("b1", "").start();
        ServerCluster.startAll(home.seeds());
        b.awaitReady();
        ServerProcess survivor = home.followers().get(0);
        PartitionedOrders orders = new PartitionedOrders(home.leader(), temporary);
        orders.create("old");
        if (knowsShard) {
            orders.home().concord("shards add b " + b.address() + " --no-wait").succeeded();
            b.pause(); // so that no slot moves yet
        }
        long index = appliedIndex(orders.home());
        await().until(() -> appliedIndex(survivor) >= index);
        survivor.kill();
        b.resume();
        int onB = add(orders, b);
        orders.write("new");

        home.seeds().forEach(ServerProcess::kill);
        b.kill();
        survivor.start();
        await().until(() -> survivor.http().status().code() == 200);
        survivor.concord("members recover --yes").succeeded();

        PartitionedOrders recovered = new PartitionedOrders(survivor, temporary);
        assertServesNoSlot(recovered);
        b.start();
        assertKeepsTheNewerCopy(recovered, b, onB);
    }

    private static long appliedIndex(ServerProcess server) {
        return Long.parseLong(server.http().members("appliedIndex").get(server.name()));
    }

    @Test
    void aHomeShardWithAnOldDirectoryLearnsOfTheShardThatWasAddedSince() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", "");
        PartitionedOrders orders = start(home, b);
        Path old = copyDirectory(home);
        int onB = add(orders, b);
        orders.write("new");

        restartWith(home, old);

        assertKeepsTheNewerCopy(orders, b, onB);
    }

    @Test
    void aRemovedShardWithAnOldDirectoryTakesNothingBack() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", "");
        PartitionedOrders orders = start(home, b);
        add(orders, b);
        Path old = copyDirectory(b);
        home.concord("shards remove b").succeeded();
        orders.write("new");

        restartWith(b, old);

        await().until(() -> b.log().contains("was removed from its cluster"));
        assertThat(orders.read()).isEqualTo(entries("new"));
    }

    @Test
    void aShardAnnouncesItsNewAddress() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", THREE_VOTERS);
        PartitionedOrders orders = start(home, b);
        add(orders, b);

        b.stop();
        assertThat(home.concord("shards repair --yes").failed())
                .contains("new addresses")
                .doesNotContain("--lost");
        b.moveToNewAddress();
        b.start();

        orders.awaitBalancedWith(b);
        assertThat(orders.read()).isEqualTo(entries("old"));
        home.concord("shards add b " + b.address()).succeeded();
    }

    @Test
    void aMemoryShardCausesAWarningAndHealsAfterARestart() throws IOException {
        ServerProcess home = define("h1", Durability.FSYNC, "").get("h1");
        ServerProcess b =
                define("b1", Durability.MEMORY, "--lost-majority start-empty").get("b1");
        PartitionedOrders orders = start(home, b);
        assertThat(home.concord("shards add b " + b.address()).succeeded())
                .contains("warning", "durability memory", "fsync");
        int onB = orders.awaitBalancedWith(b);

        b.kill();
        b.start();

        assertThat(orders.awaitBalancedWith(b)).isZero();
        assertThat(orders.read()).hasSize(ENTRIES - onB);
        orders.write("new");
        assertThat(orders.read()).isEqualTo(entries("new"));
    }

    @Test
    void aRefusedMoveNamesAClockThatWasAheadEarlier() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", "");
        home.setJvmOptions("-javaagent:" + Skew.standaloneAgent(Skew.class, temporary) + "="
                + Duration.ofHours(1).toMillis());
        PartitionedOrders orders = start(home, b);
        home.stop();
        home.setJvmOptions("");
        home.start().awaitReady();

        home.concord("shards add b " + b.address() + " --no-wait").succeeded();

        assertThat(orders.awaitListed("--allow-clock-skew"))
                .contains("ahead of its system clock")
                .doesNotContain("synchronize");
        home.concord("shards rebalance --allow-clock-skew").succeeded();
        assertThat(orders.awaitBalancedWith(b)).isPositive();
        assertThat(orders.read()).isEqualTo(entries("old"));
    }

    @Test
    void aShardRegistersItselfAndRejoinsAHomeShardThatLostItsData() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", "--shard b --home " + home.address());
        PartitionedOrders orders = start(home, b);
        int onB = orders.awaitBalancedWith(b);

        home.kill();
        home.deleteDirectory();
        home.start();

        orders.awaitListed("concord shards repair");
        assertThat(home.concord("shards repair --dry-run").succeeded()).contains("lose the entries of", "'orders'");
        orders.awaitListed("balanced false");
        home.concord("shards repair --yes").succeeded();
        assertThat(orders.awaitBalancedWith(b)).isPositive().isEqualTo(onB);
        assertThat(orders.read().entrySet())
                .hasSize(onB)
                .isSubsetOf(entries("old").entrySet());
    }

    @Test
    void dryRunsSayWhatWouldBeLostAndChangeNothing() throws IOException {
        ServerProcess home = server("h1", "");
        ServerProcess b = server("b1", "");
        PartitionedOrders orders = start(home, b);
        int onB = add(orders, b);

        assertThat(home.concord("shards remove b --dry-run").succeeded()).contains("move " + onB + " entries");
        assertThat(home.concord("shards repair --dry-run").succeeded()).contains("lose nothing");
        assertThat(home.concord("shards remove b --lost --dry-run").failed()).contains("it is not lost");

        b.kill();
        assertThat(home.concord("shards remove b --lost --dry-run").succeeded()).contains("lose the entries of");
        Path unmounted = Files.move(b.directory(), temporary.resolve("unmounted"));
        b.start();
        orders.awaitListed("empty data directories");
        assertThat(home.concord("shards repair --dry-run").succeeded()).contains("lose the entries of");

        restartWith(b, unmounted);
        orders.awaitBalancedWith(b);
        assertThat(orders.read()).isEqualTo(entries("old"));
    }
}
