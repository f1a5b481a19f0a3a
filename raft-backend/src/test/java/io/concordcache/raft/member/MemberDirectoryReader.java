package io.concordcache.raft.member;

import static java.util.Objects.requireNonNull;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.storage.SnapshotFile;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Path;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;

/**
 * Reads a stored directory with the readers that a member uses at startup. Tests cannot start a member on it, because
 * its Raft configuration contains fixed ports.
 */
record MemberDirectoryReader(Path parent, String name) {
    private static final String CLUSTER = "concord";

    private Path group() {
        return RatisMember.groupDirectory(parent.resolve(name), CLUSTER);
    }

    RaftStorage storage() throws IOException {
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(group().toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        return storage;
    }

    private SnapshotFile newestSnapshot() throws IOException {
        return requireNonNull(SnapshotFile.newest(SnapshotFile.list(group().resolve("sm"))));
    }

    CacheMachine readSnapshot() throws IOException {
        return SnapshotCodec.read(newestSnapshot().file(), CLUSTER);
    }

    /** Applies the log entries that follow the snapshot. */
    void replay(CacheMachine machine) throws IOException {
        long snapshotIndex = newestSnapshot().index();
        long last = LogFiles.check(group().resolve("current"), snapshotIndex);
        RaftGroupMemberId id = RaftGroupMemberId.valueOf(RaftPeers.raftId(name), RatisMember.groupId(CLUSTER));
        try (RaftStorage storage = storage();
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
