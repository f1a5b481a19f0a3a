package io.concordcache.raft.member;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.cluster.Archives;
import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.member.identity.IdentityFile;
import io.concordcache.raft.member.identity.IncarnationFiles;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.storage.SnapshotFile;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageImpl;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reads the directories of a 0.2.0 cluster in which one member has a later incarnation (ADR 24). The Raft configuration
 * contains the members' ports, so the tests call the readers that a member uses at startup instead of starting members.
 *
 * <p>Commit 09af6111 wrote {@code older/cluster-09af6111.zip}: a {@link LocalCluster} of {@link #MEMBERS} stored 10
 * entries and took snapshots, m3 restarted with an empty directory, and 10 more entries followed. The directories were
 * copied while the cluster was idle but running. Never regenerate it.
 */
class OlderClusterTest {
    private static final String CLUSTER = "concord";
    private static final String NEW_M3 = "m3+c3880bd6";
    private static final List<Member> MEMBERS = List.of(
            Member.parse("m1=127.0.0.1:17801"), Member.parse("m2=127.0.0.1:17802"), Member.parse("m3=127.0.0.1:17803"));

    @TempDir
    private Path temporary;

    @BeforeEach
    void unpack() throws IOException {
        Archives.unpack(getClass(), "/older/cluster-09af6111.zip", temporary);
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
    void membersResumeTheirIncarnations() {
        assertThat(MEMBERS).map(this::resumed).map(Member::id).containsExactly("m1", "m2", NEW_M3);
        assertThat(ClusterSettings.memberOf(temporary.resolve("m3"))).isEqualTo("m3");
        assertThat(MEMBERS)
                .map(member -> identity(member).incarnation())
                .containsExactly(0x157fd14044fefb5bL, 0x98cfc20ad015416bL, 0x0e333d2ad0988917L);
    }

    @Test
    void foundersRememberTheOriginalIncarnations() {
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
    @ValueSource(strings = {"m1", "m2", "m3"})
    void theConfigurationHasTheNewIncarnation(String name) throws IOException {
        try (RaftStorage storage = storage(name)) {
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
    @ValueSource(strings = {"m1", "m2", "m3"})
    void snapshotAndLogTailHoldAllEntries(String name) throws IOException {
        SnapshotFile snapshot =
                requireNonNull(SnapshotFile.newest(SnapshotFile.list(group(name).resolve("sm"))));
        CacheMachine machine = SnapshotCodec.read(snapshot.file(), CLUSTER);
        long cache = requireNonNull(machine.state().cache("c")).id();
        assertThat(machine.state().size(cache)).isEqualTo(10);

        replay(name, snapshot.index(), machine);

        assertThat(machine.state().size(cache)).isEqualTo(20);
        for (int i = 0; i < 20; i++) {
            Entry entry = requireNonNull(machine.state().get(cache, TextCache.bytes("k" + i)));
            assertThat(entry.value()).isEqualTo(TextCache.bytes("v" + i));
        }
    }

    private Path group(String name) {
        return RatisMember.groupDirectory(temporary.resolve(name), CLUSTER);
    }

    private RaftStorage storage(String name) throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group(name).toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        return storage;
    }

    private void replay(String name, long snapshotIndex, CacheMachine machine) throws IOException {
        long last = LogFiles.check(group(name).resolve("current"), snapshotIndex);
        RaftGroupMemberId id = RaftGroupMemberId.valueOf(RaftPeers.raftId(name), RatisMember.groupId(CLUSTER));
        try (RaftStorage storage = storage(name);
                MemberLog log = new MemberLog(id, storage, Durability.DISK, new NoOpListener())) {
            log.open(snapshotIndex, configuration -> {});
            for (long index = snapshotIndex + 1; index <= last; index++) {
                LogEntryProto entry = requireNonNull(log.get(index));
                if (entry.hasStateMachineLogEntry()) {
                    machine.apply(CommandCodec.decode(
                            entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer()));
                }
            }
        }
    }

    private static final class NoOpListener implements MemberLog.Listener {
        @Override
        public void appending(LogEntryProto entry, TransactionContext request) {}

        @Override
        public void configured() {}

        @Override
        public void synced() {}

        @Override
        public void failed(IOException cause, @Nullable LogEntryProto entry) {}
    }
}
