package io.concordcache.raft.member;

import io.concordcache.raft.access.AccessFileWatcher;
import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LeaderClock;
import io.concordcache.raft.commit.LifecycleLogger;
import io.concordcache.raft.commit.LockLanes;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.core.CacheState;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.shard.ShardGroup;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.member.admin.FeatureLevelReconciler;
import io.concordcache.raft.member.admin.FeatureLevelUpgrader;
import io.concordcache.raft.member.admin.GracefulShutdown;
import io.concordcache.raft.member.admin.MemberAdmin;
import io.concordcache.raft.member.admin.MemberStatusReporter;
import io.concordcache.raft.member.admin.MembershipMonitor;
import io.concordcache.raft.member.admin.TransferReadiness;
import io.concordcache.raft.member.admin.VoterReconciler;
import io.concordcache.raft.member.history.ChangeHistory;
import io.concordcache.raft.member.history.EventPublisher;
import io.concordcache.raft.member.history.PeerHistories;
import io.concordcache.raft.member.history.WatchFile;
import io.concordcache.raft.member.history.Watches;
import io.concordcache.raft.member.identity.IdentityFile;
import io.concordcache.raft.member.identity.IncarnationFiles;
import io.concordcache.raft.member.identity.KnownMembers;
import io.concordcache.raft.member.identity.PeerReleaseGuard;
import io.concordcache.raft.member.memory.DataLimit;
import io.concordcache.raft.member.memory.EvictionDemand;
import io.concordcache.raft.member.memory.Evictor;
import io.concordcache.raft.member.memory.PeerDataLimits;
import io.concordcache.raft.member.memory.WriteAdmission;
import io.concordcache.raft.member.read.PeerConnections;
import io.concordcache.raft.member.read.PeerReconnector;
import io.concordcache.raft.member.read.ReadBarrier;
import io.concordcache.raft.member.read.ReadConsistency;
import io.concordcache.raft.member.read.ReplicaReader;
import io.concordcache.raft.member.replica.MemberMeters;
import io.concordcache.raft.member.replica.MemberSnapshots;
import io.concordcache.raft.member.replica.Replica;
import io.concordcache.raft.member.replica.ReplicaSupervisor;
import io.concordcache.raft.member.replica.RollbackGuard;
import io.concordcache.raft.member.replica.StateExport;
import io.concordcache.raft.member.replica.StoreDirectory;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.member.rpc.AppendHandler;
import io.concordcache.raft.member.rpc.CachesProbeHandler;
import io.concordcache.raft.member.rpc.ChangeStreams;
import io.concordcache.raft.member.rpc.DiagnosticsHandler;
import io.concordcache.raft.member.rpc.LeaderPreferenceHandler;
import io.concordcache.raft.member.rpc.MemberService;
import io.concordcache.raft.member.rpc.PeerHandler;
import io.concordcache.raft.member.rpc.ReadHandler;
import io.concordcache.raft.member.rpc.RegionReportHandler;
import io.concordcache.raft.member.rpc.RelayHandler;
import io.concordcache.raft.member.rpc.RequestAuthorizer;
import io.concordcache.raft.member.rpc.ResumableStreams;
import io.concordcache.raft.member.rpc.ShardChangeHandler;
import io.concordcache.raft.member.rpc.StreamHandler;
import io.concordcache.raft.membership.LogPosition;
import io.concordcache.raft.membership.MemberContext;
import io.concordcache.raft.membership.Predecessor;
import io.concordcache.raft.ratis.LogWriter;
import io.concordcache.raft.ratis.PeerClient;
import io.concordcache.raft.ratis.RatisLauncher;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.lease.ClientLeaseManager;
import io.concordcache.raft.ratis.lease.LeaseHooks;
import io.concordcache.raft.ratis.lease.LeaseMarker;
import io.concordcache.raft.ratis.lease.ReadLeaseManager;
import io.concordcache.raft.ratis.link.MemberAuthenticator;
import io.concordcache.raft.ratis.link.ReplyBuffers;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.ratis.storage.SnapshotRepair;
import io.concordcache.raft.ratis.storage.StartupChecks;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.Durability;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.BufferPool;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.concurrent.LeaseClock;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.ChangeCursor;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Epochs;
import io.concordcache.raft.wire.PeerRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import io.concordcache.raft.wire.StatusRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates and wires the components of one incarnation of a member. Nothing runs until {@link MemberLifecycle} starts
 * them.
 */
final class MemberComponents {
    final MemberSettings settings;
    /** Null for a single node, as are the components that only a cluster needs. */
    final @Nullable ClusterSettings cluster;

    final StoreDirectory directory;
    final LifecycleLogger log = new LifecycleLogger(System::nanoTime);
    final AtomicBoolean closed = new AtomicBoolean();

    final ScheduledExecutorService scheduler;
    final ExecutorService snapshotWriter;

    final StoreRegistrations registrations;
    private final Observers observers;
    private final Traces traces;
    private final Subscriptions subscriptions;
    final MemberMeters meters;

    final @Nullable AccessFileWatcher access;
    final @Nullable Tls tls;
    private final LinkCompression linkCompression;
    final PeerClient forwarding;
    private final MemberAuthenticator memberCheck;

    private final LeaderClock clock = new LeaderClock(System::currentTimeMillis, System::nanoTime);
    private final LogWriter writer;
    /** Commits the writes of callers. */
    final GroupCommit commit;

    final LockLanes lockLanes;
    /** Commits evictions, ticks and read leases separately, so that callers do not wait for them. */
    final GroupCommit backgroundCommit;

    final WritePipeline writes;
    private final ExpiryTicker ticker;

    final Replica replica;
    final ReplicaSupervisor replicaSupervisor;
    final ReadBarrier barrier;
    final ReadConsistency consistency;
    final ReplicaReader reads;
    final ReadLeaseManager leases;
    private final LeaseHooks leaseHooks;
    private final ClientLeaseManager clients;
    private final PeerDataLimits budgets;
    private final EvictionDemand pressure;
    final Evictor evictor;
    final MemberStatusReporter statusReporter;
    final PeerReconnector reconnector;
    final MemberSnapshots snapshots;
    final StateExport copy;
    final ChangeStreams changeStreams;
    final ChangeHistory history;
    private final EventPublisher events;
    private final PeerHistories peerHistories;
    final Watches watches;
    final ResumableStreams resumableStreams;
    final BufferPool buffers;

    final FeatureLevelUpgrader levels;
    final FeatureLevelReconciler levelReconciler;
    final @Nullable MemberAdmin admin;
    final @Nullable MembershipMonitor monitor;
    final @Nullable VoterReconciler voterReconciler;
    final @Nullable GracefulShutdown gracefulShutdown;
    private final @Nullable IdentityFile identity;
    private final @Nullable PeerReleaseGuard peerReleases;
    private final @Nullable MemberService service;

    /**
     * Reads the files that the settings name. Opens no connections.
     *
     * @param predecessor null unless an earlier incarnation in this process held data
     * @throws io.concordcache.raft.store.StartException if a file cannot be used; the message says why and what to do
     */
    MemberComponents(
            MemberSettings settings,
            StoreDirectory directory,
            StoreRegistrations registrations,
            @Nullable Predecessor predecessor) {
        this.registrations = registrations;
        this.observers = registrations.instruments().observers();
        this.traces = registrations.instruments().traces();
        this.subscriptions = registrations.subscriptions();
        this.meters = new MemberMeters(registrations.instruments().cacheUses());
        this.settings = settings;
        this.cluster = settings.cluster();
        this.directory = directory;
        TlsSettings secured = settings.security().tls();
        Path accessFile = settings.security().accessFile();
        access = accessFile == null || cluster == null ? null : AccessFileWatcher.open(accessFile);
        tls = secured == null || cluster == null ? null : Tls.open(secured);
        if (tls != null) {
            registrations.instruments().setCertificates(tls::certificates);
        }
        scheduler = StoreThreads.timer("concord-timer", traces);
        snapshotWriter = Executors.newSingleThreadExecutor(StoreThreads.daemon("concord-snapshot"));
        linkCompression = new LinkCompression(settings.linkCompression());
        forwarding = new PeerClient(settings.clusterName(), linkCompression, tls, traces, settings.operationTimeout());
        buffers = new BufferPool(registrations.memory());
        clients = new ClientLeaseManager(
                cluster == null ? Duration.ZERO : settings.readLease(),
                new ClientLeaseGrantor(),
                scheduler,
                settings.logDurability() == Durability.MEMORY ? LeaseMarker.NONE : LeaseMarker.in(directory.path()),
                buffers);
        replica = new Replica(
                settings,
                registrations.memory(),
                directory.path(),
                clock,
                clients,
                snapshotWriter,
                new ReplicaEventDispatcher());
        replicaSupervisor = new ReplicaSupervisor(replica, new RaftServerStarter());

        budgets = new PeerDataLimits(
                cluster == null ? null : cluster.self(), registrations.memory(), forwarding.channels());
        pressure = new EvictionDemand(this::dataLimit, registrations.memory());
        WriteAdmission admission = new WriteAdmission(
                () -> replica.isLeading() ? replica.state() : null,
                this::dataLimit,
                this::onDataGrowth,
                registrations.memory());
        writer = new LogWriter(
                cluster,
                replica::stateMachine,
                replica::memberOrNull,
                forwarding,
                observers,
                traces,
                cluster == null ? admission : new RollbackGuard(replica, admission));
        commit = groupCommit(registrations.breaker());
        backgroundCommit = groupCommit(CircuitBreaker.disabled());
        lockLanes = new LockLanes(() -> groupCommit(registrations.breaker()));
        writes = new WritePipeline(
                commit,
                settings.cluster() == null ? null : lockLanes,
                settings.limits(),
                settings.operationTimeout(),
                observers);
        ticker = new ExpiryTicker(clock, scheduler, backgroundCommit);

        PeerConnections others = new PeerConnections(cluster, replica, forwarding);
        barrier = new ReadBarrier(others, scheduler);
        reconnector = new PeerReconnector(others);
        evictor = new Evictor(
                backgroundCommit, forwarding.channels(), scheduler, replica::state, new LocalLeaderLocator(), pressure);
        statusReporter =
                new MemberStatusReporter(settings, directory, replica, barrier, meters, clients, registrations);
        leases = new ReadLeaseManager(
                new MemberLeaseHolder(replica, backgroundCommit, this::peersAllowLease),
                cluster == null ? Duration.ZERO : settings.readLease(),
                settings.readLeaseKeepAlive(),
                scheduler,
                clients);
        leaseHooks =
                new LeaseHooks(settings.readLease(), replica::stateMachine, replica::memberOrNull, scheduler, clients);
        consistency =
                new ReadConsistency(settings, replica, leases::requestIfDue, barrier, clock, writes, registrations);
        reads = new ReplicaReader(consistency, replica, evictor, cluster == null, this::shardGroup);
        changeStreams = new ChangeStreams(subscriptions, replica, consistency, buffers, settings.limits(), scheduler);
        history = new ChangeHistory(buffers.borrowingAccount(), JvmHeap.layout(), this::clusterId, System::nanoTime);
        peerHistories = new PeerHistories(forwarding.channels(), this::otherMembers);
        WatchFile watchFile =
                new WatchFile(cluster == null || settings.durability() == Durability.MEMORY ? null : directory.path());
        watches = new Watches(history, peerHistories, registrations.listeners(), watchFile, scheduler);
        resumableStreams = new ResumableStreams(history, watches, peerHistories, consistency, scheduler);
        events = new EventPublisher(history, registrations.listeners(), resumableStreams::flush);
        snapshots = new MemberSnapshots(replica, backgroundCommit, groupDirectory());
        copy = new StateExport(writes, replica, directory);

        registrations.memory().trackData(this::dataSize);
        if (cluster == null) {
            memberCheck = MemberAuthenticator.none();
            events.advanceStable(Long.MAX_VALUE); // a single node has no lease holders
            identity = null;
            peerReleases = null;
            admin = null;
            monitor = null;
            voterReconciler = null;
            gracefulShutdown = null;
            service = null;
            levels = new FeatureLevelUpgrader(replica, backgroundCommit, null, settings.operationTimeout());
            levelReconciler =
                    new FeatureLevelReconciler(settings.featureLevel(), replica::level, levels::raise, Map::of);
            return;
        }
        memberCheck = tls == null
                ? MemberAuthenticator.none()
                : MemberAuthenticator.of(new KnownMembers(cluster, this::currentMembers, forwarding.channels()));
        identity = IdentityFile.of(directory.path(), cluster.self());
        peerReleases = new PeerReleaseGuard(identity, forwarding.channels());
        voterReconciler = new VoterReconciler(cluster, replica);
        boolean hasDisk = settings.durability() != Durability.MEMORY;
        LogPosition retired = new IncarnationFiles(directory.path(), settings.clusterName()).restorable(cluster);
        MemberContext context = new MemberContext(
                cluster, hasDisk, settings.readLease(), predecessor, retired, new SecureRandom()::nextLong);
        monitor = new MembershipMonitor(context, identity, replicaSupervisor, statusReporter, forwarding.channels());
        levels = new FeatureLevelUpgrader(replica, backgroundCommit, monitor, settings.operationTimeout());
        TransferReadiness readiness = new TransferReadiness(replica, forwarding.channels(), reconnector);
        admin = new MemberAdmin(
                settings,
                replicaSupervisor,
                voterReconciler,
                monitor,
                forwarding.channels(),
                snapshots,
                clients,
                levels,
                budgets,
                statusReporter,
                readiness);
        levelReconciler =
                new FeatureLevelReconciler(settings.featureLevel(), replica::level, admin::raiseLevel, this::releases);
        gracefulShutdown = new GracefulShutdown(cluster, admin, monitor.prober(), hasDisk);
        RequestAuthorizer authorizer = new RequestAuthorizer(access, memberCheck, replica, consistency);
        PeerHandler peerHandler = new PeerHandler(
                cluster.self(),
                replica,
                monitor,
                leaseHooks.notifier(),
                snapshots,
                () -> Files.isDirectory(groupDirectory()));
        service = new MemberService(
                traces,
                monitor.guard(),
                replica,
                authorizer,
                new AppendHandler(
                        settings, replica, writer, leaseHooks.notifier(), authorizer, forwarding, monitor::hasServed),
                new StreamHandler(authorizer, changeStreams, resumableStreams, consistency, reads, copy),
                List.of(
                        peerHandler,
                        (request, caller) -> handleSettingsRequest(request),
                        new ShardChangeHandler(() -> registrations.shardAdmin().get(), authorizer),
                        new RegionReportHandler(replica, meters, peerHandler),
                        (request, caller) ->
                                request instanceof StatusRequest.Activity ? statusReporter.activity() : null,
                        (request, caller) -> request instanceof StatusRequest.Usage
                                ? new Response.Usage(statusReporter.usage())
                                : null,
                        (request, caller) ->
                                request instanceof PeerRequest.Readiness asked ? readiness.respond(asked) : null,
                        new ReadHandler(replica, consistency, reads, meters, evictor, leases),
                        new LeaderPreferenceHandler(replica, leases.clients()),
                        (request, caller) -> watches.handle(request),
                        new RelayHandler(replica, settings.security().limits()),
                        new DiagnosticsHandler(admin, authorizer),
                        new CachesProbeHandler(replica, () -> statusReporter.leader() != null)),
                admin,
                new ReplyBuffers(buffers.account(), settings.limits().valueBytes()));
    }

    private @Nullable Response handleSettingsRequest(Request request) {
        if (request instanceof CatalogRequest.ServerDefinition asked
                && !asked.cache().isEmpty()) {
            return new Response.ServerDefinition(
                    registrations.serverDefinitions().apply(asked.cache()));
        }
        return request instanceof StatusRequest.Memory
                ? new Response.Memory(
                        registrations.memory().use(), registrations.memory().dataBounds())
                : null;
    }

    private Map<String, String> releases() {
        consistency.checkLinearizableRead(settings.operationTimeout());
        return admin == null
                ? Map.of()
                : admin.releases(otherMembers().stream().map(Member::id).toList());
    }

    private boolean peersAllowLease() {
        return peerReleases != null && peerReleases.allowsLease(otherMembers(), statusReporter.leader());
    }

    /** Finds out whether the other members are upgraded. Call it while this member is in the configuration. */
    void pollReleases() {
        if (peerReleases != null) {
            peerReleases.refresh(otherMembers());
        }
    }

    /**
     * Returns the members in the log. Without a known leader, adds those found by probes, since one of them may be the
     * leader.
     */
    private List<Member> currentMembers() {
        return statusReporter.leader() != null || monitor == null
                ? replica.members()
                : Stream.concat(replica.members().stream(), monitor.discovered().stream())
                        .toList();
    }

    /** A member that joins has no configuration before its first snapshot is loaded. */
    private List<Member> otherMembers() {
        if (cluster == null || monitor == null) {
            return List.of();
        }
        String self = cluster.self().address();
        List<Member> inLog = replica.members();
        return (inLog.isEmpty() ? monitor.discovered() : inLog)
                .stream().filter(member -> !member.address().equals(self)).toList();
    }

    ClusterId clusterId() {
        return identity == null ? ClusterId.NONE : identity.clusterId();
    }

    private ShardGroup shardGroup() {
        if (cluster == null) {
            return ShardGroup.UNKNOWN; // a single node has no address, and cannot be a shard
        }
        ClusterId id = clusterId();
        List<Member> voters = replica.membership().voters();
        int durability = switch (settings.durability().withVoters(voters.size())) {
            case MEMORY -> 0;
            case DISK, BY_VOTERS -> 1;
            case FSYNC -> 2;
        };
        return new ShardGroup(
                id.bootstrap(),
                id.epoch(),
                durability,
                voters.stream().map(Member::address).toList());
    }

    private MemoryBudget.DataSize dataSize() {
        CacheState state = replica.state();
        Footprint footprint = state.footprint();
        return new MemoryBudget.DataSize(
                footprint.totalBytes() + state.transferBytes(), footprint.surplusBytes(), footprint.evictableBytes());
    }

    DataLimit dataLimit() {
        return budgets.lowest(replica.state().footprint().surplusBytes());
    }

    private void onDataGrowth(long demand) {
        pressure.recordGrowth(demand);
        evictor.checkPressure(replica.state());
    }

    /** Polls the memory budgets of the other members, if this one is the leader or a voter. */
    void pollBudgets() {
        if (replica.isLeading()) {
            budgets.refresh(cluster == null ? List.of() : replica.members());
            evictor.checkPressure(replica.state());
        } else if (cluster != null
                && replica.membership().isVoter(cluster.self().id())) {
            budgets.refreshStale(replica.members());
        }
    }

    private GroupCommit groupCommit(CircuitBreaker breaker) {
        return new GroupCommit(
                writer::append,
                scheduler,
                settings.operationTimeout(),
                settings.limits().commandBytes(),
                traces,
                breaker);
    }

    /** Returns Ratis' storage directory for the Raft group. */
    private Path groupDirectory() {
        return RatisMember.groupDirectory(directory.path(), settings.clusterName());
    }

    /** This member as the grantor of its clients' leases. */
    private final class ClientLeaseGrantor implements ClientLeaseManager.Grantor {
        @Override
        public long remainingNanos() {
            if (replica.isSoleMemberAndLeader()) {
                return Long.MAX_VALUE;
            }
            long left = replica.stateMachine().leases().remainingNanos(LeaseClock.nanos());
            if (left == 0) {
                leases.requestIfDue();
            }
            return left;
        }

        @Override
        public void confirmed() {
            leaseHooks.stabilize();
        }

        @Override
        public long nanoTime() {
            return System.nanoTime();
        }
    }

    /** Starts this member's Raft server. */
    private final class RaftServerStarter implements ReplicaSupervisor.Starter {
        @Override
        public RatisMember start(RatisStateMachine machine) {
            machine.retainFilesIn(directory.restoreFiles());
            if (cluster == null) {
                return RatisLauncher.startSingleNode(settings, directory.path(), machine);
            }
            RatisMember started = RatisLauncher.startInCluster(
                    settings,
                    cluster,
                    directory.path(),
                    machine,
                    Objects.requireNonNull(service),
                    leaseHooks,
                    linkCompression,
                    tls,
                    memberCheck,
                    Objects.requireNonNull(monitor).guard(),
                    Objects.requireNonNull(identity).initialMembership());
            try {
                identity.settleRecovery(started.position().configurationIndex());
                return started;
            } catch (IOException e) {
                started.close();
                throw StartupChecks.startException(settings, directory.path(), e);
            }
        }

        /** Replaces a corrupt snapshot with one from another member. */
        @Override
        public boolean repair() {
            return cluster != null
                    && new SnapshotRepair(
                                    settings.clusterName(),
                                    cluster,
                                    groupDirectory(),
                                    forwarding.channels(),
                                    closed::get)
                            .repair();
        }

        @Override
        public void recovering(long configurationIndex) {
            try {
                Objects.requireNonNull(identity).recovering(configurationIndex);
            } catch (IOException e) {
                throw StartupChecks.startException(settings, directory.path(), e);
            }
        }
    }

    /** Dispatches the replica's events to the other components. */
    private final class ReplicaEventDispatcher implements Replica.Listener {
        @Override
        public void changed(List<Change> changes) {
            subscriptions.publish(changes);
            meters.applied(changes);
        }

        @Override
        public void missed() {
            subscriptions.publishMissed();
        }

        @Override
        public void applied(Applied applied, CacheState state, long index) {
            record(index, state.lastStamp(), applied.changes());
            registrations.memory().trimNearCaches();
            changeStreams.applied(index, clock);
            if (replica.isLeading()) {
                evictor.applied(applied.changes(), state);
                ticker.scheduleAt(state.nextDeadline());
            }
        }

        private void record(long index, long stamp, List<Change> changes) {
            events.applied(new ChangeCursor(clusterId(), index, stamp, 0), changes);
            resumableStreams.applied(index, replica.stateMachine().committedIndex());
        }

        @Override
        public void raftEntry(CacheState state, long index) {
            record(index, state.lastStamp(), List.of());
        }

        @Override
        public void installing() {
            history.clear();
        }

        @Override
        public void loaded(CacheState state, long index) {
            ChangeCursor snapshot = new ChangeCursor(clusterId(), index, state.lastStamp(), 0);
            if (events.skipTo(snapshot)) {
                registrations.listeners().skipTo(snapshot, peerHistories::read);
            }
            resumableStreams.applied(index, index);
        }

        @Override
        public void advanced(long index) {
            changeStreams.applied(index, clock);
            if (cluster != null) {
                leaseHooks.stabilize();
            }
        }

        @Override
        public void stable(long index) {
            events.advanceStable(index);
        }

        @Override
        public void leading(CacheState state) {
            evictor.leading(state);
            if (cluster != null) {
                budgets.refresh(replica.members());
            }
            ticker.scheduleAt(state.nextDeadline());
            if (cluster != null
                    && state.level() >= Epochs.LEVEL
                    && !replica.stateMachine().continuity().isKnown()) {
                ticker.scheduleAt(0); // only a command tells this start from another on the same directory
            }
        }

        @Override
        public void notLeading() {
            evictor.notLeading();
        }

        @Override
        public void leaderChanged() {
            meters.leaderChanged();
            forwarding.leaderChanged();
            leases.renew();
        }

        @Override
        public void serverStopped() {
            evictor.notLeading();
        }

        @Override
        public void diverged(String why) {
            Objects.requireNonNull(monitor).diverged(why);
        }

        @Override
        public void fatal(Error error) {
            registrations.errors().record(Thread.currentThread(), error);
        }

        @Override
        public void failed(StoreUnavailableException why) {
            commit.closeBecause(why);
            lockLanes.closeBecause(why);
            backgroundCommit.closeBecause(why);
        }
    }

    /** Locates the leader for the evictor, which reports reads of bounded caches to it. */
    private final class LocalLeaderLocator implements Evictor.LeaderLocator {
        @Override
        public boolean isLocal() {
            return replica.isLeading();
        }

        @Override
        public @Nullable Member leader() {
            return statusReporter.leader();
        }
    }
}
