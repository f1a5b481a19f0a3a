package io.concordcache.raft.ratis;

import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.Logged;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.LinkCompression;
import io.concordcache.raft.ratis.link.MemberCheck;
import io.concordcache.raft.ratis.link.MemberNames;
import io.concordcache.raft.ratis.link.PortThreads;
import io.concordcache.raft.ratis.link.RpcService;
import io.concordcache.raft.ratis.link.SharedPort;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.replication.LinkServer;
import io.concordcache.raft.ratis.statemachine.EntryMessage;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.statemachine.VoterConfiguration;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.ratis.transport.ClusterGuard;
import io.concordcache.raft.ratis.transport.HookedRpcType;
import io.concordcache.raft.ratis.transport.VoteConnections;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.tls.Tls;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.grpc.server.GrpcServices;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.RaftClientAsynchronousProtocol;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.SetConfigurationRequest;
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.TransferLeadershipRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.Timestamp;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** One Ratis server with at most one group, called in-process. */
public final class RatisMember implements AutoCloseable {
    private static final Logger LOG = Log.of(RatisMember.class);
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;

    static {
        // Ratis ends the JVM when something goes badly wrong, and when any thread at all ends with an exception: not in
        // the JVM of a user.
        Thread.UncaughtExceptionHandler users = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(users);
    }

    private static final long OLD_MILLIS = 1_000;

    private final RaftServer server;
    private final RatisStateMachine stateMachine;
    /** Connections of others to this member. */
    private final Closeable links;

    private final RaftPeerId id;
    private final RaftGroupId groupId;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();
    private final WriteBacklog backlog;

    /** Since when the configuration that votes was found to be an old one, null if it was not at the last look. */
    private @Nullable Timestamp oldSince;

    private volatile RaftServer.@Nullable Division division;
    /** The division as it takes requests without a hop to another thread; an interface that it does not declare. */
    private volatile @Nullable RaftClientAsynchronousProtocol requests;

    /** Each write of a follower asks for it. */
    private volatile @Nullable KnownLeader knownLeader;

    private record KnownLeader(RaftPeerId id, long configurationIndex, Member member) {}

    private RatisMember(RaftServer server, RaftGroupId groupId, RatisStateMachine stateMachine, Closeable links) {
        this.server = server;
        this.links = links;
        this.backlog = new WriteBacklog(stateMachine.logMemory());
        this.stateMachine = stateMachine;
        this.id = server.getId();
        this.groupId = groupId;
    }

    public static RaftGroupId groupId(String clusterName) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(("concord:" + clusterName).getBytes(StandardCharsets.UTF_8)));
    }

    /** Where in the directory of a member Ratis keeps what is of this cluster. */
    public static Path groupDirectory(Path directory, String clusterName) {
        return directory.resolve(groupId(clusterName).getUuid().toString());
    }

    /** Its name in Ratis. */
    public RaftGroupMemberId memberId() {
        return RaftGroupMemberId.valueOf(id, groupId);
    }

    /** Starts a member that stands alone. It leads when the state machine hears so. */
    public static RatisMember startAlone(MemberSettings settings, Path directory, RatisStateMachine stateMachine) {
        RaftGroupId groupId = groupId(settings.clusterName());
        RaftGroup group = RaftGroup.valueOf(
                groupId,
                RaftPeer.newBuilder()
                        .setId(MemberNames.ALONE)
                        .setAddress("127.0.0.1:0")
                        .build());
        return start(settings, directory, stateMachine, MemberNames.ALONE, group, new Parameters(), () -> {});
    }

    /**
     * Starts a member of a cluster. If its directory is new it is in no group yet and only answers requests; see {@link
     * #form} and {@link #awaitJoin}.
     *
     * @param initial the configuration of an existing group until its log has one
     */
    public static RatisMember startInCluster(
            MemberSettings settings,
            ClusterSettings cluster,
            Path directory,
            RatisStateMachine stateMachine,
            RpcService.Handler handler,
            HookedRpcType.Hooks hooks,
            LinkCompression compression,
            @Nullable Tls tls,
            MemberCheck members,
            ClusterGuard guard,
            Membership initial) {
        RaftGroupId groupId = groupId(settings.clusterName());
        Parameters parameters = new Parameters();
        parameters.put(HookedRpcType.GUARD, guard, ClusterGuard.class);
        LinkServer links =
                new LinkServer(settings.clusterName(), handler, compression, tls, members, stateMachine.logMemory());
        parameters.put(HookedRpcType.HOOKS, hooks, HookedRpcType.Hooks.class);
        parameters.put(HookedRpcType.LINKS, links, LinkServer.class);
        GrpcServices.Customizer streams = RpcService.on(settings.clusterName(), handler, tls, members);
        PortThreads threads = new PortThreads();
        GrpcConfigKeys.Server.setServicesCustomizer(
                parameters,
                (builder, types) -> threads.serve(streams.customize(builder, types)
                        .channelFactory(() -> new SharedPort(
                                links, tls != null, settings.security().limits()))));
        Closeable port = () -> {
            links.close();
            threads.close();
        };
        RaftGroup known = StartupChecks.hasGroup(directory, groupId) ? group(groupId, initial) : null;
        try {
            return start(
                    settings,
                    directory,
                    stateMachine,
                    MemberNames.raftId(cluster.self().id()),
                    known,
                    parameters,
                    port);
        } catch (RuntimeException e) {
            closePort(port);
            throw e;
        }
    }

    private static RatisMember start(
            MemberSettings settings,
            Path directory,
            RatisStateMachine stateMachine,
            RaftPeerId id,
            @Nullable RaftGroup group,
            Parameters parameters,
            Closeable links) {
        RaftGroupId groupId = groupId(settings.clusterName());
        StartupChecks.check(settings, directory, groupId);
        RaftServer server = null;
        try {
            server = RaftServer.newBuilder()
                    .setServerId(id)
                    .setGroup(group)
                    .setStateMachineRegistry(gid -> stateMachine)
                    .setOption(RaftStorage.StartupOption.RECOVER)
                    .setProperties(ServerProperties.of(settings, directory))
                    .setParameters(parameters)
                    .build();
            server.start();
            RatisMember member = new RatisMember(server, groupId, stateMachine, links);
            if (group != null) {
                member.enter();
            }
            return member;
        } catch (IOException | RuntimeException e) {
            if (server != null) {
                close(server);
            }
            throw StartupChecks.startException(settings, directory, e);
        }
    }

    private void enter() throws IOException {
        RaftServer.Division entered = server.getDivision(groupId);
        requests = (RaftClientAsynchronousProtocol) entered;
        division = entered;
    }

    /** The shortest election timeout at present. */
    public long electionTimeoutMillis() {
        RaftServer.Division now = division;
        return now == null ? ElectionTimeout.BASE_MILLIS : now.properties().minRpcTimeoutMs();
    }

    public boolean hasGroup() {
        return division != null;
    }

    /** Makes the group with these members; the same on each of them. */
    public void form(Membership membership) throws IOException {
        addGroup(group(groupId, membership));
    }

    private static RaftGroup group(RaftGroupId groupId, Membership membership) {
        return RaftGroup.valueOf(
                groupId,
                Stream.concat(
                                membership.voters().stream().map(MemberNames::peer),
                                membership.replicas().stream().map(RatisMember::replica))
                        .toList());
    }

    private static RaftPeer replica(Member member) {
        return RaftPeer.newBuilder(MemberNames.peer(member))
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
    }

    /** Makes a group without members, in which this one waits until the leader of the cluster adds it. */
    public void awaitJoin() throws IOException {
        addGroup(RaftGroup.valueOf(groupId));
    }

    /** As {@link #awaitJoin()}, where it is to be a replica first. */
    public void awaitReplica(Member self) throws IOException {
        addGroup(RaftGroup.valueOf(groupId, replica(self)));
    }

    private void addGroup(RaftGroup group) throws IOException {
        RaftClientReply reply = server.groupManagement(
                GroupManagementRequest.newAdd(clientId, id, callId.incrementAndGet(), group, true));
        if (reply.getException() != null) {
            throw reply.getException();
        }
        enter();
    }

    /**
     * Puts an entry into the log, if this member leads; completes when it is applied here and stable.
     *
     * @return fails with {@link GroupCommit.NotAppendedException} if it is surely not in the log
     */
    public CompletableFuture<Logged> append(LogEntry entry) {
        RaftClientAsynchronousProtocol to = requests;
        if (to == null || !isLeader()) {
            return CompletableFuture.failedFuture(
                    new GroupCommit.NotAppendedException("this member does not lead", null));
        }
        CompletableFuture<Logged> result = new CompletableFuture<>();
        EntryMessage message = new EntryMessage(entry, result);
        long bytes = message.getContent().size();
        String full = backlog.add(bytes);
        if (full != null) {
            return CompletableFuture.failedFuture(new GroupCommit.NotAppendedException(full, null));
        }
        RaftClientRequest request = RaftClientRequest.newBuilder()
                .setClientId(clientId)
                .setServerId(id)
                .setGroupId(groupId)
                .setCallId(callId.incrementAndGet())
                .setMessage(message)
                .setType(RaftClientRequest.writeRequestType())
                .build();
        try {
            var unused = to.submitClientRequestAsync(request).whenComplete((reply, failure) -> {
                backlog.remove(bytes);
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (reply.getException() != null) { // else the state machine answers
                    result.completeExceptionally(cause(reply.getException()));
                }
            });
        } catch (IOException | RuntimeException e) {
            backlog.remove(bytes);
            return CompletableFuture.failedFuture(e);
        }
        stateMachine.appended();
        return result;
    }

    private static Exception cause(Exception refusal) {
        return refusal instanceof LeaderNotReadyException || refusal instanceof LeaderSteppingDownException
                ? new GroupCommit.NotAppendedException(String.valueOf(refusal.getMessage()), refusal)
                : refusal;
    }

    /** Whether this member leads a group without others. */
    public boolean leadsAlone() {
        return isLeader() && members().size() == 1;
    }

    public boolean isLeader() {
        RaftServer.Division in = division;
        return in != null && in.getInfo().isLeader();
    }

    /** Whether this member leads, and has applied all that was committed before it did. */
    public boolean isReady() {
        RaftServer.Division in = division;
        return in != null && in.getInfo().isLeaderReady();
    }

    public long term() {
        RaftServer.Division in = division;
        return in == null ? 0 : in.getInfo().getCurrentTerm();
    }

    /** Up to where this member knows the log to be committed; -1 if it is in no group. */
    public long commitIndex() {
        RaftServer.Division in = division;
        return in == null ? -1 : in.getRaftLog().getLastCommittedIndex();
    }

    /** Since when the leader was not heard, in milliseconds; 0 on the leader, and where nobody is followed. */
    public long leaderSilentMillis() {
        RaftServer.Division in = division;
        return in == null
                ? 0
                : in.getInfo()
                        .getRoleInfoProto()
                        .getFollowerInfo()
                        .getLeaderInfo()
                        .getLastRpcElapsedTimeMs();
    }

    /** The member that leads as far as this one knows, null for none. */
    @Nullable
    public Member leader() {
        RaftServer.Division in = division;
        if (in == null) {
            return null;
        }
        RaftPeerId leader = in.getInfo().getLeaderId();
        VoterConfiguration configuration = configuration(in);
        KnownLeader known = knownLeader;
        if (known == null || !known.id.equals(leader) || known.configurationIndex != configuration.index()) {
            known = configuration
                    .all()
                    .filter(peer -> peer.getId().equals(leader))
                    .findFirst()
                    .map(peer -> new KnownLeader(peer.getId(), configuration.index(), MemberNames.member(peer)))
                    .orElse(null);
            knownLeader = known;
        }
        return known == null ? null : known.member;
    }

    /** Members of the newest configuration in the log, replicas too; empty for one that waits to join. */
    public List<Member> members() {
        RaftServer.Division in = division;
        return in == null ? List.of() : members(configuration(in).all());
    }

    /** Who of them votes. */
    public Membership membership() {
        RaftServer.Division in = division;
        if (in == null) {
            return Membership.NONE;
        }
        VoterConfiguration configuration = configuration(in);
        List<Member> voters = members(configuration.voting());
        List<Member> replicas = new ArrayList<>(members(configuration.all()));
        replicas.removeAll(voters);
        return new Membership(voters, replicas);
    }

    private static List<Member> members(Stream<RaftPeer> peers) {
        return peers.map(MemberNames::member).toList();
    }

    /**
     * The newest configuration. The one that Ratis uses may be older: a follower that cuts entries off forgets those that
     * take their place, if a configuration is among them (Ratis 3.3.0, {@code ServerState.truncate} after {@code
     * updateConfiguration}).
     */
    private VoterConfiguration configuration(RaftServer.Division in) {
        VoterConfiguration used = VoterConfiguration.of(in.getRaftConf());
        VoterConfiguration committed = stateMachine.configuration();
        return committed == null || committed.index() <= used.index() ? used : committed;
    }

    /**
     * Whether Ratis has voted by an old configuration with other members for a while, see {@link #configuration}; a restart mends
     * it. For a moment it does so with each piece of a snapshot, too ({@code SnapshotInstallationHandler.installSnapshotImpl}).
     */
    public synchronized boolean votesByOldConfiguration() {
        if (!usesOldConfiguration()) {
            oldSince = null;
            return false;
        }
        if (oldSince == null) {
            oldSince = Timestamp.currentTime();
        }
        return oldSince.elapsedTimeMs() >= OLD_MILLIS;
    }

    private boolean usesOldConfiguration() {
        RaftServer.Division in = division;
        if (in == null) {
            return false;
        }
        VoterConfiguration used = VoterConfiguration.of(in.getRaftConf());
        VoterConfiguration newest = configuration(in);
        return used.index() < newest.index()
                && !(ids(used.current()).equals(ids(newest.current()))
                        && ids(used.previous()).equals(ids(newest.previous())));
    }

    /** How far the log goes here, whether committed or not. */
    public Position position() {
        RaftServer.Division in = division;
        if (in == null) {
            return new Position(-1, -1);
        }
        TermIndex last = in.getRaftLog().getLastEntryTermIndex();
        long applied = in.getInfo().getLastAppliedIndex();
        return new Position(
                last == null ? applied : Math.max(last.getIndex(), applied),
                configuration(in).index());
    }

    /** Term of the last log entry, or of the snapshot that replaced it; 0 for none. */
    public long lastTerm() {
        RaftServer.Division in = division;
        TermIndex last = in == null ? null : in.getRaftLog().getLastEntryTermIndex();
        TermIndex snapshot = in == null ? null : stateMachine.latestSnapshot();
        return Math.max(last == null ? 0 : last.getTerm(), snapshot == null ? 0 : snapshot.getTerm());
    }

    /** Who votes, be this member one of them or a replica; null if it is in no group, or not in it any more. */
    @Nullable
    public Voters voters() {
        RaftServer.Division in = division;
        if (in == null || !in.getInfo().isAlive()) {
            return null;
        }
        VoterConfiguration configuration = configuration(in);
        if (configuration.all().noneMatch(peer -> peer.getId().equals(id))) {
            return null;
        }
        return new Voters(
                configuration.index(),
                ids(configuration.current()),
                ids(configuration.previous()),
                configuration
                        .voting()
                        .filter(peer -> !peer.getId().equals(id))
                        .map(MemberNames::member)
                        .toList());
    }

    private static java.util.Set<String> ids(Collection<RaftPeer> peers) {
        return peers.stream().map(peer -> MemberNames.memberId(peer.getId())).collect(Collectors.toSet());
    }

    /**
     * Changes who belongs to the group; completes when each that is new has the log, and the change is committed. Only on the
     * leader.
     *
     * @param now as the caller saw it; if it has changed since, nothing is done
     */
    public CompletableFuture<?> change(Membership now, Membership next) {
        SetConfigurationRequest.Arguments arguments = SetConfigurationRequest.Arguments.newBuilder()
                .setMode(SetConfigurationRequest.Mode.COMPARE_AND_SET)
                .setServersInCurrentConf(peers(now.voters()))
                .setListenersInCurrentConf(peers(now.replicas()))
                .setServersInNewConf(peers(next.voters()))
                .setListenersInNewConf(peers(next.replicas()))
                .build();
        return done(() -> server.setConfigurationAsync(
                new SetConfigurationRequest(clientId, id, groupId, callId.incrementAndGet(), arguments)));
    }

    private static List<RaftPeer> peers(List<Member> members) {
        return members.stream().map(MemberNames::peer).toList();
    }

    /** Whether this is why a change of the members failed: the lead was lost meanwhile. */
    public static boolean isLostLead(Throwable failure) {
        return failure instanceof NotLeaderException;
    }

    /** Whether this is why a change of the members failed: another one is in progress. */
    public static boolean isChangeInProgress(Throwable failure) {
        return failure instanceof ReconfigurationInProgressException;
    }

    /** Ids of the members that may lead on when this one does not, the best first; none if this one does not lead. */
    public List<String> heirs() {
        return stateMachine.followers().heirs();
    }

    /** Hands the lead over; completes when the other has it. Only on the leader. */
    public CompletableFuture<?> transferLeadership(String to, long timeoutMillis) {
        stateMachine.handsOver(true);
        return done(() -> server.transferLeadershipAsync(new TransferLeadershipRequest(
                        clientId, id, groupId, callId.incrementAndGet(), MemberNames.raftId(to), timeoutMillis)))
                .whenComplete((done, failure) -> stateMachine.handsOver(false));
    }

    private interface Call {
        CompletableFuture<RaftClientReply> send() throws IOException;
    }

    private static CompletableFuture<?> done(Call call) {
        try {
            return call.send().thenCompose(RatisMember::succeeded);
        } catch (IOException | RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static CompletableFuture<?> succeeded(RaftClientReply reply) {
        return reply.getException() == null
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(reply.getException());
    }

    /** Of this member to those who may ask it for its vote, or whom it may ask. */
    public VoteConnections voteConnections() {
        return new VoteConnections(server, memberId());
    }

    /** Tells Ratis of a snapshot that was taken, so that it drops the log before. Does not wait. */
    public void snapshotTaken() {
        try {
            var unused = server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                            clientId, id, groupId, callId.incrementAndGet(), SNAPSHOT_TIMEOUT_MILLIS, 1))
                    .whenComplete((reply, failure) -> {
                        if (failure != null) {
                            LOG.debug("the log was not shortened this time", failure);
                        }
                    });
        } catch (CompletionException e) {
            LOG.debug("the log was not shortened this time", e);
        }
    }

    /**
     * Gives this handler to the threads that Ratis runs for the group now; it starts new ones with each change of role. A {@link
     * ThreadGroup} with a handler would need no repeated calls, but before JDK 19 it would keep this class loader alive for ever.
     */
    public void reportUncaughtTo(Thread.UncaughtExceptionHandler handler) {
        RaftServer.Division in = division;
        if (in == null) {
            return;
        }
        ThreadGroup group = in.getThreadGroup();
        Thread[] threads = new Thread[group.activeCount() + 1];
        int count = group.enumerate(threads);
        for (int i = 0; i < count; i++) {
            if (threads[i] instanceof Daemon) { // the others are pool threads, which stores may share
                threads[i].setUncaughtExceptionHandler(handler);
            }
        }
    }

    /** Whether it runs; false when Ratis gave it up. */
    public boolean isRunning() {
        RaftServer.Division in = division;
        DivisionInfo info = in == null ? null : in.getInfo();
        return server.getLifeCycleState() == LifeCycle.State.RUNNING && (info == null || info.isAlive());
    }

    @Override
    public void close() {
        close(server);
        closePort(links);
    }

    private static void closePort(Closeable port) {
        try {
            port.close();
        } catch (IOException e) {
            LOG.debug("connections did not close cleanly", e);
        }
    }

    private static void close(RaftServer server) {
        try {
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the Raft server did not end cleanly", e);
        }
    }
}
