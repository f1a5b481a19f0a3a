package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.commit.AppliedIndex;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.settings.Durability;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.util.SizeInBytes;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class LogApplierTest {
    private static final RaftGroupMemberId MEMBER =
            RaftGroupMemberId.valueOf(RaftPeerId.valueOf("m"), RaftGroupId.randomId());

    @TempDir
    private Path directory;

    private final Object serverLock = new Object();
    private final AtomicInteger followed = new AtomicInteger();
    private final AppliedIndex applied = new AppliedIndex();
    private final List<Long> done = new ArrayList<>();
    private RaftStorage storage;
    private MemberLog log;
    private LogApplier applier;
    private boolean throttled;
    private int pauses;

    @BeforeEach
    void open() throws IOException {
        storage = RaftStorage.newBuilder()
                .setDirectory(directory.toFile())
                .setOption(RaftStorage.StartupOption.RECOVER)
                .setStorageFreeSpaceMin(SizeInBytes.valueOf(0))
                .build();
        storage.initialize();
        log = new MemberLog(MEMBER, storage, Durability.DISK, new MemberLog.Listener() {
            @Override
            public void appending(LogEntryProto entry, TransactionContext request) {}

            @Override
            public void configured() {}

            @Override
            public void synced() {}

            @Override
            public void failed(IOException cause, @Nullable LogEntryProto entry) {}
        });
        log.open(-1, configuration -> {});
        applier = new LogApplier(
                serverLock, followed::incrementAndGet, log, applied, this::apply, new LogApplier.Throttle() {
                    @Override
                    public boolean isActive() {
                        return throttled;
                    }

                    @Override
                    public void pause() {
                        pauses++;
                    }
                });
    }

    @AfterEach
    void close() throws IOException {
        log.close();
        storage.close();
    }

    private Runnable apply(LogEntryProto entry) {
        if (entry.getIndex() == 13) {
            throw new IllegalStateException("unlucky");
        }
        done.add(entry.getIndex());
        applied.advanceTo(entry.getIndex());
        return applier::advance; // like a caller that appends again on completion
    }

    private static LogEntryProto entry(long index) {
        return LogEntryProto.newBuilder()
                .setTerm(1)
                .setIndex(index)
                .setStateMachineLogEntry(StateMachineLogEntryProto.getDefaultInstance())
                .build();
    }

    private void append(long first, long last) {
        log.append(LongStream.rangeClosed(first, last)
                        .mapToObj(LogApplierTest::entry)
                        .toList())
                .forEach(written -> written.join());
    }

    private static List<Long> indexes(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void appliesWhatIsCommittedOnceAndInOrder() {
        append(0, 9);
        var _ = log.updateCommitIndex(5, 1, false);
        applier.advance();
        assertThat(done).isEqualTo(indexes(0, 5));
        var _ = log.updateCommitIndex(9, 1, false);
        for (long index = 0; index <= 9; index++) { // Ratis follows, and is ahead from 6 on
            applier.follow(entry(index));
        }
        assertThat(done).isEqualTo(indexes(0, 9));
        assertThat(log.followedIndex()).isEqualTo(9);
    }

    @Test
    void onlyRatisWaitsForTheThrottle() {
        append(0, 3);
        var _ = log.updateCommitIndex(3, 1, false);
        throttled = true;
        applier.advance();
        assertThat(done).isEmpty();
        assertThat(followed).hasValue(1);
        applier.follow(entry(0));
        assertThat(done).containsExactly(0L);
        throttled = false;
        applier.follow(entry(1));
        assertThat(done).isEqualTo(indexes(0, 3));
        assertThat(pauses).isOne();
    }

    @Test
    void appliesNothingAfterAHalt() {
        append(0, 3);
        var _ = log.updateCommitIndex(3, 1, false);
        assertThat(applier.halt()).isTrue();
        applier.advance();
        applier.follow(entry(0));
        applier.exclusively(() -> done.add(1L));
        assertThat(done).isEmpty();
    }

    @Test
    void waitsForRatisAtAnEntryOfItsOwn() {
        append(0, 1);
        log.append(List.of(LogEntryProto.newBuilder()
                        .setTerm(1)
                        .setIndex(2)
                        .setConfigurationEntry(RaftConfigurationProto.getDefaultInstance())
                        .build()))
                .forEach(written -> written.join());
        append(3, 4);
        var _ = log.updateCommitIndex(4, 1, false);
        applier.advance();
        assertThat(done).isEqualTo(indexes(0, 1));
        applier.exclusively(() -> applied.advanceTo(2));
        assertThat(done).containsExactly(0L, 1L, 3L, 4L);
    }

    /** Otherwise it would wait for the applying thread, which may be waiting for that lock. */
    @Test
    void aThreadHoldingTheServerLockDefersToRatis() {
        append(0, 3);
        var _ = log.updateCommitIndex(3, 1, false);
        synchronized (serverLock) {
            applier.advance();
        }
        assertThat(done).isEmpty();
        assertThat(followed).hasValue(1);
    }

    /** All indexes that a snapshot covers are committed, but the old log may hold other entries there. */
    @Test
    void appliesNothingThatASnapshotReplaces() {
        append(0, 9);
        var _ = log.updateCommitIndex(3, 1, false);
        applier.advance();
        log.onSnapshotInstalled(7).join(); // the file extends beyond the snapshot, so it stays
        applier.advance();
        assertThat(done).isEqualTo(indexes(0, 3));
        applier.exclusively(() -> applied.advanceTo(7)); // it is loaded
        var _ = log.updateCommitIndex(9, 1, false);
        applier.advance();
        assertThat(done).containsExactly(0L, 1L, 2L, 3L, 8L, 9L);
    }

    @Test
    void stopsAfterAFailedEntry() {
        append(0, 20);
        var _ = log.updateCommitIndex(20, 1, false);
        applier.advance();
        assertThat(done).isEqualTo(indexes(0, 12));
        assertThat(followed).hasPositiveValue();
        assertThatThrownBy(() -> applier.follow(entry(13))).hasRootCauseMessage("unlucky");
        assertThatThrownBy(() -> applier.follow(entry(14))).hasRootCauseMessage("unlucky");
        assertThat(done).isEqualTo(indexes(0, 12));
    }
}
