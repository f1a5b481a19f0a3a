package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the content of snapshots, whenever the writer thread runs. */
class SnapshotTakerTest {
    private static final Bytes KEY = bytes("k");

    @TempDir
    Path directory;

    private final CacheMachine machine = new CacheMachine(CommandCodec::decodeCommand);
    private final Queue<Runnable> toWrite = new ArrayDeque<>();
    private long index;
    private ClientId client;
    private long cache;
    private Runnable onAnnouncement = () -> {};

    private static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    private long apply(Command command) {
        index++;
        return machine.apply(new LogEntry(1_000 + index, client, index, index - 1, List.of(command)))
                .outcomes()
                .get(0)
                .get(0)
                .afterVersion();
    }

    private void put(String value) {
        long unused =
                apply(new Command.Write(cache, KEY, Condition.ANY, new Mutation.Put(bytes(value), Expiry.ETERNAL)));
    }

    private Path file(long at) {
        return directory.resolve("snapshot" + at);
    }

    private SnapshotTaker snapshots(Runnable taken) {
        client = ClientId.of(
                machine.apply(new LogEntry(1_000, ClientId.NONE, 0, 0, List.of(new ControlCommand.Register())))
                        .outcomes()
                        .get(0)
                        .get(0)
                        .afterVersion());
        cache = apply(new ControlCommand.CreateCache(CacheDefinition.named("c")));
        SimpleStateMachineStorage storage = new SimpleStateMachineStorage() {
            @Override
            public File getSnapshotFile(long term, long endIndex) {
                return file(endIndex).toFile();
            }

            @Override
            public SingleFileSnapshotInfo updateLatestSnapshot(SingleFileSnapshotInfo info) {
                onAnnouncement.run();
                return super.updateLatestSnapshot(info);
            }
        };
        return new SnapshotTaker(
                DurableSettings.of(Durability.DISK, directory),
                MemoryBudget.unshared(),
                storage,
                toWrite::add,
                taken,
                () -> Map.of("m1", 700L));
    }

    private static String value(Path snapshot, long cache) throws Exception {
        var read = SnapshotCodec.read(snapshot, "concord").state();
        byte[] value = Objects.requireNonNull(read.get(cache, KEY)).value().unwrap();
        return new String(value, StandardCharsets.UTF_8);
    }

    /** A machine supports one view at a time, so the next must not open before the previous one is closed. */
    @Test
    void aSnapshotRequestedDuringAnotherGetsItsOwnView() throws Exception {
        SnapshotTaker[] of = new SnapshotTaker[1];
        of[0] = snapshots(() -> {
            put("second");
            of[0].request();
            of[0].applied(machine, TermIndex.valueOf(1, 2), 1, true);
        });
        put("first");
        of[0].request();
        of[0].applied(machine, TermIndex.valueOf(1, 1), 1, true);
        toWrite.remove().run();
        put("third");
        toWrite.remove().run();
        assertThat(value(file(1), cache)).isEqualTo("first");
        assertThat(value(file(2), cache)).isEqualTo("second");
    }

    @Test
    void theLogIsNotPurgedBeyondTheAnnouncedSnapshot() {
        SnapshotTaker snapshots = snapshots(() -> {});
        snapshots.request();
        snapshots.applied(machine, TermIndex.valueOf(1, 1), 1, true);
        toWrite.remove().run();
        snapshots.request();
        snapshots.applied(machine, TermIndex.valueOf(1, 2), 1, true);

        onAnnouncement = toWrite.remove();
        assertThat(snapshots.announce()).isEqualTo(1);
        onAnnouncement = () -> {};
        assertThat(snapshots.announce()).isEqualTo(2);
    }

    /** A member that starts from it would wait for one that was removed long ago. */
    @Test
    void aSnapshotOmitsExpiredLeases() throws Exception {
        SnapshotTaker snapshots = snapshots(() -> {});
        long unused = apply(new ControlCommand.RenewLease("m1", 1, 15_000));
        var _ = apply(new ControlCommand.RenewLease("removed", 1, 15_000));
        snapshots.request();
        snapshots.applied(machine, TermIndex.valueOf(1, 1), 1, true);
        toWrite.remove().run();
        assertThat(SnapshotCodec.read(file(1), "concord").state().leases()).isEqualTo(Map.of("m1", 700L));
    }

    /** A partial checksum file would hide all snapshots from Ratis. */
    @Test
    void aFailedChecksumFileIsDeleted() throws Exception {
        SnapshotTaker snapshots = snapshots(() -> {});
        put("first");
        Files.createDirectories(directory.resolve("snapshot1.md5.tmp/in the way")); // the file that Ratis writes first
        Files.createFile(directory.resolve("snapshot1.md5"));
        snapshots.request();
        snapshots.applied(machine, TermIndex.valueOf(1, 1), 1, true);
        toWrite.remove().run();
        assertThat(directory.resolve("snapshot1.md5")).doesNotExist();
        assertThat(snapshots.lastIndex()).isEqualTo(-1);
    }

    @Test
    void aBackupWaitsForARunningSnapshotAndIsConsistent() throws Exception {
        SnapshotTaker snapshots = snapshots(() -> {});
        put("first");
        snapshots.request();
        snapshots.applied(machine, TermIndex.valueOf(1, 1), 1, true);
        ByteArrayOutputStream backup = new ByteArrayOutputStream();
        CompletableFuture<Void> copied = snapshots.writeBackup(backup);
        put("second");
        snapshots.applied(machine, TermIndex.valueOf(1, 2), 1, true);
        toWrite.remove().run();
        assertThat(toWrite).isEmpty();
        put("third");
        snapshots.applied(machine, TermIndex.valueOf(1, 3), 1, true);
        put("fourth");
        toWrite.remove().run();
        assertThat(copied).isCompleted();
        assertThat(value(file(1), cache)).isEqualTo("first");
        assertThat(value(Files.write(file(9), backup.toByteArray()), cache)).isEqualTo("third");
    }

    @Test
    void aFailedBackupIsReportedAndTheNextSucceeds() throws IOException {
        SnapshotTaker snapshots = snapshots(() -> {});
        put("first");
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();
        CompletableFuture<Void> nowhere = snapshots.writeBackup(closed);
        snapshots.applied(machine, TermIndex.valueOf(1, 1), 1, true);
        toWrite.remove().run();
        assertThat(nowhere).isCompletedExceptionally();
        CompletableFuture<Void> copied = snapshots.writeBackup(OutputStream.nullOutputStream());
        snapshots.applied(machine, TermIndex.valueOf(1, 2), 1, true);
        toWrite.remove().run();
        assertThat(copied).isCompleted();
    }
}
