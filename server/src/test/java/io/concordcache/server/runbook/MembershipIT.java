package io.concordcache.server.runbook;

import static io.concordcache.raft.settings.Durability.DISK;
import static io.concordcache.raft.settings.Durability.MEMORY;
import static io.concordcache.server.runbook.Runbook.quoted;
import static io.concordcache.server.runbook.ServerCluster.startAll;
import static io.concordcache.server.runbook.ServerProcess.await;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Sequences of ordinary operator actions that must not split a cluster, lose its data, or leave a member stuck. */
@Tag("system")
class MembershipIT extends ClusterFixture {
    private static final String SHORT_AWAY = THREE_VOTERS + " --members-away 2s";

    private static void awaitRoles(ServerProcess asked, String... roles) {
        await().untilAsserted(
                        () -> assertThat(asked.http().members("role").values()).containsExactlyInAnyOrder(roles));
    }

    @Test
    @Covers("full stop")
    void aFullStopOfVotersAndAReplicaKeepsOneCluster() {
        ServerCluster cluster = bootstrap("a b c", DISK, THREE_VOTERS);
        cluster.scaleUp("d");
        List<ServerProcess> all = cluster.running();

        all.forEach(ServerProcess::stop);
        startAll(all);

        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Tag("long")
    void afterAFullStopAnyQuorumOfDisksHasTheData() throws IOException {
        ServerCluster cluster = bootstrap("a b c", DISK, THREE_VOTERS);

        Stream.of("c", "b", "a").map(cluster::get).forEach(ServerProcess::stop);
        cluster.get("a").deleteDirectory();
        startAll(cluster.seeds());

        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Tag("long")
    void aReplicaThatWasRemovedWhilePausedRejoins() {
        ServerCluster cluster = bootstrap("a b c", DISK, SHORT_AWAY);
        ServerProcess a = cluster.get("a");
        ServerProcess d = cluster.scaleUp("d");
        d.assertReads("k", "old");

        d.pause();
        awaitRoles(a, "leader", "follower", "follower");
        a.write("k", "new");
        d.resume();

        d.awaitReady();
        assertThat(d.get("k").field("value"))
                .as("the read after it reported ready")
                .isEqualTo("new");
        cluster.assertOneCluster("k", "new");
    }

    @Test
    @Covers({"a learner is not ready", "a process is killed"})
    void aReplicaOfALostClusterServesNoStaleRead() {
        ServerCluster cluster = bootstrap("a b c", MEMORY, THREE_VOTERS + " --operation-timeout 2s");
        ServerProcess a = cluster.get("a");
        ServerProcess d = cluster.scaleUp("d");
        d.assertReads("k", "old");

        cluster.seeds().forEach(ServerProcess::kill);
        startAll(cluster.seeds());
        assertThat(a.get("k").code()).isEqualTo(404);
        a.createCache();
        a.write("k", "new");

        assertThat(d.get("k").code()).isEqualTo(503);
        d.awaitNotReady("(?i)restart");
        assertThat(d.http().status().field("clusterId"))
                .isNotEqualTo(a.http().status().field("clusterId"));
        d.stop();
        d.start();
        cluster.assertOneCluster("k", "new");
    }

    @Test
    @Covers("Starting empty instead")
    void aMemberThatWasPausedWhileTheOthersStartedEmptyServesNoStaleRead() {
        ServerCluster cluster = bootstrap("a b c", MEMORY, "--lost-majority start-empty --members-away 1s");
        List<ServerProcess> lost = cluster.seeds().subList(0, 2);
        ServerProcess c = cluster.get("c");
        for (int i = 0; i < 20; i++) { // its log stays longer than that of the new cluster
            c.write("k", "old");
        }

        c.pause();
        lost.forEach(ServerProcess::kill);
        startAll(lost);
        lost.get(0).createCache();
        lost.get(0).write("k", "new");
        c.resume();

        c.assertReads("k", "new");
        cluster.assertOneCluster("k", "new");
    }

    @Test
    @Tag("long")
    void recoverySentToAReplicaRestoresAllVoters() throws IOException {
        assertRecoveryRestoresAllVoters(1);
    }

    @Test
    @Tag("long")
    void recoverySentToOneOfTwoReplicasRestoresAllVoters() throws IOException {
        assertRecoveryRestoresAllVoters(2);
    }

    private void assertRecoveryRestoresAllVoters(int replicas) throws IOException {
        ServerCluster cluster = bootstrap("a b c", DISK, THREE_VOTERS);
        Stream.of("d", "e").limit(replicas).forEach(cluster::scaleUp);
        ServerProcess a = cluster.get("a");
        ServerProcess b = cluster.get("b");
        ServerProcess d = cluster.get("d");
        a.kill();
        b.kill();
        d.awaitNotReady("concord members recover");

        d.concord("members recover --yes").succeeded();

        d.write("k", "new");
        cluster.assertOneCluster("k", "new");
        a.deleteDirectory();
        startAll(List.of(a, b)); // b with its old disk
        cluster.assertOneCluster("k", "new");
        await().untilAsserted(() -> assertThat(d.http().members("role").values())
                .filteredOn("follower"::equals)
                .hasSize(2));
        cluster.get("c").kill(); // the new voters do vote
        d.write("k", "newer");
    }

    @Test
    @Tag("long")
    void aLostMemberOfAFixedListMustNotReturnWithItsDisk() throws IOException {
        ServerCluster cluster = bootstrap("a b c", DISK, "");
        ServerProcess a = cluster.get("a");
        ServerProcess c = cluster.get("c");
        a.kill();
        cluster.get("b").kill();
        c.awaitNotReady("concord members recover");

        assertThat(c.http().call("POST", "/v1/recover", "{}").field("leader")).isEqualTo("c");

        c.write("k", "new");
        assertThat(a.failToStart()).contains("move the directory away");
        a.deleteDirectory();
        a.start();
        cluster.assertOneCluster("k", "new");
    }

    @Test
    @Covers("a member with an empty directory does not join")
    @Tag("long")
    void aReplacementWaitsUntilTheOldInstanceIsGone() {
        ServerCluster cluster = bootstrap("a b c", DISK, "");
        ServerProcess c = cluster.get("c");
        ServerProcess twin = cluster.replacement(c).start();
        await().untilAsserted(() -> assertThat(twin.log()).contains(c.address(), "name"));
        assertThat(twin.http().ready().code()).isNotEqualTo(200);
        twin.kill();

        c.kill();
        cluster.get("b").kill();
        twin.start().awaitNotReady("concord members recover");

        cluster.get("b").start();
        cluster.assertOneCluster("k", "old");
        assertThat(c.failToStart()).contains(quoted("took the place of"));
    }

    @Test
    @Tag("long")
    void aRollingRestartWorksWithAStaleSeedList() {
        ServerCluster cluster = bootstrap("a b c", MEMORY, THREE_VOTERS);
        cluster.scaleUp("d");
        cluster.scaleUp("e");

        for (ServerProcess server : cluster.seeds()) {
            server.stop();
            server.start().awaitReady();
        }

        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Covers({"scale up", "scale down, with `memory`"})
    @Tag("long")
    void aMemoryClusterGrowsFromOneSeedAndShrinksToOneMember() {
        ServerCluster cluster = bootstrap("a", MEMORY, THREE_VOTERS);
        ServerProcess b = cluster.scaleUp("b");
        awaitRoles(b, "leader", "follower");
        ServerProcess c = cluster.scaleUp("c");
        awaitRoles(c, "leader", "follower", "follower");

        cluster.get("a").stop();
        b.stop();

        awaitRoles(c, "leader");
        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Covers("scale down, with `disk`")
    @Tag("long")
    void aClusterWithDisksShrinksToAQuorumByItselfAndBelowByCommand() {
        ServerCluster cluster = bootstrap("a b c", DISK, SHORT_AWAY);
        ServerProcess d = cluster.scaleUp("d");
        ServerProcess e = cluster.scaleUp("e");

        e.stop();
        awaitRoles(d, "leader", "follower", "follower", "replica");
        cluster.get("a").stop();
        awaitRoles(d, "leader", "follower", "follower");
        cluster.get("b").stop();
        cluster.get("c").stop();
        d.awaitNotReady("concord members recover");
        d.concord("members recover --yes").succeeded();

        awaitRoles(d, "leader");
        cluster.assertOneCluster("k", "old");
    }

    @Test
    @Covers("Moving a member to a new address")
    void aMemberMovesToANewAddressWithItsDisk() {
        ServerCluster cluster = bootstrap("a b c", DISK, THREE_VOTERS);
        ServerProcess c = cluster.get("c");

        c.stop();
        c.moveToNewAddress();
        c.start();

        cluster.assertOneCluster("k", "old");
        await().untilAsserted(() ->
                assertThat(cluster.get("a").http().members("address")).containsEntry("c", c.address()));
    }

    @ParameterizedTest(name = "an interrupted first start of [{0}]")
    @ValueSource(strings = {"a", "a b c"})
    @Tag("long")
    void aFirstStartThatWasKilledIsCompletedByTheNext(String names) {
        ServerCluster cluster = define(names, DISK, "");
        cluster.seeds().forEach(ServerProcess::start);
        await().pollInterval(Duration.ofMillis(1))
                .until(() -> cluster.seeds().stream().anyMatch(MembershipIT::hasRaftStorage));
        cluster.seeds().forEach(ServerProcess::kill);

        cluster.bootstrap();

        cluster.assertOneCluster("k", "old");
    }

    /** Ratis writes this file shortly before the first log entry. */
    private static boolean hasRaftStorage(ServerProcess server) {
        try {
            return !server.files("raft-meta").isEmpty();
        } catch (NoSuchFileException | UncheckedIOException e) {
            return false; // the directory does not exist yet, or a file was renamed during the walk
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
