package io.concordcache.server.runbook;

import static io.concordcache.server.runbook.Runbook.quoted;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.Durability;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The life of one cluster with disks and a fixed list, from its first start to a recovery. The steps build on each other. */
@Tag("system")
@Timeout(180)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "sends signals")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("long")
class RoutineOperationsIT {
    @TempDir
    static Path temporary;

    private static ServerCluster cluster;
    private static ServerProcess a;
    private static ServerProcess b;
    private static ServerProcess c;

    @BeforeAll
    static void defineCluster() {
        cluster = new ServerCluster(temporary, "a b c", Durability.DISK, "--operation-timeout 2s");
        a = cluster.get("a");
        b = cluster.get("b");
        c = cluster.get("c");
    }

    @AfterAll
    static void killServers() {
        cluster.close();
    }

    @Test
    @Order(1)
    @Covers("Starting the first time")
    void theFirstStartWaitsForAllMembers() {
        a.start();
        b.start();
        a.awaitLive();
        b.awaitLive();
        a.awaitNotReady(c.address());
        assertThat(a.concord("status").failed()).containsPattern("c +" + c.address() + " +unreachable");

        c.start();

        cluster.seeds().forEach(ServerProcess::awaitReady);
        a.createCache();
        a.write("k", "old");
        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Order(2)
    @Covers({"Checking status", "Transferring leadership"})
    void leadershipMovesAndTheStatusShowsIt() {
        ServerProcess next = cluster.followers().get(0);

        a.concord("leader transfer " + next.name()).succeeded();

        await().until(() -> cluster.leader() == next);
        assertThat(b.concord("status").succeeded())
                .containsPattern(next.address() + " +leader")
                .containsPattern("cluster-id +" + b.http().status().field("clusterId"))
                .containsPattern("reported-by +b");
    }

    @Test
    @Order(3)
    @Covers({"Changing a cache", "the hit ratio has dropped"})
    void raisingTheBoundEndsEvictions() {
        assertThat(a.http()
                        .call("POST", "/v1/caches", "{\"name\":\"small\",\"maxEntries\":5}")
                        .code())
                .isEqualTo(201);
        fillSmallCache();
        await().until(() -> a.http().metric("concord_cache_evictions_total", "small") >= 15);
        assertThat(a.concord("cache stats small").succeeded()).containsPattern("entries +5\\b");

        a.concord("cache alter small --max-entries 500000 --ttl 20m").succeeded();

        fillSmallCache();
        assertThat(a.http().get("/v1/caches/small").field("entries")).isEqualTo("20");
        assertThat(b.concord("cache describe small").succeeded()).contains("500000", "PT20M", "changed-by");
        assertThat(a.http().call("DELETE", "/v1/caches/small", null).code()).isEqualTo(204);
    }

    private static void fillSmallCache() {
        for (int key = 0; key < 20; key++) {
            assertThat(a.http()
                            .call("PUT", "/v1/caches/small/entries/" + key, "1")
                            .code())
                    .isBetween(200, 204);
        }
    }

    @Test
    @Order(4)
    @Covers({"Backup and restore", "Export and import"})
    void aBackupAndAnExportBringEntriesBack() throws IOException {
        Path backup = temporary.resolve("monday.concord.gz");
        Path export = temporary.resolve("orders.jsonl");
        a.concord("backup", backup).succeeded();
        a.concord("export orders", export).succeeded();
        assertThat(a.concord("restore --check", backup).succeeded()).contains("orders");
        assertThat(a.http().call("DELETE", "/v1/caches/orders", null).code()).isEqualTo(204);

        byte[] bytes = Files.readAllBytes(backup);
        a.concord("restore", Files.write(temporary.resolve("cut.gz"), Arrays.copyOf(bytes, bytes.length - 10)))
                .failed();
        b.concord("restore", backup).succeeded();
        c.assertReads("k", "old");

        a.write("k", "changed");
        b.concord("restore --replace", backup).succeeded();
        c.assertReads("k", "old");

        a.write("k", "changed");
        b.concord("import orders", export).succeeded();
        c.assertReads("k", "old");
    }

    @Test
    @Order(5)
    @Covers({"Adding a member", "Removing a member", "a member does not start: \"took the place of\""})
    void aMemberIsAddedAndRemoved() {
        ServerProcess d = cluster.joiner("d").start();
        await().until(() -> d.log().contains("concord members add " + d.member()));
        d.awaitNotReady(".");

        a.concord("members add " + d.member()).succeeded();
        d.awaitReady();
        d.assertReads("k", "old");

        d.kill();
        a.concord("members remove d --yes").succeeded();
        await().untilAsserted(() -> assertThat(a.http().members("role")).containsOnlyKeys("a", "b", "c"));
        d.start();
        await().untilAsserted(() -> assertThat(d.log()).contains(quoted("was removed from the cluster")));
        assertThat(d.http().ready().code()).isNotEqualTo(200);
        d.kill();
    }

    @Test
    @Order(6)
    @Covers({"rolling restart", "a member shuts down gracefully"})
    void aRollingRestartFailsNoWrite() {
        List<ServerProcess> followers = cluster.followers();
        for (ServerProcess server : List.of(followers.get(0), followers.get(1), cluster.leader())) {
            ServerProcess other = server == a ? b : a;
            server.stop();
            assertThat(other.put("during", server.name()).code()).isBetween(200, 204);
            server.start().awaitReady();
            assertThat(server.get("during").field("value")).isEqualTo(server.name());
        }
    }

    @Test
    @Order(7)
    @Covers({"Replacing a machine or a disk", "a member lost its directory", "all calls pause for about a second"})
    void aKilledLeaderReturnsWithAnEmptyDisk() throws IOException {
        ServerProcess survivor = cluster.followers().get(0);
        ServerProcess leader = cluster.leader();

        leader.kill();
        survivor.write("during", "failover");
        leader.deleteDirectory();
        leader.start();

        cluster.assertOneCluster("during", "failover");
    }

    @Test
    @Order(8)
    @Covers({"Recovering from quorum loss", "writes and linearizable reads fail", "a member is live but not ready"})
    void statusAndRecoverWorkWithoutAQuorum() throws IOException {
        assertThat(c.http().call("POST", "/v1/recover", "{}").code()).isEqualTo(409);
        a.kill();
        b.kill();

        c.awaitNotReady("concord members recover");
        assertThat(c.get("k").code()).isEqualTo(503);
        assertThat(c.concord("status").failed())
                .contains(quoted("no leader is known"), "concord members recover")
                .containsPattern(a.address() + " +unreachable");
        await().untilAsserted(() -> assertThat(c.log()).contains("concord members recover"));

        // A server that is still waiting for a quorum ends promptly, and answers like one that had a quorum before.
        c.kill();
        c.start().awaitLive();
        long began = System.nanoTime();
        c.stop();
        assertThat(Duration.ofNanos(System.nanoTime() - began)).isLessThan(Duration.ofSeconds(5));
        assertThat(c.log()).doesNotContain("\tat ", "concord: ");
        c.start().awaitNotReady("concord members recover");
        assertThat(c.http().members("role")).containsEntry("b", "unreachable");

        assertThat(c.concord("members recover --yes").succeeded()).containsPattern("leader +c");

        c.awaitReady();
        c.write("during", "recovery");
        for (ServerProcess lost : List.of(a, b)) {
            lost.deleteDirectory();
            lost.start();
        }
        cluster.assertOneCluster("k", "old");
        await().untilAsserted(() -> assertThat(c.http().members("role").values())
                .containsExactlyInAnyOrder("leader", "follower", "follower"));
    }
}
