package io.concordcache.raft.ratis.transport;

import io.concordcache.raft.link.Link;
import io.concordcache.raft.membership.PeerMessagePolicy;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.GrpcService;
import io.concordcache.raft.ratis.link.GrpcTls;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.replication.ClusterIdField;
import io.concordcache.raft.ratis.replication.LinkAppender;
import io.concordcache.raft.ratis.replication.LinkServer;
import io.concordcache.raft.ratis.statemachine.RatisInternals;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.tls.PeerCertificate;
import io.concordcache.raft.tls.Tls;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.GrpcFactory;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.grpc.server.GrpcServicesImpl;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto.AppendResult;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotReplyProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.RaftRpcRequestProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.jspecify.annotations.Nullable;

/**
 * The transport of a cluster member: Ratis' gRPC transport for elections, and {@link Link}s with {@link Hooks} for log
 * replication. Public because Ratis instantiates it by class name.
 */
public final class HookedRpcType implements RpcType {
    public static final String HOOKS = "concord.hooks";
    public static final String LINKS = "concord.links";
    public static final String GUARD = "concord.guard";

    /** Replication callbacks. Called by Ratis' threads; must not block. */
    public interface Hooks {
        /** Called on a follower before it appends the request's entries. */
        void appending(AppendEntriesRequestProto request);

        /** Completes when the follower may acknowledge the request's entries. */
        CompletableFuture<?> confirmed(AppendEntriesRequestProto request);

        /** Called on a follower before a snapshot up to this index replaces its log. May block briefly. */
        void replacing(long lastIndex);

        /** Called on a follower after it has accepted the request. */
        void appended(AppendEntriesRequestProto request);

        /** Called on the leader when a follower's match index has advanced. */
        void matched();

        /** Called on the leader after it has processed a follower's reply. */
        void replied(LogAppender appender);

        /** Returns whether writes may wait for this member, because it holds a read lease or has forwarded a write. */
        boolean isAwaited(String member);

        /** Returns the stable index, which caps the commit index that the leader sends to followers. */
        long stable();
    }

    @Override
    public String name() {
        return getClass().getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return new Factory(parameters);
    }

    private static final class Factory extends GrpcFactory {
        private final Hooks hooks;
        private final LinkServer links;
        private final ClusterGuard guard;
        private final GrpcServices.Customizer customizer;

        Factory(Parameters parameters) {
            super(parameters);
            hooks = parameters.getNonNull(HOOKS, Hooks.class);
            links = parameters.getNonNull(LINKS, LinkServer.class);
            guard = parameters.getNonNull(GUARD, ClusterGuard.class);
            customizer = GrpcConfigKeys.Server.servicesCustomizer(parameters);
        }

        @Override
        public GrpcServices newRaftServerRpc(RaftServer server) {
            FollowerAckGuard.RatisServer ratis = new FollowerAckGuard.RatisServer(server);
            FollowerAckGuard log = new FollowerAckGuard(ratis);
            links.serve(new LinkServer.FollowerHandler() {
                @Override
                public CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request)
                        throws IOException {
                    requireAddressee(server, request.getServerRequest());
                    return Factory.this.append(log, request);
                }

                @Override
                public void apply(AppendEntriesRequestProto request) throws IOException {
                    ratis.apply(request);
                }

                @Override
                public InstallSnapshotReplyProto installSnapshot(InstallSnapshotRequestProto request)
                        throws IOException {
                    requireAddressee(server, request.getServerRequest());
                    return install(log, request);
                }

                @Override
                public boolean isEnding() {
                    return server.getLifeCycleState().isClosingOrClosed();
                }
            });
            RaftServer hooked = (RaftServer) Proxy.newProxyInstance(
                    getClass().getClassLoader(),
                    new Class<?>[] {RaftServer.class},
                    (proxy, method, arguments) -> receive(server, log, method, arguments));
            Tls tls = links.tls();
            GrpcServices services = tls == null
                    ? super.newRaftServerRpc(hooked)
                    : GrpcServicesImpl.newBuilder()
                            .setServer(hooked)
                            .setCustomizer(customizer)
                            .setServerSslContextForClient(GrpcTls.client(tls))
                            .build();
            GuardedRpc rpc = new GuardedRpc(services, guard);
            links.onClose(rpc::releaseIfUnstarted);
            return rpc;
        }

        /** Dispatches on the argument's type, not the method name, so that no append can bypass {@link FollowerAckGuard}. */
        private Object receive(RaftServer server, FollowerAckGuard log, Method method, Object[] arguments)
                throws Throwable {
            Object request = arguments == null || arguments.length == 0 ? null : arguments[0];
            Caller caller = GrpcService.CALLER.get();
            RaftRpcRequestProto ofMember = MemberAuthenticator.memberRequestHeader(request);
            if (ofMember != null) {
                links.members()
                        .require(
                                caller == null
                                        ? PeerCertificate.NOBODY
                                        : caller.identity().peer(),
                                ofMember.getRequestorId());
                requireAddressee(server, ofMember);
            }
            if (request instanceof RequestVoteRequestProto) {
                guard.awaitVoting();
            }
            if (request instanceof AppendEntriesRequestProto entries) {
                CompletableFuture<AppendEntriesReplyProto> reply = append(log, entries);
                return method.getReturnType().isInstance(reply) ? reply : reply.join();
            }
            if (request instanceof InstallSnapshotRequestProto chunk) {
                return install(log, chunk);
            }
            return invoke(server, method, arguments);
        }

        /**
         * Refuses a request addressed to another member or cluster: this member's vote or log would be attributed to
         * that member.
         */
        private void requireAddressee(RaftServer server, RaftRpcRequestProto request) throws IOException {
            String refusal = PeerMessagePolicy.raftRefusal(guard.clusterId(), ClusterIdField.of(request));
            if (refusal != null) {
                throw new IOException(refusal);
            }
            if (!request.getReplyId().equals(server.getId().toByteString())) {
                throw new IOException("this address belongs to member " + server.getId() + ", not "
                        + request.getReplyId().toStringUtf8());
            }
        }

        private CompletableFuture<AppendEntriesReplyProto> append(
                FollowerAckGuard log, AppendEntriesRequestProto request) throws IOException {
            hooks.appending(request);
            return log.append(request)
                    .thenCompose(reply -> reply.getResult() == AppendResult.SUCCESS
                            ? hooks.confirmed(request).thenApply(confirmed -> reply)
                            : CompletableFuture.completedFuture(reply))
                    .thenApply(reply -> {
                        if (reply.getResult() == AppendResult.SUCCESS) {
                            adoptClusterId(request);
                            hooks.appended(request);
                        }
                        return reply;
                    });
        }

        /**
         * Adopts the id only once the log has reached the leader's term: it then includes every recovery that the epoch
         * counts.
         */
        private void adoptClusterId(AppendEntriesRequestProto request) {
            int count = request.getEntriesCount();
            long lastTerm = count == 0
                    ? request.getPreviousLog().getTerm()
                    : request.getEntries(count - 1).getTerm();
            if (lastTerm == request.getLeaderTerm()) {
                try {
                    guard.following(ClusterIdField.of(request.getServerRequest()));
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }

        private InstallSnapshotReplyProto install(FollowerAckGuard log, InstallSnapshotRequestProto chunk)
                throws IOException {
            if (chunk.getSnapshotChunk().getDone()) {
                hooks.replacing(chunk.getSnapshotChunk().getTermIndex().getIndex());
            }
            return log.installSnapshot(chunk);
        }

        private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
            try {
                return method.invoke(target, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        }

        @Override
        public LogAppender newLogAppender(RaftServer.Division division, LeaderState state, FollowerInfo follower) {
            RatisStateMachine machine = (RatisStateMachine) division.getStateMachine();
            LogAppender appender = new LinkAppender(
                    division,
                    new HookedLeaderState(
                            state,
                            hooks,
                            guard,
                            machine,
                            division,
                            division.getInfo().getCurrentTerm()),
                    follower,
                    links.timer(),
                    links.followers(),
                    () -> machine.followers().priority(follower, hooks::isAwaited),
                    guard::clusterId);
            machine.followers().add(division, state, appender);
            return appender;
        }
    }

    private static boolean isLearner(RaftServer.Division division, FollowerInfo follower) {
        return division.getRaftConf().getPeer(follower.getId(), RaftPeerRole.LISTENER) != null;
    }

    /**
     * Returns the commit index to send: at most the index up to which accepting the request proves that the logs match.
     */
    static long leaderCommit(long committed, List<LogEntryProto> entries, @Nullable TermIndex previous) {
        // A heartbeat without a previous entry proves no match, not even of the first entry.
        long matched = !entries.isEmpty()
                ? entries.get(entries.size() - 1).getIndex()
                : previous == null ? RaftLog.INVALID_LOG_INDEX : previous.getIndex();
        return Math.min(committed, matched);
    }

    /**
     * Wraps Ratis' leader state for one term, to control the commit index that followers receive and to commit on their
     * replies.
     */
    private record HookedLeaderState(
            LeaderState state,
            Hooks hooks,
            ClusterGuard guard,
            RatisStateMachine machine,
            RaftServer.Division division,
            long term)
            implements LeaderState {

        /**
         * As in Ratis ({@code ServerProtoUtils}), but caps the commit index at the stable index. Omits the other
         * members' commit indexes, which a follower does not need and which are larger than most entries.
         */
        @Override
        public AppendEntriesRequestProto newAppendEntriesRequestProto(
                FollowerInfo follower, List<LogEntryProto> entries, @Nullable TermIndex previous, long callId) {
            if (division.getInfo().getCurrentTerm() != term) {
                throw new IllegalStateException("this member is no longer the leader");
            }
            long committed = Math.min(division.getRaftLog().getLastCommittedIndex(), hooks.stable());
            AppendEntriesRequestProto.Builder request = AppendEntriesRequestProto.newBuilder()
                    .setServerRequest(ClusterIdField.stamp(
                            ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getMemberId(), follower.getId())
                                    .setCallId(callId),
                            guard.clusterId()))
                    .setLeaderTerm(term)
                    .setLeaderCommit(leaderCommit(committed, entries, previous))
                    .setInitializing(state.isFollowerBootstrapping(follower))
                    .addAllEntries(entries);
            if (previous != null) {
                request.setPreviousLog(previous.toProto());
            }
            return request.build();
        }

        @Override
        public void onFollowerSuccessAppendEntries(FollowerInfo follower) {
            if (state.isFollowerBootstrapping(follower) && isLearner(division, follower)) {
                RatisInternals.caughtUp(follower);
            }
            if (!machine.commits().commitReplicated() || state.isFollowerBootstrapping(follower)) {
                state.onFollowerSuccessAppendEntries(follower);
            }
            hooks.matched();
        }

        @Override
        public void restart(LogAppender appender) {
            state.restart(appender);
        }

        @Override
        public void checkHealth(FollowerInfo follower) {
            state.checkHealth(follower);
        }

        @Override
        public boolean onFollowerTerm(FollowerInfo follower, long followerTerm) {
            return state.onFollowerTerm(follower, followerTerm);
        }

        /** Ratis would also notify all appenders and watch requests; Concord uses no watch requests. */
        @Override
        public void onFollowerCommitIndex(FollowerInfo follower, long commitIndex) {
            var _ = follower.updateCommitIndex(commitIndex);
        }

        @Override
        public boolean isFollowerBootstrapping(FollowerInfo follower) {
            return state.isFollowerBootstrapping(follower);
        }

        @Override
        public void onAppendEntriesReply(LogAppender appender, AppendEntriesReplyProto reply) {
            state.onAppendEntriesReply(appender, reply);
            // A quorum may have acknowledged the last entry before the leader's own log counted it as written.
            if (reply.getIsHearbeat()
                    && reply.getResult() == AppendEntriesReplyProto.AppendResult.SUCCESS
                    && hooks.stable() < appender.getFollower().getMatchIndex()) {
                onFollowerSuccessAppendEntries(appender.getFollower());
            }
            hooks.replied(appender);
        }
    }
}
