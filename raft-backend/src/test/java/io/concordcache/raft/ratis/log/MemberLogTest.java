package io.concordcache.raft.ratis.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.settings.Durability;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.segmented.SegmentedRaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.SizeInBytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Compares the log with a list model and with Ratis' own log, and checks when it commits. */
class MemberLogTest extends MemberLogFixture {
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
                            var _ = log.updateCommitIndex(upTo, term, false);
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
}
