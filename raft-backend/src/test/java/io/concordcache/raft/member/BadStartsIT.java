package io.concordcache.raft.member;

import static io.concordcache.raft.member.TextCache.assertFilled;
import static io.concordcache.raft.member.TextCache.fill;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.RecordCopier;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Starts members where they cannot run: on a full disk, on a port in use, in the wrong cluster, or with another
 * member's files.
 */
@Timeout(180)
@Tag("slow")
class BadStartsIT extends FilesFixture {
    @Test
    @DisplayName("a directory on a file system that is full or read-only")
    @Tag("system")
    void aFullOrReadOnlyDirectoryIsRefused() throws Exception {
        Path disk = Files.createDirectories(temporary.resolve("disk"));
        Disks.mount(disk, "16m");
        try {
            MemberSettings settings = DurableSettings.of(Durability.DISK, disk.resolve("data"));
            assertThatThrownBy(() -> MemberStore.start(settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(disk.toString())
                    .hasMessageContaining("bytes of free space");
            Commands.run("mount", "-o", "remount,ro", disk.toString());
            assertThatThrownBy(() -> MemberStore.start(settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(disk.toString())
                    .hasMessageContaining("cannot be written");
            MemberSettings fresh = DurableSettings.of(Durability.DISK, disk.resolve("new"));
            assertThatThrownBy(() -> MemberStore.start(fresh))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining(disk.toString())
                    .hasMessageContaining("cannot be created");
        } finally {
            Disks.unmount(disk);
        }
    }

    @Test
    @DisplayName("a member whose port is in use fails without exiting the JVM")
    void aTakenPortIsRefused() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Member member = new Member("m1", "127.0.0.1", taken.getLocalPort());
            MemberSettings settings = MemberSettings.member(
                    Durability.DISK, directory(), new ClusterSettings(member, List.of(member), false));
            assertThatThrownBy(() -> MemberStore.start(settings))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("cannot listen on 127.0.0.1:" + taken.getLocalPort())
                    .hasMessageContaining("listen");
            taken.close();
            try (MemberStore store = MemberStore.start(settings)) {
                fill(store, 3);
            }
        }
    }

    @Test
    @DisplayName("members that were started with different lists")
    void differentListsAreRefused() throws Exception {
        List<Member> members = LocalCluster.freeMembers("m1", "m2", "m3", "m4");
        List<MemberSettings> starts = Stream.of(1, 2, 3)
                .map(i -> MemberSettings.member(
                        Durability.DISK,
                        temporary.resolve("m" + i),
                        new ClusterSettings(
                                members.get(i - 1),
                                i == 3
                                        ? List.of(members.get(0), members.get(2), members.get(3))
                                        : members.subList(0, 3),
                                false)))
                .toList();
        List<Thread> waiting = starts.subList(0, 2).stream()
                .map(settings -> new Thread(() -> {
                    try (MemberStore store = MemberStore.start(settings)) {
                        assertThat(store).isNull();
                    } catch (StartException e) {
                        assertThat(e).hasMessageNotContaining("\n");
                    }
                }))
                .toList();
        waiting.forEach(Thread::start);
        try {
            assertThatThrownBy(() -> MemberStore.start(starts.get(2)))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("the member lists differ")
                    .hasMessageContaining("give all members the same list");
        } finally {
            for (Thread each : waiting) {
                each.interrupt(); // otherwise it waits for the third until the timeout
                each.join(PATIENCE.toMillis());
                assertThat(each.isAlive()).isFalse();
            }
        }
    }

    /** The first member to see the difference exits, and no longer responds. */
    @Test
    void aListThatDiffersFromThatOfAnExitedMemberIsRefused() throws Exception {
        List<Member> members = LocalCluster.freeMembers("m1", "m2", "m3");
        Member ended = members.get(0);
        Member self = members.get(1);
        CompletableFuture<MemberStore> start = CompletableFuture.supplyAsync(() -> MemberStore.start(
                MemberSettings.member(Durability.DISK, directory(), new ClusterSettings(self, members, false))));
        try (MemberChannels channels = new MemberChannels("concord", LinkCompression.OFF, null, null, Traces.none())) {
            Request asked = new PeerRequest.Probe(new PeerRequest.PeerIdentity(ended, 1, List.of(ended, self)));
            assertThat(channels.callWhenConnected(self, asked, PATIENCE).get())
                    .isInstanceOf(Response.ProbeResult.class);
        }
        assertThat(start)
                .failsWithin(PATIENCE)
                .withThrowableThat()
                .havingRootCause()
                .isInstanceOf(StartException.class)
                .withMessageContaining("the member lists differ")
                .withMessageContaining("give all members the same list");
    }

    @Test
    @DisplayName("the directory of another member, a single node or a cluster member")
    void anotherMembersDirectoryIsRefused() throws Exception {
        Member self = LocalCluster.freeMembers("m1").get(0);
        Member other = new Member("m2", self.host(), self.port());
        MemberSettings settings =
                MemberSettings.member(Durability.DISK, directory(), new ClusterSettings(self, List.of(self), false));
        try (MemberStore store = MemberStore.start(settings)) {
            fill(store, 3);
        }
        refuses(settings.with(new ClusterSettings(other, List.of(other), false)), "'m1'", "'m2'");
        refuses(DurableSettings.of(Durability.DISK, directory()), "member of the cluster [m1]");
        Path lonely = temporary.resolve("alone");
        MemberStore.start(DurableSettings.of(Durability.DISK, lonely)).close();
        MemberSettings joined =
                MemberSettings.member(Durability.DISK, lonely, new ClusterSettings(self, List.of(self), false));
        assertThatThrownBy(() -> MemberStore.start(joined))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("belongs to a single node");
        MemberStore.start(DurableSettings.of(Durability.DISK, lonely)).close();
        try (MemberStore store = MemberStore.start(settings)) {
            assertFilled(store, 3);
        }
    }

    @Test
    @DisplayName("a member of another cluster at an address of the list")
    void aMemberOfAnotherClusterIsRefused() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            Member self = LocalCluster.freeMembers("m4").get(0);
            List<Member> list =
                    List.of(self, cluster.members().get(0), cluster.members().get(1));
            MemberSettings other = RecordCopier.with(
                    MemberSettings.member(Durability.DISK, directory(), new ClusterSettings(self, list, false)),
                    Map.of("clusterName", "another"));
            assertThatThrownBy(() -> MemberStore.start(other))
                    .isInstanceOf(StartException.class)
                    .hasMessageContaining("this is a member of cluster 'concord', not of 'another'");
            fill(cluster.follower(), 3);
        }
    }

    /** It would have no member to request admission from, and would wait in vain. */
    @Test
    void aJoiningMemberWithoutSeedsIsRefused() throws Exception {
        Member member = LocalCluster.freeMembers("m4").get(0);
        MemberSettings settings =
                MemberSettings.member(Durability.DISK, directory(), new ClusterSettings(member, List.of(member), true));
        assertThatThrownBy(() -> MemberStore.start(settings))
                .isInstanceOf(StartException.class)
                .hasMessageContaining("m4")
                .hasMessageContaining("the setting members names no other member");
    }
}
