package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Health;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StreamRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("slow")
class ClusterIdIT {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private static void stopAll(LocalCluster cluster) {
        cluster.members().forEach(member -> cluster.stop(member.id()));
    }

    private static void start(LocalCluster cluster, List<Member> members) {
        members.stream()
                .map(member ->
                        CompletableFuture.runAsync(() -> cluster.startMember(member), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static List<String> ids(LocalCluster cluster) {
        return cluster.stores().stream()
                .map(store -> store.admin().status().id())
                .toList();
    }

    /** Both clusters have the same name, member ids and addresses, and the old directory has the longer log. */
    @Test
    void aDirectoryOfAnEarlierBootstrapNeitherCountsNorIsOverwritten(@TempDir Path aside) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 50);
            assertFilled(cluster.store("m3"), 50);
            String oldId = cluster.store("m3").admin().status().id();
            stopAll(cluster);
            Path old = Files.move(cluster.directory("m3"), aside.resolve("m3"));
            Disks.delete(cluster.directory("m1"));
            Disks.delete(cluster.directory("m2"));
            start(cluster, cluster.members());
            fill(cluster.follower(), 5);
            assertThat(ids(cluster))
                    .doesNotContainNull()
                    .doesNotContain(oldId)
                    .containsOnly(ids(cluster).get(0));
            cluster.stop("m3");
            Disks.delete(cluster.directory("m3"));
            Files.move(old, cluster.directory("m3"));

            try (MemberStore stale =
                    MemberStore.open(cluster.settings(cluster.members().get(2), false))) {
                long lastIndex = stale.current().position().lastIndex();
                await().atMost(PATIENCE)
                        .untilAsserted(() -> assertThat(Health.of(stale).lastError())
                                .contains("another cluster", "move the directory away"));

                assertThat(stale.current().position().lastIndex()).isEqualTo(lastIndex);
                assertFilled(cluster.store("m1"), 5);
                assertThat(cluster.store("m1").admin().status().members().get(2).problem())
                        .contains(oldId);

                cluster.stop("m2");
                await().atMost(PATIENCE)
                        .untilAsserted(
                                () -> assertThat(Health.of(cluster.store("m1")).lastError())
                                        .contains("no quorum"));
            }
        }
    }

    /** The directories are as release 0.2.0 leaves them. */
    @Test
    void aClusterWithoutAnIdGetsOneWhenAllMembersRun() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            fill(cluster.follower(), 5);
            stopAll(cluster);
            for (Member member : cluster.members()) {
                Path file = cluster.directory(member.id()).resolve(ClusterSettings.MEMBER_FILE);
                Files.write(
                        file,
                        Files.readAllLines(file).stream()
                                .filter(line -> !line.matches("(cluster|initial).*"))
                                .toList());
            }
            start(cluster, cluster.members().subList(0, 2));
            assertFilled(cluster.store("m1"), 5);
            assertThat(ids(cluster)).containsOnlyNulls();

            start(cluster, cluster.members().subList(2, 3));
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(ids(cluster)).doesNotContainNull());
            String id = ids(cluster).get(0);
            assertThat(ids(cluster)).containsOnly(id);

            Member m1 = cluster.members().get(0);
            try (MemberChannels other = new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
                other.setClusterId(() -> new ClusterId(2, 0));
                assertThat(other.call(m1, new Request.Fence(), PATIENCE).join())
                        .isInstanceOfSatisfying(
                                Response.Failed.class,
                                failed -> assertThat(failed.message()).contains(id));
                CompletableFuture<Response> streamed = new CompletableFuture<>();
                other.stream(m1, new StreamRequest.Backup(), streamed::complete, failure -> {})
                        .request(1);
                assertThat(streamed).succeedsWithin(PATIENCE).isInstanceOf(Response.Failed.class);
            }
        }
    }
}
