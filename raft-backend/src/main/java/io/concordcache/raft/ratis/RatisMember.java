package io.concordcache.raft.ratis;

import io.concordcache.raft.commit.AppendResult;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.membership.Membership;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.link.RaftPeers;
import io.concordcache.raft.ratis.replication.ElectionTimeout;
import io.concordcache.raft.ratis.statemachine.EntryMessage;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.transport.VoteConnections;
import io.concordcache.raft.store.Member;
import java.io.Closeable;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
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
import org.apache.ratis.protocol.SnapshotManagementRequest;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.LeaderSteppingDownException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.protocol.exceptions.ReconfigurationInProgressException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.util.Daemon;
import org.apache.ratis.util.ExitUtils;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** One Ratis server with at most one group, called in-process. */
public final class RatisMember implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RatisMember.class);
    private static final long SNAPSHOT_TIMEOUT_MILLIS = 60_000;

    static {
        // Ratis exits the JVM on fatal errors, and on an uncaught exception in any thread. An embedded library must
        // not.
        Thread.UncaughtExceptionHandler users = Thread.getDefaultUncaughtExceptionHandler();
        ExitUtils.disableSystemExit();
        Thread.setDefaultUncaughtExceptionHandler(users);
    }

    private final RaftServer server;
    private final RatisStateMachine stateMachine;
    /** The incoming connections. */
    private final Closeable links;

    private final RaftPeerId id;
    private final RaftGroupId groupId;
    private final ClientId clientId = ClientId.randomId();
    private final AtomicLong callId = new AtomicLong();
    private final AtomicReference<CompletableFuture<Void>> lastSnapshotRequest =
            new AtomicReference<>(CompletableFuture.completedFuture(null));
    private final ThreadFactory purgeThreads = StoreThreads.daemon("concord-purge");
    private final WriteBacklog backlog;
    private final GroupMembership membership;

    private volatile RaftServer.@Nullable Division division;
    /**
     * The division, cast to an interface that Ratis' API does not declare for it. Accepts requests without a thread
     * handoff.
     */
    private volatile @Nullable RaftClientAsynchronousProtocol requests;

    RatisMember(RaftServer server, RaftGroupId groupId, RatisStateMachine stateMachine, Closeable links) {
        this.server = server;
        this.links = links;
        this.backlog = new WriteBacklog(stateMachine.logMemory());
        this.stateMachine = stateMachine;
        this.id = server.getId();
        this.groupId = groupId;
        this.membership =
                new GroupMembership(server, groupId, stateMachine, () -> division, clientId, callId::incrementAndGet);
    }

    /** Returns the clients with a connection to this member; a single node has none. */
    public List<Caller> clients() {
        return links instanceof MemberPort port ? port.links().clients() : List.of();
    }

    /** Opens the link on which this member would replicate to another as the leader, and yields whether it is open. Does not block. */
    public CompletableFuture<Boolean> prepareReplication(Member to) {
        return links instanceof MemberPort port
                ? port.links().followers().prepare(to)
                : CompletableFuture.completedFuture(true);
    }

    public static RaftGroupId groupId(String clusterName) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(("concord:" + clusterName).getBytes(StandardCharsets.UTF_8)));
    }

    /** Returns the subdirectory in which Ratis stores this cluster's data. */
    public static Path groupDirectory(Path directory, String clusterName) {
        return directory.resolve(groupId(clusterName).getUuid().toString());
    }

    public RaftGroupMemberId memberId() {
        return RaftGroupMemberId.valueOf(id, groupId);
    }

    void enter() throws IOException {
        RaftServer.Division entered = server.getDivision(groupId);
        requests = (RaftClientAsynchronousProtocol) entered;
        division = entered;
    }

    /** Returns the current minimum election timeout. */
    public long electionTimeoutMillis() {
        RaftServer.Division now = division;
        return now == null ? ElectionTimeout.BASE_MILLIS : now.properties().minRpcTimeoutMs();
    }

    public boolean hasGroup() {
        return division != null;
    }

    /** Bootstraps the group with this membership, which must be the same on all its members. */
    public void bootstrap(Membership initial) throws IOException {
        addGroup(group(groupId, initial));
    }

    static RaftGroup group(RaftGroupId groupId, Membership membership) {
        return RaftGroup.valueOf(
                groupId,
                Stream.concat(
                                membership.voters().stream().map(RaftPeers::peer),
                                membership.replicas().stream().map(RatisMember::replica))
                        .toList());
    }

    private static RaftPeer replica(Member member) {
        return RaftPeer.newBuilder(RaftPeers.peer(member))
                .setStartupRole(RaftPeerRole.LISTENER)
                .build();
    }

    /** Creates an empty group, in which this member waits for the leader to add it. Does not wait itself. */
    public void prepareToJoin() throws IOException {
        addGroup(RaftGroup.valueOf(groupId));
    }

    /** As {@link #prepareToJoin()}, for a member that joins as a learner. */
    public void prepareToJoinAsLearner(Member self) throws IOException {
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
     * On the leader: appends an entry. Completes when it is applied here and stable.
     *
     * @return fails with {@link GroupCommit.NotAppendedException} if the entry is definitely not in the log
     */
    public CompletableFuture<AppendResult> append(LogEntry entry) {
        RaftClientAsynchronousProtocol to = requests;
        if (to == null || !isLeader()) {
            return CompletableFuture.failedFuture(
                    new GroupCommit.NotAppendedException("this member is not the leader", null));
        }
        CompletableFuture<AppendResult> result = new CompletableFuture<>();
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
            var _ = to.submitClientRequestAsync(request).whenComplete((reply, failure) -> {
                backlog.remove(bytes);
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (reply.getException() != null) { // on success the state machine completes the result
                    result.completeExceptionally(cause(reply.getException()));
                }
            });
        } catch (IOException | RuntimeException e) {
            backlog.remove(bytes);
            return CompletableFuture.failedFuture(e);
        } finally {
            message.markSubmitted();
        }
        stateMachine.commits().appended();
        return result;
    }

    private static Exception cause(Exception refusal) {
        return refusal instanceof LeaderNotReadyException || refusal instanceof LeaderSteppingDownException
                ? new GroupCommit.NotAppendedException(String.valueOf(refusal.getMessage()), refusal)
                : refusal;
    }

    /** Returns whether this member is the leader and the only member. */
    public boolean leadsAlone() {
        return isLeader() && membership.isSoleMember();
    }

    public boolean isLeader() {
        RaftServer.Division in = division;
        return in != null && in.getInfo().isLeader();
    }

    /** Returns whether this member is the leader and has applied all entries of earlier terms. */
    public boolean isReady() {
        RaftServer.Division in = division;
        return in != null && in.getInfo().isLeaderReady();
    }

    public long term() {
        RaftServer.Division in = division;
        return in == null ? 0 : in.getInfo().getCurrentTerm();
    }

    /** Returns the local commit index, or -1 without a group. */
    public long commitIndex() {
        RaftServer.Division in = division;
        return in == null ? -1 : in.getRaftLog().getLastCommittedIndex();
    }

    /** Returns the time since the leader's last message; 0 on the leader, or if no leader is known. */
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

    /** Returns the known leader, or null for none. */
    @Nullable
    public Member leader() {
        return membership.leader();
    }

    /** Returns the voters and learners of the newest configuration; none while this member waits to join. */
    public List<Member> members() {
        return membership.members();
    }

    /** Returns the newest configuration, split into voters and learners. */
    public Membership membership() {
        return membership.current();
    }

    /**
     * Returns whether Ratis has been using outdated voters for a second or more; see {@link GroupMembership#configuration}. A restart
     * fixes that. It also happens briefly with each snapshot chunk
     * ({@code SnapshotInstallationHandler.installSnapshotImpl}).
     */
    public boolean votesByOldConfiguration() {
        return membership.votesByOldConfiguration();
    }

    /** Returns the local log position, including uncommitted entries. */
    public MemberPosition position() {
        RaftServer.Division in = division;
        if (in == null) {
            return new MemberPosition(-1, -1);
        }
        TermIndex last = in.getRaftLog().getLastEntryTermIndex();
        long applied = in.getInfo().getLastAppliedIndex();
        return new MemberPosition(
                last == null ? applied : Math.max(last.getIndex(), applied),
                membership.configuration(in).index());
    }

    /** Returns the term of the last log entry, or of the snapshot that replaced it; 0 for none. */
    public long lastTerm() {
        RaftServer.Division in = division;
        TermIndex last = in == null ? null : in.getRaftLog().getLastEntryTermIndex();
        TermIndex snapshot = in == null ? null : stateMachine.latestSnapshot();
        return Math.max(last == null ? 0 : last.getTerm(), snapshot == null ? 0 : snapshot.getTerm());
    }

    /** Returns the voters, whether this member is a voter or a learner. Null if it has no group or was removed. */
    @Nullable
    public Voters voters() {
        return membership.voters();
    }

    /**
     * On the leader: changes the membership. Completes when the new members have caught up and the change is committed.
     *
     * @param now the expected current membership; the change fails if it differs
     */
    public CompletableFuture<?> changeMembership(Membership now, Membership next) {
        return membership.change(now, next);
    }

    /** Returns whether a membership change failed because leadership was lost. */
    public static boolean isLeadershipLost(Throwable failure) {
        return failure instanceof NotLeaderException;
    }

    /** Returns whether a membership change failed because another is in progress. */
    public static boolean isChangeInProgress(Throwable failure) {
        return failure instanceof ReconfigurationInProgressException;
    }

    /** Returns the ids of the candidates for a leadership transfer, best first; none on a follower. */
    public List<String> successors() {
        return stateMachine.followers().successors();
    }

    /** On the leader: transfers leadership. Completes when the target has become leader. */
    public CompletableFuture<?> transferLeadership(String to, long timeoutMillis) {
        return membership.transferLeadership(to, timeoutMillis);
    }

    /** Returns the connections that carry this member's vote requests. */
    public VoteConnections voteConnections() {
        return new VoteConnections(server, memberId());
    }

    /**
     * Notifies Ratis of a new snapshot, so that it purges the log up to it and sends it to followers. Does not block.
     *
     * <p>Requests are sent one at a time. Ratis 3.3.0 drops one that arrives while it handles another
     * ({@code SnapshotManagementRequestHandler}), and the log would stay until the next snapshot.
     */
    public void snapshotTaken() {
        CompletableFuture<Void> done = new CompletableFuture<>();
        var _ = lastSnapshotRequest
                .getAndSet(done)
                .thenComposeAsync(
                        previous -> server.snapshotManagementAsync(SnapshotManagementRequest.newCreate(
                                clientId, id, groupId, callId.incrementAndGet(), SNAPSHOT_TIMEOUT_MILLIS, 1)),
                        // The call waits for the server lock, which Ratis' updater must not: it completes the previous
                        // request.
                        task -> purgeThreads.newThread(task).start())
                .whenComplete((reply, failure) -> {
                    if (failure != null) {
                        LOG.debug("the log was not purged after this snapshot", failure);
                    }
                    done.complete(null);
                });
    }

    /**
     * Sets this handler on the group's current Ratis threads. Call repeatedly, because each role change starts new
     * ones.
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

    /** Returns false once the server is closed, including by Ratis after a failure. */
    public boolean isRunning() {
        RaftServer.Division in = division;
        DivisionInfo info = in == null ? null : in.getInfo();
        return server.getLifeCycleState() == LifeCycle.State.RUNNING && (info == null || info.isAlive());
    }

    /** Synchronized, because Ratis lets a second caller return early, and gRPC hangs if the port closes before the server. */
    @Override
    public synchronized void close() {
        close(server);
        closePort(links);
    }

    static void closePort(Closeable port) {
        try {
            port.close();
        } catch (IOException e) {
            LOG.debug("connections did not close cleanly", e);
        }
    }

    static void close(RaftServer server) {
        try {
            server.close();
        } catch (IOException | RuntimeException e) {
            LOG.warn("the Raft server did not close cleanly", e);
        }
    }
}
