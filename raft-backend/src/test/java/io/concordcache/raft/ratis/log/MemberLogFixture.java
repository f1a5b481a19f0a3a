package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.Durability;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens a {@link MemberLog} in a temporary directory, and builds its entries. */
@Timeout(60)
@Tag("slow")
abstract class MemberLogFixture {
    static final int LARGE = 700_000;

    static final RaftGroupMemberId MEMBER = RaftGroupMemberId.valueOf(RaftPeerId.valueOf("m"), RaftGroupId.randomId());

    @TempDir
    Path directory;

    private final List<RaftStorage> storages = new ArrayList<>();

    /** Records the log's events. */
    static final class RecordingListener implements MemberLog.Listener {
        final List<Throwable> failures = new ArrayList<>();
        final AtomicInteger forced = new AtomicInteger();

        @Override
        public void appending(LogEntryProto entry, TransactionContext request) {}

        @Override
        public void configured() {}

        @Override
        public void synced() {
            forced.incrementAndGet();
        }

        @Override
        public void failed(IOException cause, @Nullable LogEntryProto entry) {
            failures.add(cause);
        }
    }

    final RecordingListener heard = new RecordingListener();

    @AfterEach
    void closeStorages() throws IOException {
        for (RaftStorage storage : storages) {
            storage.close();
        }
    }

    RaftStorage storage() throws IOException {
        closeStorages();
        storages.clear();
        RaftStorage storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        storages.add(storage);
        return storage;
    }

    MemberLog open(Durability durability, long snapshot) throws IOException {
        MemberLog log = new MemberLog(MEMBER, storage(), durability, heard);
        log.open(snapshot, configuration -> {});
        return log;
    }

    Path current() {
        return directory.resolve("current");
    }

    static LogEntryProto entry(long term, long index, int bytes) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        return bytes == 0
                ? entry.setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build()
                : entry.setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes])))
                        .build();
    }

    static List<LogEntryProto> entries(long term, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(term, index, 10))
                .toList();
    }

    static void assertHas(RaftLog log, List<LogEntryProto> expected) throws IOException {
        for (LogEntryProto entry : expected) {
            assertThat(log.get(entry.getIndex())).isEqualTo(entry);
            assertThat(log.getTermIndex(entry.getIndex())).isEqualTo(TermIndex.valueOf(entry));
        }
        if (!expected.isEmpty()) {
            LogEntryProto last = expected.get(expected.size() - 1);
            assertThat(log.getLastEntryTermIndex()).isEqualTo(TermIndex.valueOf(last));
            assertThat(log.getNextIndex()).isEqualTo(last.getIndex() + 1);
            assertThat(log.get(last.getIndex() + 1)).isNull();
        }
    }

    static void join(List<CompletableFuture<Long>> written) {
        written.forEach(CompletableFuture::join);
    }

    List<String> segmentNames() throws IOException {
        return LogFiles.segments(current()).stream()
                .map(segment -> segment.path().getFileName().toString())
                .toList();
    }

    static Object field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(of));
    }

    static void appendLarge(MemberLog log, long first, long last) {
        join(log.append(LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(1, index, LARGE))
                .toList()));
    }

    Path oldestFile() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("log_(0-.*|inprogress_0)"))
                    .findFirst()
                    .orElseThrow();
        }
    }
}
