package io.concordcache.raft.ratis.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.ratis.RatisMember;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto.SnapshotChunkProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotResult;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(30)
class FollowerAckGuardTest {
    private static final AppendEntriesReplyProto SUCCESS =
            AppendEntriesReplyProto.newBuilder().setResult(AppendResult.SUCCESS).build();

    /** A server with scripted responses. */
    private static class Server implements FollowerAckGuard.Server {
        final List<CompletableFuture<AppendEntriesReplyProto>> answers = new ArrayList<>();
        final List<Long> terms = Collections.synchronizedList(new ArrayList<>());
        boolean follows = true;
        boolean written = true;

        @Override
        public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
            terms.add(request.getLeaderTerm());
            CompletableFuture<AppendEntriesReplyProto> answer = new CompletableFuture<>();
            answers.add(answer);
            return answer;
        }

        @Override
        public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
            return InstallSnapshotReplyProto.newBuilder()
                    .setResult(InstallSnapshotResult.SUCCESS)
                    .build();
        }

        @Override
        public boolean follows(AppendEntriesRequestProto request) {
            return follows;
        }

        @Override
        public boolean hasWritten(AppendEntriesRequestProto request) {
            return written;
        }
    }

    private final Server server = new Server();
    private final FollowerAckGuard log = new FollowerAckGuard(server);

    private static List<LogEntryProto> entries(long term, long first, long last) {
        return LongStream.rangeClosed(first, last)
                .mapToObj(index ->
                        LogEntryProto.newBuilder().setTerm(term).setIndex(index).build())
                .toList();
    }

    private static AppendEntriesRequestProto request(long term, long first, long last) {
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(RatisMember.groupId("test"))))
                .setLeaderTerm(term)
                .addAllEntries(entries(term, first, last))
                .build();
    }

    private static void append(FollowerAckGuard log, AppendEntriesRequestProto request) {
        try {
            var _ = log.append(request);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Ratis acknowledges it immediately, from its cache. */
    @Test
    void aResentEntryIsAcknowledgedOnlyOnceWritten() throws Exception {
        CompletableFuture<AppendEntriesReplyProto> first = log.append(request(5, 1, 1));
        CompletableFuture<AppendEntriesReplyProto> again = log.append(request(5, 1, 1));
        server.answers.get(1).complete(SUCCESS);
        assertThat(again).isNotDone();
        server.answers.get(0).complete(SUCCESS);
        assertThat(first).isCompletedWithValue(SUCCESS);
        assertThat(again).isCompletedWithValue(SUCCESS);
    }

    @Test
    void aFailedWriteIsNotAcknowledged() throws Exception {
        server.written = false;
        CompletableFuture<AppendEntriesReplyProto> first = log.append(request(5, 1, 1));
        CompletableFuture<AppendEntriesReplyProto> again = log.append(request(5, 1, 1));
        server.answers.get(0).completeExceptionally(new IOException("disk"));
        server.answers.get(1).complete(SUCCESS);
        assertThat(first).isCompletedExceptionally();
        assertThatThrownBy(again::join).hasMessageContaining("not known to be written up to 1");
    }

    /** Otherwise a deposed leader's request could truncate entries that were acknowledged to a newer one. */
    @Test
    void noOtherLeaderAppendsMeanwhile() throws Exception {
        CountDownLatch held = new CountDownLatch(1);
        FollowerAckGuard slow = new FollowerAckGuard(new Server() {
            @Override
            public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
                if (request.getLeaderTerm() == 5) {
                    try {
                        held.await();
                    } catch (InterruptedException e) {
                        Thread.currentThread().interrupt();
                    }
                }
                server.terms.add(request.getLeaderTerm());
                return CompletableFuture.completedFuture(SUCCESS);
            }
        });
        Thread older = new Thread(() -> append(slow, request(5, 1, 1)));
        older.start();
        await().until(() -> older.getState() == Thread.State.WAITING);
        Thread newer = new Thread(() -> append(slow, request(6, 1, 1)));
        newer.start();
        await().until(() -> newer.getState() == Thread.State.BLOCKED || !newer.isAlive());
        // Heartbeats still get through.
        assertThat(slow.append(
                        AppendEntriesRequestProto.newBuilder().setLeaderTerm(7).build()))
                .isCompleted();
        held.countDown();
        older.join();
        newer.join();
        assertThat(server.terms).containsExactly(7L, 5L, 6L);
    }

    private static final InstallSnapshotRequestProto LAST_PIECE = InstallSnapshotRequestProto.newBuilder()
            .setSnapshotChunk(SnapshotChunkProto.newBuilder().setDone(true))
            .build();

    /** Ratis fails at the next entry if a write finishes after the snapshot is installed. */
    @Test
    void aSnapshotWaitsForPendingWrites() throws Exception {
        List<Boolean> whenAllIsWritten = new ArrayList<>();
        FollowerAckGuard careful = new FollowerAckGuard(new Server() {
            @Override
            public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
                return server.append(request);
            }

            @Override
            public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request) {
                whenAllIsWritten.add(server.answers.get(0).isDone());
                return super.installSnapshot(request);
            }
        });
        append(careful, request(5, 1, 1));
        Thread leader = new Thread(() -> {
            try {
                var _ = careful.installSnapshot(LAST_PIECE);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        leader.start();
        await().until(() -> leader.getState() == Thread.State.TIMED_WAITING || !leader.isAlive());
        server.answers.get(0).complete(SUCCESS);
        leader.join();
        assertThat(whenAllIsWritten).containsExactly(true);
    }

    /** Ratis discards the pending writes, and never completes them. */
    @Test
    void aSnapshotEndsTheWaitForEarlierWrites() throws Exception {
        FollowerAckGuard log = new FollowerAckGuard(server, Duration.ZERO);
        append(log, request(5, 1, 1));
        var _ = log.installSnapshot(LAST_PIECE);
        CompletableFuture<AppendEntriesReplyProto> next = log.append(request(5, 9, 9));
        server.answers.get(1).complete(SUCCESS);
        assertThat(next).isCompletedWithValue(SUCCESS);
    }

    /** The follower may have voted for a newer leader before the entries were appended. */
    @Test
    void entriesAfterAVoteForANewerLeaderAreNotAcknowledged() throws Exception {
        server.follows = false;
        CompletableFuture<AppendEntriesReplyProto> late = log.append(request(5, 1, 1));
        server.answers.get(0).complete(SUCCESS);
        assertThatThrownBy(late::join).hasMessageContaining("follows a leader newer than term 5");
    }

    @Test
    void readsTheTermAndFlushIndexFromRatis() throws Exception {
        assertThat(ratis(5, 3).follows(request(5, 1, 3))).isTrue();
        assertThat(ratis(6, 3).follows(request(5, 1, 3))).isFalse();
        assertThat(ratis(5, 3).hasWritten(request(5, 1, 3))).isTrue();
        assertThat(ratis(5, 2).hasWritten(request(5, 1, 3))).isFalse();
    }

    /** Creates a server in this term, whose log is written up to this index. */
    private static FollowerAckGuard.Server ratis(long term, long written) {
        RaftLog log = only(RaftLog.class, Map.of("getFlushIndex", written));
        DivisionInfo info = only(DivisionInfo.class, Map.of("getCurrentTerm", term));
        RaftServer.Division division = only(
                RaftServer.Division.class,
                Map.of("getRaftLog", log, "getInfo", info, "getStateMachine", new BaseStateMachine()));
        return new FollowerAckGuard.RatisServer(only(RaftServer.class, Map.of("getDivision", division)));
    }

    /** Creates a stub that returns only these results, by method name. */
    private static <T> T only(Class<T> type, Map<String, Object> answers) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> Objects.requireNonNull(answers.get(method.getName()), method.getName())));
    }
}
