package io.concordcache.raft.member;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Archives;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.member.identity.IdentityFile;
import io.concordcache.raft.member.identity.IncarnationFiles;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Reads the directories of older clusters in which one member has a later incarnation (ADR 24).
 *
 * <p>Commit 09af6111 wrote {@code older/cluster-09af6111.zip}: a {@link LocalCluster} of {@link #MEMBERS} stored 10
 * entries and took snapshots, m3 restarted with an empty directory, and 10 more entries followed. The directories were
 * copied while the cluster was idle but running. Commit e16e0ba6 (0.3.0) wrote {@code older/cluster-e16e0ba6.zip} the
 * same way, with further snapshots after the restart. Never regenerate them.
 */
class OlderClusterTest {
    private static final String RELEASE_0_2_0 = "09af6111";
    private static final String RELEASE_0_3_0 = "e16e0ba6";
    private static final String NEW_M3 = "m3+c3880bd6";
    private static final List<Member> MEMBERS = List.of(
            Member.parse("m1=127.0.0.1:17801"), Member.parse("m2=127.0.0.1:17802"), Member.parse("m3=127.0.0.1:17803"));

    @TempDir
    private Path temporary;

    static Stream<Arguments> directories() {
        return Stream.of(RELEASE_0_2_0, RELEASE_0_3_0)
                .flatMap(commit -> MEMBERS.stream().map(member -> Arguments.of(commit, member.name())));
    }

    private void unpack(String commit) throws IOException {
        Archives.unpack(getClass(), "/older/cluster-" + commit + ".zip", temporary);
    }

    /** The member as it starts on its directory, given settings that only have its name. */
    private Member resumed(Member configured) {
        Path directory = temporary.resolve(configured.name());
        try {
            return new IncarnationFiles(directory, "concord").resume(new ClusterSettings(configured, MEMBERS, false));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private IdentityFile identity(Member configured) {
        return IdentityFile.of(temporary.resolve(configured.name()), resumed(configured));
    }

    @Test
    void membersResumeTheirIncarnations() throws IOException {
        unpack(RELEASE_0_2_0);
        assertThat(MEMBERS).map(this::resumed).map(Member::id).containsExactly("m1", "m2", NEW_M3);
        assertThat(ClusterSettings.memberOf(temporary.resolve("m3"))).isEqualTo("m3");
        assertThat(MEMBERS)
                .map(member -> identity(member).incarnation())
                .containsExactly(0x157fd14044fefb5bL, 0x98cfc20ad015416bL, 0x0e333d2ad0988917L);
    }

    @Test
    void membersKeepTheClusterIdAndTheInitialMembership() throws IOException {
        unpack(RELEASE_0_3_0);
        assertThat(MEMBERS)
                .map(member -> identity(member).clusterId())
                .containsOnly(new ClusterId(0xbd91b1f3395190bfL, 0));
        assertThat(identity(MEMBERS.get(0)).initialMembership().voters()).hasSameElementsAs(MEMBERS);
        assertThat(MEMBERS).map(this::resumed).map(Member::id).containsExactly("m1", "m2", "m3+ff6a3fe6");
    }

    @Test
    void theBootstrappingMemberRemembersTheOriginalIncarnations() throws IOException {
        unpack(RELEASE_0_3_0);
        IdentityFile m1 = identity(MEMBERS.get(0));
        assertThat(m1.directoryNumberOf("m2"))
                .isEqualTo(identity(MEMBERS.get(1)).incarnation());
        assertThat(m1.directoryNumberOf("m3")).isEqualTo(0xf05cf85eab823e61L);
    }

    @Test
    void foundersRememberTheOriginalIncarnations() throws IOException {
        unpack(RELEASE_0_2_0);
        IdentityFile m1 = identity(MEMBERS.get(0));
        IdentityFile m2 = identity(MEMBERS.get(1));
        assertThat(m1.directoryNumberOf("m2")).isEqualTo(m2.incarnation());
        assertThat(m2.directoryNumberOf("m1")).isEqualTo(m1.incarnation());
        assertThat(m1.directoryNumberOf("m3"))
                .isNotZero()
                .isEqualTo(m2.directoryNumberOf("m3"))
                .isNotEqualTo(identity(MEMBERS.get(2)).incarnation());
    }

    @ParameterizedTest
    @MethodSource("directories")
    void theConfigurationHasTheNewIncarnation(String commit, String name) throws IOException {
        unpack(commit);
        try (RaftStorage storage = new MemberDirectoryReader(temporary, name).storage()) {
            RaftConfiguration configuration = ((RaftStorageImpl) storage).readRaftConfiguration();
            assertThat(configuration.getCurrentPeers())
                    .map(RaftPeers::member)
                    .containsExactlyInAnyOrderElementsOf(
                            MEMBERS.stream().map(this::resumed).toList());
            assertThat(configuration.getPreviousPeers()).isEmpty();
            assertThat(storage.getMetadataFile().getMetadata().getTerm()).isPositive();
        }
    }

    @ParameterizedTest
    @MethodSource("directories")
    void snapshotAndLogTailHoldAllEntries(String commit, String name) throws IOException {
        unpack(commit);
        MemberDirectoryReader directory = new MemberDirectoryReader(temporary, name);
        CacheMachine machine = directory.readSnapshot();
        assertThat(machine.state().level()).isEqualTo(commit.equals(RELEASE_0_2_0) ? 1 : 2);
        long cache = requireNonNull(machine.state().cache("c")).id();
        boolean snapshotFollowsEleventhPut = commit.equals(RELEASE_0_3_0) && name.equals("m3");
        assertThat(machine.state().size(cache)).isEqualTo(snapshotFollowsEleventhPut ? 11 : 10);

        directory.replay(machine);

        assertThat(machine.state().size(cache)).isEqualTo(20);
        for (int i = 0; i < 20; i++) {
            Entry entry = requireNonNull(machine.state().get(cache, TextCache.bytes("k" + i)));
            assertThat(entry.value()).isEqualTo(TextCache.bytes("v" + i));
        }
    }
}
