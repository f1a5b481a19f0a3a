package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.MemoryLimit;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the log with a list model, and with Ratis' own log. */
@Timeout(60)
@Tag("slow")
class MemberLogTest {
    private static final int LARGE = 700_000;

    private static final RaftGroupMemberId MEMBER =
            RaftGroupMemberId.valueOf(RaftPeerId.valueOf("m"), RaftGroupId.randomId());

    @TempDir
    private Path directory;

    private final List<RaftStorage> storages = new ArrayList<>();

    /** Records the log's events. */
    private static final class RecordingListener implements MemberLog.Listener {
        private final List<Throwable> failures = new ArrayList<>();
        private final AtomicInteger forced = new AtomicInteger();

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

    private final RecordingListener heard = new RecordingListener();

    @AfterEach
    void closeStorages() throws IOException {
        for (RaftStorage storage : storages) {
            storage.close();
        }
    }

    private RaftStorage storage() throws IOException {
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

    private MemberLog open(Durability durability, long snapshot) throws IOException {
        MemberLog log = new MemberLog(MEMBER, storage(), durability, heard);
        log.open(snapshot, configuration -> {});
        return log;
    }

    private Path current() {
        return directory.resolve("current");
    }

    private static LogEntryProto entry(long term, long index, int bytes) {
        LogEntryProto.Builder entry = LogEntryProto.newBuilder().setTerm(term).setIndex(index);
        return bytes == 0
                ? entry.setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build()
                : entry.setStateMachineLogEntry(
                                StateMachineLogEntryProto.newBuilder().setLogData(ByteString.copyFrom(new byte[bytes])))
                        .build();
    }

    private static List<LogEntryProto> entries(long term, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(term, index, 10))
                .toList();
    }

    private static void assertHas(RaftLog log, List<LogEntryProto> expected) throws IOException {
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

    /**
     * Simulates a follower: entries are appended, resent and overwritten, the log is purged, and the member restarts.
     */
    @ParameterizedTest
    @EnumSource(names = {"MEMORY", "DISK", "FSYNC"})
    @Tag("sampled")
    void matchesAListModel(Durability durability) throws Exception {
        for (long seed = Seeds.of(0); seed < Seeds.of(SampleSize.of("log.seeds", 12)); seed++) {
            Random random = new Random(seed);
            List<LogEntryProto> model = new ArrayList<>();
            MemberLog log = open(durability, -1);
            long term = 1;
            long dropped = -1;
            long committed = -1;
            for (int step = 0; step < 60; step++) {
                long next = model.isEmpty()
                        ? dropped + 1
                        : model.get(model.size() - 1).getIndex() + 1;
                switch (random.nextInt(10)) {
                    case 0 -> { // a new leader replaces the end
                        term++;
                        long from = Math.max(committed + 1, next - random.nextInt(5));
                        model.removeIf(entry -> entry.getIndex() >= from);
                        LogEntryProto other = entry(term, from, 20);
                        model.add(other);
                        join(log.append(List.of(other)));
                    }
                    case 1 -> { // some are resent
                        join(log.append(List.copyOf(model.subList(model.size() / 2, model.size()))));
                    }
                    case 2 -> {
                        if (!model.isEmpty()) {
                            long upTo = model.get(random.nextInt(model.size())).getIndex();
                            var unused = log.updateCommitIndex(upTo, term, false);
                            committed = Math.max(committed, upTo);
                            log.followed(upTo);
                            log.purge(upTo).join();
                            dropped = Math.max(dropped, log.getStartIndex() - 1);
                            long start = log.getStartIndex();
                            model.removeIf(entry -> entry.getIndex() < start);
                        }
                    }
                    case 3 -> {
                        if (durability != Durability.MEMORY) {
                            log.close(); // does not wait for a slow fsync
                            await().pollDelay(Duration.ZERO).until(log::isTerminated);
                            assertThat(LogFiles.check(current(), dropped)).isEqualTo(next - 1);
                            log = open(durability, -1);
                        }
                    }
                    default -> {
                        List<LogEntryProto> more = new ArrayList<>();
                        for (int i = 0; i <= random.nextInt(4); i++) {
                            int size = random.nextInt(6) == 0 ? LARGE : random.nextInt(300);
                            more.add(entry(term, next + i, size));
                        }
                        model.addAll(more);
                        join(log.append(more));
                    }
                }
                assertHas(log, model);
            }
            log.close();
            assertThat(heard.failures).isEmpty();
            LogFiles.delete(current());
        }
    }

    /** It may be in flight to a follower, and shares its bytes with the log. */
    @Test
    void aReadEntryIsUnchangedWhenItsIndexIsOverwritten() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(List.of(entry(1, 0, 10), entry(1, 1, LARGE), entry(1, 2, 10))));
            LogEntryProto read = log.get(1);
            log.truncate(1).join();
            join(log.append(entries(1, 1, 9)));
            assertThat(read).isEqualTo(entry(1, 1, LARGE));
            assertHas(log, entries(1, 0, 9));
        }
    }

    private static void join(List<CompletableFuture<Long>> written) {
        written.forEach(CompletableFuture::join);
    }

    private RaftLog ofRatis() throws IOException {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SizeInBytes.valueOf("4MB"));
        RaftLog log = SegmentedRaftLog.newBuilder()
                .setMemberId(MEMBER)
                .setStateMachine(new BaseStateMachine())
                .setStorage(storage())
                .setProperties(properties)
                .build();
        log.open(RaftLog.INVALID_LOG_INDEX, entry -> {});
        return log;
    }

    /** An older release opens this one's files, and vice versa. */
    @ParameterizedTest
    @EnumSource(value = Durability.class, names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
    void filesAreCompatibleWithRatisInBothDirections(Durability durability) throws Exception {
        List<LogEntryProto> model = new ArrayList<>(entries(1, 0, 40));
        for (int i = 0; i < 14; i++) { // three files
            model.add(entry(1, model.size(), LARGE));
        }
        try (MemberLog log = open(durability, -1)) {
            join(log.append(model));
            join(log.append(entries(2, 50, 60))); // truncates the log
            model.subList(50, model.size()).clear();
            model.addAll(entries(2, 50, 60));
        }
        try (RaftLog log = ofRatis()) {
            assertHas(log, model);
            List<LogEntryProto> more = entries(3, 61, 80);
            join(log.append(more));
            model.addAll(more);
        }
        try (MemberLog log = open(durability, -1)) {
            assertHas(log, model);
            join(log.append(entries(3, 81, 90)));
            model.addAll(entries(3, 81, 90));
            assertHas(log, model);
        }
        try (RaftLog log = ofRatis()) {
            assertHas(log, model);
        }
    }

    /** The process may crash at any time; the files must then hold what was appended. */
    @Test
    void filesAreIntactAtAnyTime() throws Exception {
        Path copy = directory.resolve("copy");
        try (MemberLog log = open(Durability.DISK, -1)) {
            for (int i = 0; i < 20; i++) {
                join(log.append(List.of(entry(1 + i / 7, i, i % 3 == 0 ? LARGE : 10))));
                Files.createDirectories(copy);
                Lock renames = (Lock) field(log, "writing");
                renames.lock();
                try (Stream<Path> files = Files.list(current())) {
                    for (Path file : files.toList()) {
                        Files.copy(file, copy.resolve(file.getFileName()));
                    }
                } finally {
                    renames.unlock();
                }
                assertThat(LogFiles.check(copy, -1)).isEqualTo(i);
                try (Stream<Path> files = Files.list(copy)) {
                    for (Path file : files.toList()) {
                        Files.delete(file);
                    }
                }
            }
        }
    }

    private List<String> segmentNames() throws IOException {
        return LogFiles.segments(current()).stream()
                .map(segment -> segment.path().getFileName().toString())
                .toList();
    }

    /** Holds the fsync thread until the returned future is completed. */
    private static CompletableFuture<Void> holdFsync(MemberLog log) throws ReflectiveOperationException {
        CompletableFuture<Void> release = new CompletableFuture<>();
        ((Executor) field(field(log, "syncer"), "thread")).execute(release::join);
        return release;
    }

    /** A closed segment that lacks entries is refused as corrupt, so it must not exist before they are durable. */
    @Test
    void aSegmentGetsItsClosedNameAfterItsFsync() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            CompletableFuture<Void> release = holdFsync(log);
            join(log.append(entries(1, 0, 3)));
            join(log.append(entries(2, 4, 5)));
            List<String> before = segmentNames();
            release.complete(null);
            assertThat(before).containsExactly("log_inprogress_0", "log_inprogress_4");
            await().ignoreException(NoSuchFileException.class) // renamed while the directory is listed
                    .untilAsserted(() -> assertThat(segmentNames()).containsExactly("log_0-3", "log_inprogress_4"));
        }
    }

    @Test
    void anEntryThatRequiresAnFsyncHoldsBackOnlyUntilThatFsync() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            CompletableFuture<Void> release = holdFsync(log);
            join(log.append(entries(1, 0, 3)));
            log.requireSync(4);
            List<CompletableFuture<Long>> held = new ArrayList<>(log.append(entries(1, 4, 4)));
            held.addAll(log.append(entries(1, 5, 6)));
            boolean wasWaiting = held.stream().noneMatch(CompletableFuture::isDone);
            long flushed = log.getFlushIndex();
            release.complete(null);
            assertThat(wasWaiting).isTrue();
            assertThat(flushed).isEqualTo(3);
            join(held);

            release = holdFsync(log);
            List<CompletableFuture<Long>> later = log.append(entries(1, 7, 8));
            release.complete(null);
            assertThat(later).allMatch(CompletableFuture::isDone);
            assertThat(log.getFlushIndex()).isEqualTo(8);
        }
    }

    @Test
    void aSegmentThatIsReopenedBeforeItsFsyncStaysOpen() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            CompletableFuture<Void> release = holdFsync(log);
            join(log.append(entries(1, 0, 3)));
            join(log.append(entries(2, 4, 5)));
            log.truncate(2).join();
            release.complete(null);
            join(log.append(entries(1, 2, 9)));
        }
        assertThat(segmentNames()).containsExactly("log_inprogress_0");
        assertThat(LogFiles.check(current(), -1)).isEqualTo(9);
    }

    @Test
    void recordsItsLastFsyncUntilItIsClosed() throws Exception {
        try (MemberLog log = open(Durability.FSYNC, -1)) {
            join(log.append(entries(1, 0, 5)));
            CompletableFuture<Void> release = holdFsync(log);
            var unused = log.append(entries(1, 6, 9));
            long beforeTruncation = SyncedIndexFile.read(current());
            log.truncate(4).join();
            long afterTruncation = SyncedIndexFile.read(current());
            release.complete(null);
            assertThat(List.of(beforeTruncation, afterTruncation)).containsExactly(5L, 3L);
        }
        assertThat(current().resolve(SyncedIndexFile.NAME)).doesNotExist();
    }

    /** Appends, rollovers, truncations and votes, with a power loss after each acknowledgement. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "tracks inodes and the fsync of directories")
    void acknowledgedWritesSurviveAPowerLoss(@TempDir Path after) throws Exception {
        Random random = new Random(1);
        List<LogEntryProto> model = new ArrayList<>();
        var unused = storage(); // formats the directory
        try (PowerLossFiles disk = new PowerLossFiles(current());
                MemberLog log = open(Durability.FSYNC, -1)) {
            long term = 0;
            for (int step = 0; step < 40; step++) {
                if (step % 3 == 0) {
                    log.persistMetadata(RaftStorageMetadata.valueOf(++term, MEMBER.getPeerId()));
                    assertThat(disk.survivors(after.resolve("vote" + step)).resolve("raft-meta"))
                            .hasSameBinaryContentAs(current().resolve("raft-meta"));
                    model.subList(Math.max(0, model.size() - random.nextInt(9)), model.size())
                            .clear();
                }
                List<LogEntryProto> more = entries(term, model.size(), model.size() + random.nextInt(3));
                model.addAll(more);
                join(log.append(more));
                Path survivors = disk.survivors(after.resolve("log" + step));
                assertThat(LogFiles.check(survivors, -1)).as("step %d", step).isEqualTo(model.size() - 1);
            }
        }
    }

    /** A killed process leaves entries in the page cache, which the next one acknowledges without writing them again. */
    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "tracks inodes and the fsync of directories")
    void entriesFoundAtStartupAreFsynced(@TempDir Path after) throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(entries(1, 0, 3)));
        }
        try (PowerLossFiles disk = new PowerLossFiles(current());
                MemberLog log = open(Durability.FSYNC, -1)) {
            assertThat(LogFiles.check(disk.survivors(after), -1)).isEqualTo(log.getFlushIndex());
        }
    }

    /** An application may interrupt its threads at any time, including while they write. */
    @Test
    void anInterruptedThreadWritesToo() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            Thread.currentThread().interrupt();
            join(log.append(entries(1, 0, 3)));
            assertThat(Thread.interrupted()).isTrue();
            join(log.append(entries(1, 4, 5)));
            assertHas(log, entries(1, 0, 5));
            assertThat(heard.failures).isEmpty();
        }
    }

    private static Object field(Object of, String name) throws ReflectiveOperationException {
        Field field = of.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return Objects.requireNonNull(field.get(of));
    }

    @ParameterizedTest
    @EnumSource(value = Durability.class, names = "MEMORY", mode = EnumSource.Mode.EXCLUDE)
    void aFailedWriteIsNeverAcknowledged(Durability durability) throws Exception {
        try (MemberLog log = open(durability, -1)) {
            join(log.append(entries(1, 0, 3)));
            ((Closeable) field(field(log, "files"), "file")).close();
            for (int attempt = 0; attempt < 2; attempt++) { // a leader resends it
                assertThat(log.append(entries(1, 4, 5)))
                        .allSatisfy(written -> await().until(written::isCompletedExceptionally));
            }
            assertThat(log.getFlushIndex()).isEqualTo(3);
            assertThat(log.isOpened()).isFalse();
            assertThat(heard.failures).hasSize(1);
        }
    }

    /** With {@code fsync} no write is acknowledged before it is durable, and concurrent writes share one fsync. */
    @Test
    void oneFsyncServesAllWaiters() throws Exception {
        try (MemberLog log = open(Durability.FSYNC, -1)) {
            List<CompletableFuture<Long>> all = new ArrayList<>();
            for (int i = 0; i < 2_000; i++) {
                all.addAll(log.append(List.of(entry(1, i, 10))));
                assertThat(log.getFlushIndex()).isLessThanOrEqualTo(i);
            }
            join(all);
            assertThat(log.getFlushIndex()).isEqualTo(1_999);
            assertThat(heard.forced.get()).isBetween(1, 1_999);
        }
    }

    /** Otherwise an older leader would count a replica of an entry that was overwritten before its fsync. */
    @Test
    void anEntryOverwrittenBeforeItsFsyncIsNotAcknowledged() throws Exception {
        try (MemberLog log = open(Durability.FSYNC, -1)) {
            join(log.append(entries(1, 0, 3)));
            CountDownLatch goOn = new CountDownLatch(1);
            ((Executor) field(field(log, "syncer"), "thread")).execute(() -> {
                try {
                    goOn.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            List<CompletableFuture<Long>> old = log.append(entries(1, 4, 6));
            List<CompletableFuture<Long>> newer = log.append(entries(2, 5, 7));
            goOn.countDown();
            join(newer);
            assertThat(old).allSatisfy(written -> assertThat(written).isCompletedExceptionally());
            assertThat(log.getFlushIndex()).isEqualTo(7);
        }
    }

    /** A leader does not commit an entry of an earlier term by counting replicas: it may still be overwritten. */
    @Test
    void aLeaderCommitsOnlyThroughEntriesOfItsTerm() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(entries(1, 0, 3)));
            assertThat(log.commit(3, 2)).isFalse();
            assertThat(log.getLastCommittedIndex()).isEqualTo(-1);
            join(log.append(entries(2, 4, 5)));
            assertThat(log.commit(4, 2)).isFalse();
            assertThat(log.getLastCommittedIndex()).isEqualTo(4);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void configurationsAreLeftToRatis(boolean isLeader) throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(List.of(entry(1, 0, 10), entry(1, 1, 0), entry(1, 2, 10))));
            if (isLeader) {
                assertThat(log.commit(2, 1)).isTrue();
                assertThat(log.getLastCommittedIndex()).isZero();
            }
            assertThat(log.updateCommitIndex(2, 1, isLeader)).isTrue();
            assertThat(log.getLastCommittedIndex()).isEqualTo(2);
            join(log.append(entries(1, 3, 4)));
            assertThat(log.updateCommitIndex(4, 1, false)).isFalse(); // the state machine applies it
            assertThat(log.getLastCommittedIndex()).isEqualTo(4);
        }
    }

    @Test
    void aLogWithoutFilesPurgesAppliedEntries() throws Exception {
        try (MemberLog log = open(Durability.MEMORY, -1)) {
            for (int i = 0; i < 100; i++) {
                join(log.append(List.of(entry(1, i, 20_000))));
                log.followed(i);
            }
            assertThat(log.getStartIndex()).isGreaterThan(80);
            assertThat(log.getNextIndex()).isEqualTo(100);
        }
        try (Stream<Path> files = Files.list(current())) {
            assertThat(files.map(path -> path.getFileName().toString())).noneMatch(name -> name.startsWith("log_"));
        }
    }

    /** Each new term begins a file, and only the last file is incomplete. */
    @Test
    void aLogThatIsClosedWhileItIsWrittenToOpensAgain() throws Exception {
        for (int round = 0; round < 200; round++) {
            MemberLog log = open(Durability.DISK, -1);
            CountDownLatch written = new CountDownLatch(1);
            Thread writer = new Thread(() -> {
                for (long index = 0; log.isOpened(); index++) {
                    var unused = log.append(List.of(entry(index, index, 10)));
                    written.countDown();
                }
            });
            writer.start();
            written.await();
            log.close();
            writer.join();
            assertThat(LogFiles.check(current(), -1)).isNotNegative();
            LogFiles.delete(current());
        }
    }

    @Test
    void aFollowerCommitsAReportedEntryOnlyIfItsTermMatches() throws Exception {
        try (MemberLog log = open(Durability.DISK, RaftLog.INVALID_LOG_INDEX)) {
            join(log.append(entries(1, 0, 9)));
            assertThat(log.commitReported(2, 5)).isFalse();
            assertThat(log.commitReported(1, 12)).isFalse();
            assertThat(log.getLastCommittedIndex()).isEqualTo(RaftLog.INVALID_LOG_INDEX);
            assertThat(log.commitReported(1, 5)).isFalse();
            assertThat(log.getLastCommittedIndex()).isEqualTo(5);
            assertThat(log.commitReported(1, 3)).isFalse();
            assertThat(log.getLastCommittedIndex()).isEqualTo(5);
            join(log.append(List.of(entry(1, 10, 0))));
            assertThat(log.commitReported(1, 10))
                    .as("an entry that Ratis has to hear of")
                    .isTrue();
        }
    }

    /** A partitioned leader has uncommitted entries. It must not send them if it becomes leader again. */
    @Test
    void entriesReplacedByASnapshotAreNotServed() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(entries(1, 0, 30)));
            log.onSnapshotInstalled(20).join();
            join(log.append(entries(2, 21, 25)));
            assertThat(log.get(15)).isNull();
            assertThat(log.getTermIndex(20)).isNull();
            assertThat(log.getStartIndex()).isEqualTo(21);
        }
        try (MemberLog log = open(Durability.DISK, 20)) {
            assertThat(log.get(15)).isNull();
            assertThat(log.getStartIndex()).isEqualTo(21);
            assertHas(log, entries(2, 21, 25));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1_000, 100_000, 3_000_000})
    void cachesNoMoreThanItsShareOfTheBudget(int bytes) throws Exception {
        MemoryBudget budget = MemoryBudget.ofMember(MemoryLimit.ofBytes(100 << 20));
        LogMemoryBudget memory = new LogMemoryBudget(budget);
        long limit = memory.cacheLimit() + Math.max(bytes, Block.MAX_BYTES) + 4096;
        List<LogEntryProto> all = LongStream.range(0, 12_000_000 / bytes)
                .mapToObj(index -> entry(1, index, bytes))
                .toList();
        try (MemberLog log = new MemberLog(MEMBER, storage(), Durability.DISK, RetainedFiles.none(), memory, heard)) {
            log.open(-1, configuration -> {});
            join(log.append(all));
            assertThat(budget.use().bufferBytes()).isBetween((long) bytes, limit);
            assertHas(log, all);
            assertThat(budget.use().bufferBytes()).isBetween((long) bytes, limit);

            log.truncate(1).join(); // within a block that has to be read again
            join(log.append(entries(2, 1, 3)));
            assertHas(
                    log,
                    Stream.concat(Stream.of(all.get(0)), entries(2, 1, 3).stream())
                            .toList());

            log.onSnapshotInstalled(3).join();
            assertThat(budget.use().bufferBytes()).isZero();
        }
    }

    @Test
    void anEntryThatIsCorruptedInItsFileIsNotServed() throws Exception {
        LogMemoryBudget memory = new LogMemoryBudget(MemoryBudget.ofMember(MemoryLimit.ofBytes(100 << 20)));
        try (MemberLog log = new MemberLog(MEMBER, storage(), Durability.DISK, RetainedFiles.none(), memory, heard)) {
            log.open(-1, configuration -> {});
            appendLarge(log, 0, 29);
            try (RandomAccessFile file = new RandomAccessFile(oldestFile().toFile(), "rw")) {
                file.seek(LARGE / 2);
                file.write(1);
            }
            assertThatThrownBy(() -> log.get(0))
                    .hasStackTraceContaining("checksum")
                    .hasStackTraceContaining(oldestFile().toString());
        }
    }

    /** A gap between the files would fail the next start. */
    @Test
    void anUndeletedFileIsRetriedFirstInTheNextPurge() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            appendLarge(log, 0, 59);
            Path oldest = oldestFile();
            Files.delete(oldest);
            Path obstacle = Files.createDirectories(oldest.resolve("obstacle"));
            assertThatThrownBy(log.purge(25)::join).hasCauseInstanceOf(IOException.class);

            Files.delete(obstacle);
            log.purge(40).join();
            assertThat(oldest).doesNotExist();
        }
        assertThat(LogFiles.check(current(), 40)).isEqualTo(59);
    }

    /** Ratis purges on the thread that completes writes. The monitor stands in for a disk that takes long to delete. */
    @Test
    void aPurgeDoesNotWaitForTheDisk() throws Exception {
        RetainedFiles retained = RetainedFiles.none();
        LogMemoryBudget memory = new LogMemoryBudget(MemoryBudget.unshared());
        try (MemberLog log = new MemberLog(MEMBER, storage(), Durability.DISK, retained, memory, heard)) {
            log.open(-1, configuration -> {});
            appendLarge(log, 0, 29);
            awaitRenames(log);
            Path oldest = oldestFile();
            CompletableFuture<Long> purged;
            synchronized (retained) {
                purged = log.purge(25);
                assertThat(log.getStartIndex()).isPositive();
                assertThat(purged).isNotDone();
            }
            purged.join();
            assertThat(oldest).doesNotExist();
        }
    }

    /** The callback runs on the thread that deleted the files, which is therefore still alive. */
    @Test
    void aCompletedPurgeDoesNotDelayTermination() throws Exception {
        RetainedFiles retained = RetainedFiles.none();
        LogMemoryBudget memory = new LogMemoryBudget(MemoryBudget.unshared());
        MemberLog log = new MemberLog(MEMBER, storage(), Durability.DISK, retained, memory, heard);
        log.open(-1, configuration -> {});
        appendLarge(log, 0, 29);
        awaitRenames(log);
        CompletableFuture<Void> checked = new CompletableFuture<>();
        CompletableFuture<Void> purged;
        synchronized (retained) {
            purged = log.purge(25).thenRun(checked::join);
            log.close();
            assertThat(log.isTerminated()).as("while files are being deleted").isFalse();
        }
        try {
            await().until(log::isTerminated);
        } finally {
            checked.complete(null);
        }
        purged.join();
    }

    /** The fsync thread renames full segments under the write lock, and needs the monitor of the retained files for it. */
    private void awaitRenames(MemberLog log) throws ReflectiveOperationException {
        await().ignoreException(NoSuchFileException.class)
                .untilAsserted(() -> assertThat(segmentNames())
                        .filteredOn(name -> name.startsWith("log_inprogress_"))
                        .hasSize(1));
        Lock writing = (Lock) field(log, "writing");
        writing.lock(); // the last rename is complete
        writing.unlock();
    }

    private static void appendLarge(MemberLog log, long first, long last) {
        join(log.append(LongStream.rangeClosed(first, last)
                .mapToObj(index -> entry(1, index, LARGE))
                .toList()));
    }

    private Path oldestFile() throws IOException {
        try (Stream<Path> files = Files.list(current())) {
            return files.filter(file -> String.valueOf(file.getFileName()).matches("log_(0-.*|inprogress_0)"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** The entries that a snapshot replaces are gone, and the log continues after it. */
    @Test
    void aSnapshotReplacesTheLog() throws Exception {
        try (MemberLog log = open(Durability.DISK, -1)) {
            join(log.append(entries(1, 0, 9)));
            log.onSnapshotInstalled(20).join();
            assertThat(log.getNextIndex()).isEqualTo(21);
            assertThat(log.getLastCommittedIndex()).isEqualTo(20);
            assertThat(log.installedIndex()).isEqualTo(20);
            assertThat(log.get(9)).isNull();
            join(log.append(entries(2, 21, 25)));
            assertHas(log, entries(2, 21, 25));
        }
        assertThat(LogFiles.check(current(), 20)).isEqualTo(25);
        try (MemberLog log = open(Durability.DISK, 20)) {
            assertHas(log, entries(2, 21, 25));
        }
    }

    private record Follower(long index, long snapshotBytes) implements LogRetention.Hold {}

    @Test
    void keepsEntriesForAFollowerOnlyWithinTheLimit() throws IOException {
        try (MemberLog log = open(Durability.DISK, -1)) {
            for (int index = 0; index < 16; index++) {
                log.appendEntry(entry(1, index, LARGE)).join();
            }
            Follower catchingUp = new Follower(6, LARGE);
            log.retention().add(catchingUp);
            log.retention().add(new Follower(0, 1L << 60)); // no disk has room beside such a snapshot

            log.purge(15).join();
            assertThat(log.getStartIndex()).isEqualTo(5);

            log.retention().release(catchingUp);
            log.resumePurge();
            assertThat(log.getStartIndex()).isEqualTo(15);
            log.purge(15).join(); // waits for the deletion
        }
        assertThat(LogRetention.diskLimit(70L << 20, 1L << 40)).isEqualTo(466L << 20);
        assertThat(LogRetention.memoryLimit(70L << 20, 70L << 20)).isZero();
    }
}
