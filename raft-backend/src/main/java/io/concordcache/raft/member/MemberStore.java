package io.concordcache.raft.member;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.member.admin.MemberAdmin;
import io.concordcache.raft.member.admin.SingleNodeAdmin;
import io.concordcache.raft.member.read.MemberReader;
import io.concordcache.raft.member.replica.StoreRegistrations;
import io.concordcache.raft.member.rpc.LogEntryValidator;
import io.concordcache.raft.ratis.RatisMember;
import io.concordcache.raft.ratis.RatisMeters;
import io.concordcache.raft.ratis.UnsafeAccessCheck;
import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.InstrumentedStore;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.Subscriptions;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.admin.ShardChange;
import io.concordcache.raft.store.memory.NearBounds;
import io.concordcache.raft.store.metrics.EngineMetric;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The cache store of a member in this JVM, either a single node or part of a cluster.
 *
 * <p>Reads use the local replica; in a cluster a linearizable read needs a read lease or waits for the
 * {@link io.concordcache.raft.member.read.ReadBarrier}. Writes go to the leader's log, and return once they are applied
 * on the leader and locally.
 */
public final class MemberStore implements InstrumentedStore {
    private final MemberSettings settings;
    private final StoreRegistrations registrations;
    private final MemberSupervisor supervisor;
    private final CompletableFuture<MemberSupervisor> constructed = new CompletableFuture<>();

    private MemberStore(
            MemberSettings settings, Function<String, CacheDefinition> serverDefinitions, FatalErrors errors) {
        this.settings = settings;
        MemoryBudget memory = MemoryBudget.ofMember(settings.limits().memory());
        this.registrations = new StoreRegistrations(
                settings.cluster() == null
                        ? CircuitBreaker.disabled()
                        : new CircuitBreaker(null, settings.operationTimeout(), this::probe),
                memory,
                errors,
                serverDefinitions);
        try {
            this.supervisor = new MemberSupervisor(settings, registrations);
        } catch (RuntimeException | Error e) {
            registrations.breaker().close();
            memory.close();
            constructed.completeExceptionally(e);
            throw e;
        }
        constructed.complete(supervisor);
    }

    /** Waits for the constructor, because a read request can arrive before it has returned. */
    private CircuitBreaker.Probe probe() {
        return new QuorumProbe(() -> constructed.join().latest().components());
    }

    /**
     * Starts a member and waits until it serves or, if it is joining, until it is ready to be added.
     *
     * @throws StartException if the start fails; the message says why and what to do
     */
    public static MemberStore start(MemberSettings settings) {
        return start(settings, store -> {});
    }

    /**
     * As {@link #start(MemberSettings)}, with access to the store while it waits for its cluster.
     *
     * @param opened called once, as soon as {@link #metrics}, {@link #admin} and {@link #close} can be used
     */
    public static MemberStore start(MemberSettings settings, Consumer<MemberStore> opened) {
        return start(settings, CacheDefinition::named, opened);
    }

    /**
     * As {@link #start(MemberSettings, Consumer)}, for a server.
     *
     * @param serverDefinitions implements {@link #serverDefinition}; must not block
     */
    public static MemberStore start(
            MemberSettings settings,
            Function<String, CacheDefinition> serverDefinitions,
            Consumer<MemberStore> opened) {
        MemberStore store = open(settings, serverDefinitions);
        try {
            opened.accept(store);
            store.awaitService();
            return store;
        } catch (RuntimeException | Error e) {
            store.close();
            throw e;
        }
    }

    /** Starts a member without waiting for a leader; see {@link #awaitService}. */
    static MemberStore open(MemberSettings settings) {
        return open(settings, CacheDefinition::named);
    }

    private static MemberStore open(MemberSettings settings, Function<String, CacheDefinition> serverDefinitions) {
        UnsafeAccessCheck.run();
        FatalErrors errors = new FatalErrors();
        return StoreThreads.ownedBy(errors, () -> new MemberStore(settings, serverDefinitions, errors));
    }

    void awaitService() {
        var _ = StoreThreads.ownedBy(registrations.errors(), () -> {
            supervisor.awaitService();
            return this;
        });
    }

    @Override
    public void close() {
        registrations.breaker().close();
        supervisor.close();
        registrations.memory().close();
    }

    // Internals, also used by tests

    MemberComponents components() {
        return supervisor.serving();
    }

    /** Returns the newest incarnation, which may not serve yet. */
    private MemberComponents latest() {
        return supervisor.latest().components();
    }

    /** As {@link io.concordcache.raft.member.replica.Replica#member}. */
    public RatisMember current() {
        return latest().replica.member();
    }

    public RatisStateMachine stateMachine() {
        return latest().replica.stateMachine();
    }

    /** Returns the local shard state if this member is the leader; otherwise null. Does not block. */
    public @Nullable ShardState leadingShardState() {
        MemberComponents now = latest();
        return now.replica.isLeading() ? now.reads.localShardState() : null;
    }

    /** Sets the handler of the shard changes that clients request. */
    public void onShardChange(ShardChange.Handler handler) {
        registrations.shardAdmin().set(handler);
    }

    // CacheStore

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        try {
            return writesFor(command).submit(command);
        } catch (RequestRejectedException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return writesFor(write).submit(write, succession);
    }

    @Override
    public List<CompletableFuture<List<Outcome>>> submitLoads(List<? extends Command> loads) {
        try {
            loads.forEach(this::writesFor);
            return components().writes.submitAll(loads);
        } catch (RequestRejectedException e) {
            return InstrumentedStore.super.submitLoads(loads);
        }
    }

    @Override
    public Outcome execute(Command command) {
        if (command instanceof ControlCommand.CreateCache create) {
            LogEntryValidator.checkCacheLimit(create, components().replica.state(), components().settings);
        }
        return writesFor(command).execute(command);
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        return writesFor(batch).executeAll(batch);
    }

    private WritePipeline writesFor(Command command) {
        MemberComponents components = components();
        LogEntryValidator.requireAllowed(command, components.replica.level(), components.replica.state());
        return components.writes;
    }

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        return components().reads.reader(cacheId).getWithoutKeepAlive(key, level);
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        // A member reads its local replica, so it needs no near cache.
        return settings.cluster() != null
                ? new CurrentIncarnationReader(cacheId)
                : components().reads.reader(cacheId);
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return components().reads.getAll(cacheId, keys, level);
    }

    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        return components().reads.keys(cacheId, level);
    }

    @Override
    public long size(long cacheId) {
        return components().reads.size(cacheId);
    }

    @Override
    public @Nullable CacheInfo cache(String name) {
        return components().reads.cache(name);
    }

    @Override
    public @Nullable CacheInfo cache(String name, ReadLevel level) {
        return components().reads.cache(name, level);
    }

    @Override
    public CacheDefinition serverDefinition(String name) {
        return registrations.serverDefinitions().apply(name);
    }

    @Override
    public List<CacheInfo> caches() {
        return components().reads.caches();
    }

    @Override
    public List<CacheInfo> caches(Set<String> names) {
        return components().reads.caches(names);
    }

    @Override
    public ShardState shardState() {
        return components().reads.shardState();
    }

    @Override
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        return components().reads.exportSlots(partitionId, move, after);
    }

    @Override
    public void checkLinearizableRead(Duration timeout) {
        components().consistency.checkLinearizableRead(timeout);
    }

    @Override
    public @Nullable String outage() {
        return registrations.breaker().outage();
    }

    @Override
    public @Nullable String fatalError() {
        return registrations.errors().problem();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return registrations.breaker().onChange(listener);
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        components().consistency.awaitReady(ReadLevel.EVENTUAL);
        if (!Subscriptions.needsHistory(listener)) {
            return registrations.subscriptions().add(cacheId, listener);
        }
        if (components().cluster != null) {
            components().watches.add(cacheId);
        }
        Subscription subscription = registrations.listeners().add(cacheId, listener);
        components().history.awaitStable(); // the listener lacks the applied changes, so later reads must see them
        return subscription;
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        components().copy.copyTo(out);
    }

    @Override
    public ClusterAdmin admin() {
        MemberAdmin ofCluster = latest().admin;
        return ofCluster == null ? new SingleNodeAdmin(this, latest().levels, latest().statusReporter) : ofCluster;
    }

    @Override
    public long nowMillis() {
        return latest().consistency.nowMillis();
    }

    @Override
    public long lastStamp() {
        return components().replica.state().lastStamp();
    }

    @Override
    public long loadStamp() {
        return Math.max(1, components().replica.loadStamp());
    }

    @Override
    public StoreMetrics metrics() {
        return new StoreMetrics(
                memberMetrics(),
                commitMetrics(),
                latest().meters.caches(latest().replica.state()),
                latest().meters.sharding(latest().replica.state()),
                latest().statusReporter.clientActivity());
    }

    @Override
    public MemoryBudget memory() {
        return registrations.memory();
    }

    /** Sums user and background commit metrics. */
    private StoreMetrics.CommitMetrics commitMetrics() {
        MemberComponents now = latest();
        return now.lockLanes.metricsWith(now.commit, now.backgroundCommit);
    }

    @Override
    public List<EngineMetric> engineMetrics() {
        RatisMember now = latest().replica.memberOrNull();
        return now == null || latest().closed.get() ? List.of() : RatisMeters.of(now);
    }

    private StoreMetrics.MemberMetrics memberMetrics() {
        if (!latest().closed.get()) {
            try {
                return latest().statusReporter.metrics(latest().replica.memberOrNull());
            } catch (IllegalStateException e) { // the log may have been closed concurrently
                if (!latest().closed.get()) {
                    throw e;
                }
            }
        }
        return latest().statusReporter.metrics(null);
    }

    @Override
    public StoreInstruments instruments() {
        return registrations.instruments();
    }

    @Override
    public Duration operationTimeout() {
        return settings.operationTimeout();
    }

    @Override
    public long rollbacks() {
        return supervisor.rollbacks().count();
    }

    @Override
    public long recoveries() {
        return latest().clusterId().epoch();
    }

    @Override
    public boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        return supervisor.rollbacks().hasUndone(cacheId, rollbacksBefore);
    }

    @Override
    public boolean isClustered() {
        return settings.cluster() != null;
    }

    @Override
    public boolean canLoseCaches() {
        ClusterSettings cluster = settings.cluster();
        return cluster != null && cluster.startsEmpty();
    }

    /** Reads from the replica of whichever incarnation is serving. */
    private final class CurrentIncarnationReader implements EntryReader {
        private record Current(MemberComponents of, MemberReader reader) {}

        private final long cacheId;
        private volatile Current current;

        CurrentIncarnationReader(long cacheId) {
            this.cacheId = cacheId;
            this.current = resolve();
        }

        private Current resolve() {
            MemberComponents now = components();
            return new Current(now, now.reads.reader(cacheId));
        }

        private MemberReader now() {
            Current known = current;
            if (known.of != components()) {
                known = resolve();
                current = known;
            }
            return known.reader;
        }

        @Override
        public @Nullable Entry get(Bytes key, ReadLevel level) {
            return now().get(key, level);
        }

        @Override
        public long revision(Bytes key) {
            return now().revision(key);
        }

        @Override
        public Change.@Nullable Kind absenceCause(Bytes prefix, Bytes key) {
            return now().absenceCause(prefix, key);
        }

        @Override
        public long clears(Bytes prefix) {
            return now().clears(prefix);
        }

        @Override
        public boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
            return now().isAt(key, revision, expiresAtMillis, level);
        }
    }
}
