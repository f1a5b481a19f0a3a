package io.concordcache.raft.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.log.ratis.RatisLogging;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.member.MemberStore;
import io.concordcache.raft.member.TextCache;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.GrpcService;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.log.LogFiles;
import io.concordcache.raft.ratis.log.MemberLog;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.statemachine.RatisInternals;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.RaftConfigFileGuard;
import io.concordcache.raft.ratis.storage.SnapshotFile;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.ratis.storage.VoteFileGuard;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.DurableSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.LockInfo;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadInfo;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.logging.Logger;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.TermIndexProto;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorageDirectory;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.io.grpc.netty.NettyServerBuilder;
import org.apache.ratis.util.JmxRegister;
import org.apache.ratis.util.ProtoUtils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the Ratis internals that Concord relies on. If a test fails with another Ratis version, it names the dependent
 * code.
 */
@Timeout(60)
class RatisInternalsTest {
    @TempDir
    private Path directory;

    private static RaftServer.Division server(MemberStore store, RaftGroupId group) throws Exception {
        return store.stateMachine().getServer().get().getDivision(group);
    }

    @Test
    void reflectedFieldsAndFileNamesExist() throws Exception {
        MemberSettings settings = DurableSettings.of(Durability.DISK, directory);
        RaftGroupId group = RatisMember.groupId(settings.clusterName());
        RatisStateMachine machine;
        RaftServer.Division server;
        try (MemberStore store = MemberStore.start(settings)) {
            machine = store.stateMachine();
            server = server(store, group);
            assertThat(server).as("RatisMember.enter").isInstanceOf(RaftClientAsynchronousProtocol.class);
            assertThat(server.getRaftLog())
                    .as("RatisInternals.use: ServerState.log and MemoizedBase.value")
                    .isInstanceOf(MemberLog.class);
            assertThat(server.getRaftStorage().getMetadataFile())
                    .as("VoteFile: RaftStorageImpl.metaFile and its ref")
                    .isInstanceOf(VoteFileGuard.class);
            assertThat(machine.isServerTerminated()).isFalse();
            machine.requestSnapshot();
            long unused = TextCache.create(store);
            await().until(() -> machine.snapshotIndex() >= 0);
        }
        assertThat(machine.isServerTerminated()).isTrue();
        Path files = directory.resolve(group.getUuid().toString());
        Path current = files.resolve(RaftStorageDirectory.CURRENT_DIR_NAME);
        assertThat(current.resolve(VoteFileGuard.NAME)).exists();
        assertThat(current.resolve(RaftConfigFileGuard.NAME)).exists();
        assertThat(SnapshotFile.list(files.resolve(RaftStorageDirectory.STATE_MACHINE_DIR_NAME)))
                .isNotEmpty();
        assertThat(LogFiles.check(current, machine.snapshotIndex()))
                .as("LogFiles: names and content of the files of the log")
                .isEqualTo(machine.applied().get());
    }

    /** A member starts without these two, so no other test would miss them. */
    @Test
    void theInternalsThatAreNotResolvedAtStartupExist() throws Exception {
        String impl = "org.apache.ratis.server.impl.";
        assertThat(Class.forName(impl + "FollowerInfoImpl")
                        .getDeclaredMethod("catchUp")
                        .getReturnType())
                .isEqualTo(void.class);
        assertThat(Class.forName(impl + "RaftServerImpl")
                        .getDeclaredField("serverExecutor")
                        .getType())
                .isEqualTo(ExecutorService.class);
    }

    @Test
    void aClusterMemberUsesElectionTimeout() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(1)) {
            MemberStore store = cluster.store(cluster.members().get(0).id());
            assertThat(server(store, RatisMember.groupId(MemberSettings.DEFAULT_CLUSTER_NAME))
                            .properties())
                    .as("RatisInternals.use: RaftServerImpl.divisionProperties")
                    .isInstanceOf(ElectionTimeout.class);
        }
    }

    /** Ratis backdates the last response of each follower by the election timeout, and silent voters lose their vote. */
    @Test
    void aLongElectionTimeoutDoesNotMakeFollowersOfANewLeaderSeemSilent() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            String leader = cluster.leader();
            String nextId = leader.equals("m1") ? "m2" : "m1";
            MemberStore next = cluster.store(nextId);
            RaftServer.Division division = server(next, RatisMember.groupId(MemberSettings.DEFAULT_CLUSTER_NAME));
            String stopped = cluster.members().stream()
                    .map(Member::id)
                    .filter(id -> !id.equals(leader) && !id.equals(nextId))
                    .findFirst()
                    .orElseThrow();
            long began = System.nanoTime();
            cluster.stop(stopped);
            new RatisInternals(division)
                    .use(new ElectionTimeout(division.properties(), Duration.ofMinutes(1), () -> 10_000_000));

            await().atMost(Duration.ofSeconds(40)).ignoreExceptions().until(() -> {
                next.admin().transferLeadership(nextId);
                return next.stateMachine().followers().isLeader();
            });

            assertThat(next.stateMachine().followers().silentMillis(stopped))
                    .isLessThanOrEqualTo(
                            900 + Duration.ofNanos(System.nanoTime() - began).toMillis());
        }
    }

    @Test
    void anotherVersionOfRatisIsNamedAsTheReason() {
        RaftServer.Division other = (RaftServer.Division) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {RaftServer.Division.class},
                (proxy, method, arguments) -> null);
        assertThatThrownBy(() -> new RatisInternals(other))
                .isInstanceOf(StartException.class)
                .satisfies(failure -> assertThat(StartupChecks.startException(
                                MemberSettings.memory(), directory, new IOException(new CompletionException(failure))))
                        .hasMessageContaining("Apache Ratis 3.3.0")
                        .hasMessageContaining("concord-bom")
                        .hasMessageNotContaining("backup"));
    }

    @Test
    void appendMethodsHaveTheReturnTypesThatHookedRpcTypeExpects() {
        for (Method method : RaftServer.class.getMethods()) {
            List<Class<?>> takes = Arrays.asList(method.getParameterTypes());
            if (takes.contains(AppendEntriesRequestProto.class)) {
                assertThat(method.getReturnType()).isIn(CompletableFuture.class, AppendEntriesReplyProto.class);
            } else if (takes.contains(InstallSnapshotRequestProto.class)) {
                assertThat(method.getReturnType()).isEqualTo(InstallSnapshotReplyProto.class);
            }
        }
    }

    @Test
    void suppressedLoggersExist() throws Exception {
        Field levels = RatisLogging.class.getDeclaredField("LEVELS");
        levels.setAccessible(true);
        assertThat(((Map<?, ?>) levels.get(null)).keySet().stream().map(String::valueOf))
                .contains(RaftServer.Division.LOG.getName(), JmxRegister.class.getName());

        var _ = Class.forName(GrpcService.class.getName());
        Field connections = Class.forName(NettyServerBuilder.class.getPackageName() + ".NettyServerTransport")
                .getDeclaredField("connectionLog");
        connections.setAccessible(true);
        assertThat(((Logger) connections.get(null)).getFilter())
                .as("GrpcService.ENDED")
                .isNotNull();
    }

    private static RequestVoteRequestProto vote(RaftGroupId group) {
        return RequestVoteRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(ByteString.copyFromUtf8("other"))
                        .setReplyId(RaftPeers.ALONE.toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(group)))
                .setCandidateTerm(1)
                .setCandidateLastEntry(TermIndexProto.getDefaultInstance())
                .setPreVote(true)
                .build();
    }

    /**
     * {@link io.concordcache.raft.ratis.transport.FollowerAckGuard.RatisServer#follows} reads the term under the same lock.
     */
    @Test
    void votesAreGrantedUnderTheServerLock() throws Exception {
        MemberSettings settings = MemberSettings.memory();
        RaftGroupId group = RatisMember.groupId(settings.clusterName());
        try (MemberStore store = MemberStore.start(settings)) {
            RaftServer.Division server = server(store, group);
            CompletableFuture<Object> answer = new CompletableFuture<>();
            Thread voter = new Thread(() -> {
                try {
                    answer.complete(server.getRaftServer().requestVote(vote(group)));
                } catch (Exception e) {
                    answer.completeExceptionally(e);
                }
            });
            synchronized (server) {
                voter.start();
                await().until(() -> waitsForLock(voter, server));
            }
            assertThat(answer.get()).isNotNull();
        }
    }

    private static boolean waitsForLock(Thread thread, Object lock) {
        ThreadInfo info = ManagementFactory.getThreadMXBean().getThreadInfo(thread.threadId());
        LockInfo awaited = info == null ? null : info.getLockInfo();
        return awaited != null && awaited.getIdentityHashCode() == System.identityHashCode(lock);
    }

    /** Ratis promotes a learner under the server lock, which the learner's election timer takes whenever it wakes. */
    @Test
    void aLearnerIsPromotedWhileItsElectionTimerWaitsForTheServerLock() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(
                LocalCluster.freeMembers(3),
                on -> on.with(new ClusterSettings(
                        on.cluster().self(), on.cluster().members(), false, 1, Duration.ofMinutes(1))))) {
            RaftServer.Division learner =
                    server(cluster.follower(), RatisMember.groupId(MemberSettings.DEFAULT_CLUSTER_NAME));
            assertThat(learner.getInfo().isListener()).isTrue();

            CompletableFuture<?> appended = LocalCluster.inBackground(() -> {
                synchronized (learner) {
                    await().atMost(Duration.ofSeconds(25))
                            .until(() -> Thread.getAllStackTraces().keySet().stream()
                                    .filter(thread ->
                                            thread.getClass().getSimpleName().equals("FollowerState"))
                                    .anyMatch(timer -> waitsForLock(timer, learner)));
                    try {
                        return learner.getRaftServer().appendEntriesAsync(promotion(learner));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            });

            assertThat(appended).succeedsWithin(Duration.ofSeconds(30));
            assertThat(learner.getInfo().isListener()).isFalse();
        }
    }

    /**
     * A leader that has removed itself pauses and then closes its server, both under the server lock. The close waits for the
     * threads that handle membership changes and send snapshots, which need that lock.
     */
    @Test
    void aLeaderThatHasRemovedItselfRefusesTheNextMembershipChange() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(3)) {
            RatisMember leader = await().atMost(Duration.ofSeconds(20))
                    .ignoreExceptionsInstanceOf(StoreException.class)
                    .until(() -> removeLeader(cluster), Objects::nonNull);
            Membership left = leader.membership();

            CompletableFuture<Boolean> isRefused = LocalCluster.inBackground(() -> leader.changeMembership(left, left)
                    .handle((done, failure) -> failure != null)
                    .join());

            assertThat(isRefused).succeedsWithin(Duration.ofSeconds(20)).isEqualTo(true);
        }
    }

    private static RatisMember removeLeader(LocalCluster cluster) {
        String id = cluster.leader();
        RatisMember leader = cluster.store(id).current();
        cluster.store(id).admin().removeMember(id);
        return leader;
    }

    /** Returns the leader's next request, with a configuration in which all members vote. */
    private static AppendEntriesRequestProto promotion(RaftServer.Division learner) {
        TermIndex last = learner.getRaftLog().getLastEntryTermIndex();
        long term = learner.getInfo().getCurrentTerm();
        RaftConfigurationProto.Builder configuration = RaftConfigurationProto.newBuilder();
        for (RaftPeerRole role : List.of(RaftPeerRole.FOLLOWER, RaftPeerRole.LISTENER)) {
            for (RaftPeer peer : learner.getRaftConf().getAllPeers(role)) {
                configuration.addPeers(peer.getRaftPeerProto().toBuilder().setStartupRole(RaftPeerRole.FOLLOWER));
            }
        }
        return AppendEntriesRequestProto.newBuilder()
                .setServerRequest(RaftRpcRequestProto.newBuilder()
                        .setRequestorId(learner.getInfo().getLeaderId().toByteString())
                        .setReplyId(learner.getId().toByteString())
                        .setRaftGroupId(ProtoUtils.toRaftGroupIdProtoBuilder(
                                learner.getMemberId().getGroupId())))
                .setLeaderTerm(term)
                .setPreviousLog(last.toProto())
                .addEntries(LogEntryProto.newBuilder()
                        .setTerm(term)
                        .setIndex(last.getIndex() + 1)
                        .setConfigurationEntry(configuration))
                .build();
    }
}
