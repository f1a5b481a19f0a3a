package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.memory.MemoryLimit;
import java.io.Closeable;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executor;
import java.util.concurrent.locks.Lock;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What the log acknowledges survives a crash, a power loss or a failed write. */
class MemberLogDurabilityTest extends MemberLogFixture {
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
            var _ = log.append(entries(1, 6, 9));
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
        var _ = storage(); // formats the directory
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

    /** Each new term begins a file, and only the last file is incomplete. */
    @Test
    void aLogThatIsClosedWhileItIsWrittenToOpensAgain() throws Exception {
        for (int round = 0; round < 200; round++) {
            MemberLog log = open(Durability.DISK, -1);
            CountDownLatch written = new CountDownLatch(1);
            Thread writer = new Thread(() -> {
                for (long index = 0; log.isOpened(); index++) {
                    var _ = log.append(List.of(entry(index, index, 10)));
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
}
