package io.concordcache.raft.ratis.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.wire.ClusterId;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.DivisionProperties;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.util.Timestamp;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class LinkAppenderTest {
    private static final long LAST = 9;

    private interface Answer {
        Object to(Object[] arguments) throws Exception;
    }

    private final ScheduledThreadPoolExecutor timer = new ScheduledThreadPoolExecutor(1);
    private ReplicationPriority urgency = ReplicationPriority.AT_ONCE;
    private LinkAppender appender;
    private long next = 5;
    private long missing;

    /** Creates a stub with these methods, by name, and the interface's default methods. */
    private static <T> T only(Class<T> type, Map<String, Answer> answers) {
        InvocationHandler handler =
                (proxy, method, arguments) -> method.isDefault() && !answers.containsKey(method.getName())
                        ? InvocationHandler.invokeDefault(proxy, method, arguments)
                        : Objects.requireNonNull(answers.get(method.getName()), method.getName())
                                .to(arguments);
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private LogEntryProto entry(long index) throws RaftLogIOException {
        if (index == missing) {
            throw new RaftLogIOException("the file is gone");
        }
        return LogEntryProto.newBuilder().setTerm(1).setIndex(index).build();
    }

    private RaftLog.EntryWithData withData(long index) throws RaftLogIOException {
        LogEntryProto entry = entry(index);
        return only(
                RaftLog.EntryWithData.class,
                Map.of("getSerializedSize", none -> entry.getSerializedSize(), "getEntry", timeout -> entry));
    }

    @BeforeEach
    void lead() {
        RaftLog log = only(
                RaftLog.class,
                Map.of(
                        "getTermIndex", index -> TermIndex.valueOf(1, (long) index[0]),
                        "getNextIndex", none -> LAST + 1,
                        "get", index -> entry((long) index[0]),
                        "getEntryWithData", index -> withData((long) index[0])));
        FollowerInfo follower = only(
                FollowerInfo.class,
                Map.of(
                        "getName", none -> "m1->m2",
                        "getNextIndex", none -> next,
                        "getSnapshotIndex", none -> 0L,
                        "getLastRpcSendTime", none -> Timestamp.currentTime(),
                        "getLastRpcResponseTime", none -> Timestamp.currentTime(),
                        "getLastHeartbeatSendTime", none -> Timestamp.currentTime()));
        RaftServer server = only(RaftServer.class, Map.of("getProperties", none -> new RaftProperties()));
        DivisionProperties properties = only(DivisionProperties.class, Map.of("minRpcTimeoutMs", none -> 60_000));
        RaftServer.Division division = only(
                RaftServer.Division.class,
                Map.of(
                        "getRaftServer", none -> server,
                        "getThreadGroup", none -> Thread.currentThread().getThreadGroup(),
                        "properties", none -> properties,
                        "getRaftLog", none -> log));
        LeaderState state = only(LeaderState.class, Map.of("newAppendEntriesRequestProto", this::request));
        appender = new LinkAppender(
                division,
                state,
                follower,
                timer,
                new FollowerConnector(timer, LinkCompression.OFF, null),
                () -> urgency,
                () -> ClusterId.NONE);
    }

    @SuppressWarnings("unchecked")
    private AppendEntriesRequestProto request(Object[] arguments) {
        return AppendEntriesRequestProto.newBuilder()
                .addAllEntries((List<LogEntryProto>) arguments[1])
                .setPreviousLog(((TermIndex) arguments[2]).toProto())
                .build();
    }

    @AfterEach
    void end() {
        timer.shutdownNow();
    }

    private List<Long> sent() throws RaftLogIOException {
        return appender.newAppendEntriesRequest(1, false).getEntriesList().stream()
                .map(LogEntryProto::getIndex)
                .toList();
    }

    @Test
    void sendsWhatTheFollowerDoesNotHave() throws Exception {
        assertThat(sent()).containsExactly(5L, 6L, 7L, 8L, 9L);
        assertThat(appender.newAppendEntriesRequest(2, true).getEntriesList()).isEmpty();
        next = LAST + 1;
        assertThat(appender.newAppendEntriesRequest(3, false)).isNull();
    }

    /** The log may delete a file while it is being read. */
    @Test
    void anUnreadableEntryDoesNotBlockLaterOnes() throws Exception {
        missing = 7;
        assertThatThrownBy(this::sent).isInstanceOf(RaftLogIOException.class);
        next = 8;
        assertThat(sent()).containsExactly(8L, 9L);
    }

    @Test
    void aHeartbeatConfirmsTheCommittedEntriesBeforeIt() {
        AppendEntriesReplyProto.Builder reply =
                AppendEntriesReplyProto.newBuilder().setMatchIndex(-1);
        assertThat(LinkAppender.matched(reply.setFollowerCommit(48).build(), 49, 48))
                .isEqualTo(48);
        assertThat(LinkAppender.matched(reply.setFollowerCommit(40).build(), 49, 48))
                .isEqualTo(40);
        assertThat(LinkAppender.matched(reply.setFollowerCommit(48).build(), 10, 48))
                .isEqualTo(9);
        assertThat(LinkAppender.matched(reply.setFollowerCommit(48).build(), 49, 45))
                .as("a former leader has committed entries that are not stable")
                .isEqualTo(45);
        assertThat(LinkAppender.matched(reply.setMatchIndex(60).build(), 49, 48))
                .isEqualTo(60);
    }

    /** Otherwise each write would wake each learner. */
    @Test
    void lowPriorityEntriesAreBatched() {
        CountDownLatch test = new CountDownLatch(1);
        var _ = timer.submit(() -> test.await(1, TimeUnit.MINUTES)); // nothing else runs meanwhile
        await().until(() -> timer.getQueue().isEmpty());
        appender.notifyLogAppender();
        assertThat(timer.getQueue()).isEmpty();
        urgency = ReplicationPriority.REPLICA;
        appender.notifyLogAppender();
        appender.notifyLogAppender();
        assertThat(timer.getQueue()).hasSize(1);
        test.countDown();
    }
}
