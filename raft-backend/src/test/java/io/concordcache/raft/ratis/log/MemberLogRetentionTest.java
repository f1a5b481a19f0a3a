package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.Lock;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the log keeps in memory and on disk, and what purges and snapshots remove. */
class MemberLogRetentionTest extends MemberLogFixture {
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
