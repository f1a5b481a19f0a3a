package io.concordcache.raft.member.admin;

import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.lease.SubLeases;
import io.concordcache.raft.member.read.ReadBarrier;
import io.concordcache.raft.member.replica.MemberMeters;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.membership.MembershipDecider;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.ratis.link.Caller;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import io.concordcache.raft.wire.Response;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Reports this member's role, status and metrics. */
public final class MemberStatusReporter {
    /** The id reported for a single node, which has none. */
    private static final String SINGLE_NODE_ID = "member";

    private final MemberSettings settings;
    private final @Nullable ClusterSettings cluster;
    private final StoreDirectory directory;
    private final Replica replica;
    private final ReadBarrier barrier;
    private final MemberMeters meters;
    private final ClientLeaseManager clients;
    private final StoreRegistrations registrations;
    private final TwoVoterDetector twoVoters = new TwoVoterDetector();

    /** Why this member is not part of a working cluster, and what to do; null if no problem is known. */
    private volatile @Nullable String advice;

    /** How far a slow start has come; null at other times. */
    private volatile @Nullable String startProgress;

    public MemberStatusReporter(
            MemberSettings settings,
            StoreDirectory directory,
            Replica replica,
            ReadBarrier barrier,
            MemberMeters meters,
            ClientLeaseManager clients,
            StoreRegistrations registrations) {
        this.registrations = registrations;
        this.clients = clients;
        this.settings = settings;
        this.cluster = settings.cluster();
        this.directory = directory;
        this.replica = replica;
        this.barrier = barrier;
        this.meters = meters;
    }

    void setAdvice(@Nullable String problem) {
        advice = problem;
    }

    /** Sets how far a slow start has come; null when it has ended. */
    public void setStartProgress(@Nullable String progress) {
        startProgress = progress;
    }

    /** Returns why this member cannot serve, or null if no problem is known. */
    public @Nullable String problem() {
        String own = ownProblem();
        String advised = advice;
        if (own != null) {
            return own;
        }
        return advised == null || leader() != null ? startProgress : advised;
    }

    /** A fatal error takes precedence, since the member may recover from other problems by itself. */
    private @Nullable String ownProblem() {
        String fatal = registrations.errors().problem();
        return fatal != null ? fatal : replica.problem();
    }

    /**
     * Returns the leader, or null if it is unknown or silent, or for a single node, which has no address. Ratis alone
     * never lets a learner forget a silent leader.
     */
    public @Nullable Member leader() {
        RatisMember started = cluster == null ? null : replica.memberOrNull();
        return started == null || started.leaderSilentMillis() >= MembershipDecider.LEADER_TIMEOUT.toMillis()
                ? null
                : started.leader();
    }

    ClusterStatus.Role role(@Nullable RatisMember now) {
        if (now == null || replica.problem() != null) {
            return ClusterStatus.Role.IMPAIRED;
        }
        if (now.isLeader()) {
            return ClusterStatus.Role.LEADER;
        }
        if (now.voters() == null) {
            return ClusterStatus.Role.JOINING;
        }
        if (cluster == null || leader() == null) {
            return ClusterStatus.Role.CANDIDATE;
        }
        return now.membership().isVoter(cluster.self().id()) ? ClusterStatus.Role.FOLLOWER : ClusterStatus.Role.REPLICA;
    }

    /** Returns the status that this member reports to its peers. */
    ClusterStatus.MemberStatus status() {
        Member self = Objects.requireNonNull(cluster).self();
        RatisMember now = replica.memberOrNull();
        if (now == null) {
            return new ClusterStatus.MemberStatus(
                    self, ClusterStatus.Role.IMPAIRED, 0, -1, -1, -1, 0, 0, ownProblem(), leasedClients());
        }
        RatisStateMachine machine = replica.stateMachine();
        CacheState state = machine.state(); // each client's periodic probe comes here, so avoid a scan of the caches
        return new ClusterStatus.MemberStatus(
                self,
                role(now),
                now.term(),
                now.position().lastIndex(),
                machine.applied().get(),
                machine.snapshotIndex(),
                state.storedCount(),
                state.footprint().entries(),
                problem(),
                leasedClients());
    }

    /** Returns the activity of this member's clients and regions and, on the leader, the slow followers. */
    public Response.Activity activity() {
        RatisStateMachine machine = replica.stateMachine();
        return new Response.Activity(
                clientActivity(),
                machine.followers().slowFollowers(),
                MemberMeters.regions(meters.caches(machine.state())));
    }

    /** Returns what this member knows about its clients, the elections and its certificates. */
    MemberDiagnostics diagnostics() {
        RatisMember member = replica.memberOrNull();
        long now = System.nanoTime();
        List<Caller> callers = member == null ? List.of() : member.clients();
        return new MemberDiagnostics(
                callers.stream()
                        .map(caller -> caller.describe(now))
                        .sorted(Comparator.comparingLong(MemberDiagnostics.Connection::writeDelayMillis)
                                .reversed())
                        .limit(MemberDiagnostics.MAX_CLIENTS)
                        .toList(),
                meters.recentElections(),
                twoVoters.millis(now),
                registrations.instruments().certificates());
    }

    /** Warns once if the cluster has kept exactly two voters. Call it periodically. */
    public void checkVoters() {
        RatisMember member = replica.memberOrNull();
        if (member != null && twoVoters.observe(member.membership().voters().size(), System.nanoTime())) {
            LoggerFactory.getLogger(MemberStatusReporter.class)
                    .warn("Cluster '{}': {}", settings.clusterName(), MemberDiagnostics.TWO_VOTER_WARNING);
        }
    }

    /** Returns the reads of this process and of this member's clients. */
    public MemberUsage usage() {
        List<RoleUse> roles =
                new ArrayList<>(registrations.instruments().roleUses().now());
        roles.addAll(clientRoles());
        return new MemberUsage(meters.reads(replica.state()), roles);
    }

    List<RoleUse> clientRoles() {
        return meters.clientRoles(replica.state());
    }

    public ClientActivity clientActivity() {
        RatisMember now = replica.memberOrNull();
        ClientLeaseManager.Usage usage = clients.usage();
        return new ClientActivity(
                now == null ? 0 : now.clients().size(), usage.localHits(), usage.remoteReads(), usage.lapsedLeases());
    }

    private LeasedClients leasedClients() {
        SubLeases.Counts held = clients.counts();
        return new LeasedClients(held.leases(), held.copies(), held.drops(), held.waiting());
    }

    /**
     * Returns this member's metrics.
     *
     * @param now null if no Raft server is running
     */
    public StoreMetrics.MemberMetrics metrics(@Nullable RatisMember now) {
        RatisStateMachine machine = replica.stateMachine();
        ClusterStatus.Role role = role(now);
        boolean leads = role == ClusterStatus.Role.LEADER;
        Member known = leader();
        String singleNodeId = cluster == null && leads ? SINGLE_NODE_ID : null;
        String leader = known == null ? singleNodeId : known.name();
        long applied = machine.applied().get();
        long commit = Math.max(applied, now == null ? -1 : now.commitIndex());
        long lag = meters.lagMillis(commit == applied, now == null || leads ? 0 : now.leaderSilentMillis());
        String problem = problem();
        StoreException why = replica.unreadable();
        StoreDirectory.Sizes sizes = directory.sizes();
        return new StoreMetrics.MemberMetrics(
                settings.clusterName(),
                cluster == null ? SINGLE_NODE_ID : cluster.self().name(),
                role,
                leader,
                problem == null && why != null ? why.getMessage() : problem,
                now == null ? 0 : now.term(),
                meters.elections(),
                leader == null ? 0 : meters.leaderMillis(),
                now == null ? applied : now.position().lastIndex(),
                commit,
                applied,
                leads ? 0 : lag,
                cluster != null && machine.leases().isHeld(LeaseClock.nanos()),
                barrier.rounds(),
                barrier.waiting(),
                sizes.log(),
                sizes.snapshots(),
                leasedClients());
    }
}
