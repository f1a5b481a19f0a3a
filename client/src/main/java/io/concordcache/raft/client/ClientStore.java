package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LifecycleLogger;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.Outcome;
import io.concordcache.raft.core.ShardState;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.MemberStreams;
import io.concordcache.raft.link.RefusedLinkException;
import io.concordcache.raft.link.RelayRoutes;
import io.concordcache.raft.link.ResponseMapper;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Answers;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.CacheUses;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.NearBounds;
import io.concordcache.raft.store.Observers;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RemoteGroup;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.ShardChange;
import io.concordcache.raft.store.ShardMetrics;
import io.concordcache.raft.store.SqlChangeSources;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreMetrics.ClientActivity;
import io.concordcache.raft.store.StoreObserver;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.Succession;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The store of a client of a remote cluster. Writes go to the leader under the client's own session, through another
 * member if the leader is unreachable. Reads and change streams use one member, and fail over to another.
 */
public final class ClientStore implements CacheStore, RemoteGroup, ShardChange.Handler {

    private static final long CACHES_PROBE_MILLIS = 500;
    private static final int IDLE_REFRESH_INTERVALS = 4;

    private final ClientSettings settings;
    private final @Nullable Tls tls;
    private final MemoryBudget memory;
    private final FatalErrors errors;
    private final MemberChannels channels;

    /** Shared by the clients of added shards, so that a route outlasts a failed attempt to connect. */
    private final RelayRoutes relays;

    private final CircuitBreaker breaker;
    private final ServerPool servers;
    private final ScheduledExecutorService scheduler;
    private final GroupCommit commit;
    private final GroupCommit lockCommit;
    private final WritePipeline writes;
    private final RemoteReader reads;
    private final BulkReader bulkReads;
    private final ChangeFeeds feeds;
    private final ReadBatcher joined;
    private final NearCacheReader.Context readerContext;
    /** Null if every linearizable read goes to a member. */
    private final @Nullable ClientLease lease;

    private final @Nullable OwnWriteCacher ownWrites;
    private final Observers observers;
    private final Traces traces;
    private final boolean ownsMemory;
    private final CacheUses uses = new CacheUses();
    private final SqlChangeSources sqlChanges = new SqlChangeSources();
    private final ClientCounters counters = new ClientCounters();
    private final UsageReporter usageReporter;

    /** Includes the counters of this client's shards, also of removed ones, so that the totals never decrease. */
    private final List<ClientCounters> allCounters = new CopyOnWriteArrayList<>(List.of(counters));

    private final ClientAdmin admin;
    private final ShardStateReader shardStates = new ShardStateReader();
    private final AtomicBoolean closed = new AtomicBoolean();
    private final LifecycleLogger log = new LifecycleLogger(System::nanoTime);

    /**
     * Connects to a cluster and waits until it is available. With {@link ClientSettings#startWithoutServers} it returns
     * after the operation timeout in any case, in an {@link #outage}.
     *
     * @throws StartException if no server responds within the timeout, or the servers belong to another cluster or
     *     reject this client
     */
    public static ClientStore connect(ClientSettings settings) {
        return connect(settings, null, null);
    }

    /**
     * Connects to an added shard, with nothing shared with another client.
     *
     * @param shard the name that log lines use
     * @throws StartException as {@link #connect}
     */
    public static ClientStore connectShard(String shard, ClientSettings settings) {
        return connect(settings, shard, null);
    }

    /**
     * Connects to another shard with this client's credentials, memory budget, observers and tracing, and through this client's
     * servers if necessary. Close it no later than this client.
     *
     * @param shard the name that log lines use
     * @throws StartException as {@link #connect}
     */
    public ClientStore connectShard(String shard, List<Member> shardServers) {
        ClientStore store = connect(
                new ClientSettings(
                        settings.clusterName(),
                        shardServers,
                        settings.tls(),
                        settings.token(),
                        settings.operationTimeout(),
                        settings.limits(),
                        settings.readLease(),
                        false,
                        settings.readLeaseKeepAlive()),
                shard,
                this);
        allCounters.add(store.counters);
        return store;
    }

    private static ClientStore connect(ClientSettings settings, @Nullable String shard, @Nullable ClientStore home) {

        FatalErrors errors = home == null ? new FatalErrors() : home.errors;
        ClientStore store = StoreThreads.ownedBy(errors, () -> new ClientStore(settings, errors, shard, home));
        String who = "a client of " + (shard == null ? "" : "shard '" + shard + "' of ") + "cluster '"
                + settings.clusterName() + "'";
        try {
            store.servers.refresh(settings.operationTimeout());
            store.checkServerRelease(store.caches());
            store.scheduleMemberRefresh();
            store.log.started(
                    who,
                    store.servers.leader(),
                    "members " + store.servers.advertised() + ", connected to "
                            + store.servers.current().id());
            return store;
        } catch (RequestRejectedException e) {
            store.close();
            throw new StartException("cannot use the servers " + settings.servers() + ": " + e.getMessage(), e);
        } catch (StoreException e) {
            if (settings.startWithoutServers()
                    && !RefusedLinkException.isCauseOf(e)
                    && !Thread.currentThread().isInterrupted()) {
                store.scheduleMemberRefresh();
                store.log.waiting(who, "for the servers " + settings.servers());
                store.breaker.open(String.valueOf(e.getMessage()));
                return store;
            }
            store.close();
            throw StartException.noServer(
                    "no server of " + settings.servers() + " serves the cluster '" + settings.clusterName()
                            + "' within " + settings.operationTimeout().toMillis() + " ms: " + e.getMessage(),
                    e);
        }
    }

    private ClientStore(
            ClientSettings settings, FatalErrors errors, @Nullable String shard, @Nullable ClientStore home) {
        this.settings = settings;
        this.errors = errors;
        observers = home == null ? new Observers() : home.observers;
        traces = home == null ? Traces.found() : home.traces;
        ownsMemory = home == null;
        memory = home == null ? MemoryBudget.ofClient(settings.limits().memory()) : home.memory;
        TlsSettings secured = settings.tls();
        try {
            tls = secured == null || home != null ? null : Tls.open(secured);
        } catch (RuntimeException e) {
            if (ownsMemory) {
                memory.close();
            }
            throw e;
        }
        channels = home != null
                ? new MemberChannels(home.relays, traces)
                : new MemberChannels(settings.clusterName(), LinkCompression.OFF, tls, settings.token(), traces);
        breaker = new CircuitBreaker(shard, settings.operationTimeout(), this::probe);
        servers = new ServerPool(settings.servers(), channels, this::checkOpen, breaker);
        channels.watchHistory(servers.log());
        relays = channels.relayThrough(servers::byPreference);
        usageReporter = new UsageReporter(
                counters,
                uses::now,
                RoleUses.of(this)::now,
                (member, report) -> channels.callWhenConnected(member, report, ServerPool.REFRESH_INTERVAL));
        admin = new ClientAdmin(servers, channels, settings.operationTimeout());
        scheduler = StoreThreads.timer("concord-client-timer");
        Supplier<GroupCommit> newCommit = () -> new GroupCommit(
                this::append,
                scheduler,
                settings.operationTimeout(),
                settings.limits().commandBytes(),
                traces,
                breaker);
        commit = newCommit.get();
        lockCommit = newCommit.get();
        writes = new WritePipeline(commit, lockCommit, settings.limits(), settings.operationTimeout(), observers);
        reads = new RemoteReader(servers, settings.operationTimeout());
        bulkReads = new BulkReader(servers, channels, settings.operationTimeout());
        servers.onLoadStamp(reads::recordLoadStamp);
        HitReporter reporter = new HitReporter(servers, channels, scheduler);
        lease = settings.readLease().isZero()
                ? null
                : new ClientLease(servers, channels, settings, counters, reporter, scheduler);
        joined = new ReadBatcher(
                servers,
                channels,
                reads,
                settings.operationTimeout(),
                lease == null ? member -> false : lease::canRevalidateAt);
        LeasedCacheRegistry leased = lease == null ? null : new LeasedCacheRegistry(lease, joined, memory.nearCaches());
        ownWrites = lease == null || leased == null ? null : new OwnWriteCacher(servers, reads, lease, leased);
        channels.setListener(connectionListener(servers, lease));
        feeds = new ChangeFeeds(servers, channels, reads, scheduler, settings.operationTimeout(), counters);
        servers.log().onNewLog(() -> {
            onLogReset();
            feeds.onNewLog();
        });
        readerContext = new NearCacheReader.Context(
                servers,
                channels,
                reads,
                joined,
                feeds,
                leased,
                reporter,
                memory.nearCaches(),
                counters,
                settings.operationTimeout());
        commit.start();
        lockCommit.start();
    }

    /** Fails at the start instead of at the first stream. Servers that understand this probe also serve streams on links. */
    private void checkServerRelease(List<CacheInfo> caches) {
        if (MemberStreams.supportsOlderMembers()) {
            return;
        }
        Member asked = servers.current();
        if (channels.call(asked, Request.CachesProbe.of(caches), operationTimeout())
                .handle((response, failure) -> ResponseMapper.isNotUnderstood(response))
                .join()) {
            throw new RequestRejectedException(Reason.NOT_UNDERSTOOD, MemberStreams.tooOldMessage(asked));
        }
    }

    private MemberChannels.Listener connectionListener(ServerPool servers, @Nullable ClientLease lease) {
        return new MemberChannels.Listener() {
            @Override
            public void onCall(Request request) {
                counters.sent(request);
            }

            @Override
            public void onPush(Member from, Response message) {
                if (lease != null) {
                    lease.onPush(from, message);
                }
            }

            @Override
            public void onDisconnect(Member member) {
                if (lease != null) {
                    lease.onDisconnect(member);
                }
                servers.onDisconnect();
            }
        };
    }

    private CircuitBreaker.Probe probe() {
        return new ServerProbe(servers, channels, ServerPool.attemptTimeout(settings.operationTimeout()));
    }

    private void scheduleMemberRefresh() {
        long each = ServerPool.REFRESH_INTERVAL.toMillis();
        var unused = scheduler.scheduleWithFixedDelay(this::refreshMembers, each, each, TimeUnit.MILLISECONDS);
    }

    /** An idle client refreshes less often, but before its list is {@link ServerPool#STALE}. A lost connection still refreshes it at once. */
    private void refreshMembers() {
        long idle = counters.idleIntervals.incrementAndGet();
        if (idle < IDLE_REFRESH_INTERVALS || idle % IDLE_REFRESH_INTERVALS == 0 || servers.needsForwarding()) {
            var unused =
                    servers.refreshAsync(usageReporter.nextProbe()).thenAcceptAsync(usageReporter::report, scheduler);
        }
    }

    private CompletableFuture<Applied> append(LogEntry entry) {
        long generation = servers.logGeneration();
        return RemovalTimestamps.append(
                entry,
                sent -> send(generation, sent, entry.commands()),
                stamp -> servers.runIfSameLog(generation, () -> reads.recordLoadStamp(stamp)));
    }

    /** @param awaited the commands whose changes this client's listeners must have received */
    private CompletableFuture<Applied> send(long generation, LogEntry entry, List<Command> awaited) {
        Tracing.Place commit = traces.here();
        boolean isForwarded = servers.needsForwarding();
        Member asked = servers.leaderOrCurrent();
        Request request = isForwarded ? new Request.Forward(entry) : new Request.Append(entry, "");
        Function<Request, CompletableFuture<Response>> call =
                sent -> channels.append(asked, sent, settings.operationTimeout());
        CompletableFuture<Response> answer =
                ownWrites == null ? call.apply(request) : ownWrites.append(generation, asked, entry, request, call);
        return answer.thenApply(response -> {
                    if (isForwarded) {
                        servers.onForwardResponse(asked, response);
                    } else {
                        servers.onAppendResponse(asked, response);
                    }
                    return response;
                })
                .handle((response, failure) -> {
                    if (failure != null) {
                        servers.onAppendFailure(asked);
                    }
                    if (isForwarded && response instanceof Response.NotLeader not && not.leader() != null) {
                        throw new GroupCommit.NotAppendedException(
                                "the leader cannot be reached, and " + asked
                                        + " runs an older release that does not forward writes; upgrade it, or connect to the leader",
                                null);
                    }
                    return ResponseMapper.toAppendResult(response, failure);
                })
                .thenCompose(logged -> {
                    if (reads.recordWrite(
                            generation, logged.index(), logged.applied().outcomes())) {
                        return feeds.awaitDelivery(logged.index(), awaited).thenApply(heard -> logged.applied(commit));
                    }
                    if (logged.applied().result() == Applied.Result.CLIENT_UNKNOWN) {
                        return CompletableFuture.completedFuture(logged.applied(commit)); // applied to neither log
                    }
                    // The entry is sent again, and deduplicated if the new log has it.
                    throw new OutcomeUnknownException("the servers have just lost their newest writes", null);
                });
    }

    private void checkOpen() {
        if (closed.get()) {
            throw new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
        }
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command command) {
        return writes.submit(command);
    }

    @Override
    public CompletableFuture<List<Outcome>> submit(Command.Write write, Succession succession) {
        return writes.submit(write, succession);
    }

    @Override
    public List<CompletableFuture<List<Outcome>>> submitLoads(List<Command.PutFromLoad> loads) {
        return writes.submitAll(loads);
    }

    @Override
    public Outcome execute(Command command) {
        return writes.execute(command);
    }

    @Override
    public List<Outcome> executeAll(Command.Batch batch) {
        return writes.executeAll(batch);
    }

    @Override
    public @Nullable Entry get(long cacheId, Bytes key, ReadLevel level) {
        return level == ReadLevel.LINEARIZABLE
                ? joined.read(cacheId, key)
                : reads.read(cacheId, List.of(key), level).entries().get(0);
    }

    @Override
    public List<@Nullable Entry> getAll(long cacheId, List<Bytes> keys, ReadLevel level) {
        return reads.read(cacheId, keys, level).entries();
    }

    @Override
    public EntryReader reader(long cacheId, @Nullable NearBounds near) {
        return near == null ? new UncachedReader(this, cacheId) : new NearCacheReader(cacheId, near, readerContext);
    }

    private record UncachedReader(CacheStore store, long cacheId) implements EntryReader {
        @Override
        public @Nullable Entry get(Bytes key, ReadLevel level) {
            return store.get(cacheId, key, level);
        }

        @Override
        public boolean isLocal(Bytes key) {
            return false;
        }

        @Override
        public @Nullable Entry peek(Bytes key) {
            return null;
        }
    }

    /**
     * Checks that a read of this level may begin, and returns the check so that it can be repeated while the read
     * waits.
     */
    private Runnable availability(ReadLevel level) {
        long began = System.nanoTime();
        servers.checkAvailable(level, began);
        return () -> servers.checkAvailable(level, began);
    }

    /** All keys are fetched at once. */
    @Override
    public Iterator<Bytes> keys(long cacheId, ReadLevel level) {
        checkOpen();
        return reads.fromOneLog(
                level,
                operationTimeout(),
                (left, check) -> bulkReads.keys(new Request.Keys(cacheId, level, reads.minIndex(level)), check),
                keys -> {});
    }

    @Override
    public void copyTo(OutputStream out) throws IOException {
        checkOpen();
        bulkReads.copyTo(out);
    }

    private List<Response.SizedCache> sizedCaches() {
        return reads.fromOneLog(ReadLevel.LINEARIZABLE, operationTimeout(), this::listCaches, list -> {
                    reads.recordIndex(list.index());
                    reads.clock().observed(list.nowMillis());
                })
                .caches();
    }

    private Response.CacheList listCaches(Duration timeout, Runnable check) {
        if (servers.send(new Request.Caches(), timeout, ServerPool.attemptTimeout(timeout), check)
                instanceof Response.CacheList list) {
            return list;
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }

    @Override
    public long size(long cacheId) {
        return sizedCaches().stream()
                .filter(cache -> cache.info().id() == cacheId)
                .mapToLong(Response.SizedCache::size)
                .findFirst()
                .orElse(0);
    }

    @Override
    public @Nullable CacheInfo cache(String name) {
        return caches().stream()
                .filter(cache -> cache.definition().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    @Override
    public CacheDefinition serverDefinition(String name) {
        try {
            Response answer =
                    servers.read(new Request.ServerDefinition(name), ReadLevel.LINEARIZABLE, operationTimeout());
            if (answer instanceof Response.ServerDefinition server) {
                return server.definition();
            }
        } catch (RequestRejectedException e) {
            if (e.reason() != RequestRejectedException.Reason.NOT_UNDERSTOOD) {
                throw e;
            }
        }
        return CacheDefinition.named(name); // the server runs 0.2.0
    }

    /** A listing also tells the end of the log, by which a feed detects that it has stalled. */
    @Override
    public boolean hasSameCaches(List<CacheInfo> listed) {
        Member asked = servers.current();
        try {
            return !closed.get()
                    && feeds.arePassiveOn(asked)
                    && channels.call(asked, Request.CachesProbe.of(listed), operationTimeout())
                                    .get(CACHES_PROBE_MILLIS, TimeUnit.MILLISECONDS)
                            instanceof Response.Done;
        } catch (ExecutionException | TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    @Override
    public List<CacheInfo> caches() {
        return Amendment.inForce(
                sizedCaches().stream().map(Response.SizedCache::info).toList());
    }

    @Override
    public ShardState shardState() {
        return reads.fromOneLog(ReadLevel.LINEARIZABLE, operationTimeout(), this::readShard, this::recordShard)
                .state();
    }

    private Response.Shard readShard(Duration timeout, Runnable check) {
        long generation = servers.logGeneration();
        long seen = reads.seenIndex();
        Response.Shard shard =
                shardStates.read(request -> servers.send(request, timeout, ServerPool.attemptTimeout(timeout), check));
        if (shard.index() < seen) {
            servers.log().onRollback(generation);
        }
        return shard;
    }

    private void recordShard(Response.Shard shard) {
        // A session read must not see this shard before it had the slots that the caller now routes to it.
        reads.recordIndex(shard.index());
        reads.clock().observed(shard.state().nowMillis());
        if (shard.state().level() >= FeatureLevel.GUARDED_LOADS) {
            reads.recordLoadStamp(shard.state().stamp());
        }
    }

    @Override
    public List<String> changeShards(ShardChange change) {
        return admin.changeShards(change);
    }

    @Override
    public @Nullable SlotChunk exportSlots(long partitionId, long move, @Nullable Bytes after) {
        Request export = new Request.Export(partitionId, move, after);
        if (servers.read(export, ReadLevel.LINEARIZABLE, operationTimeout()) instanceof Response.Exported exported) {
            return exported.chunk();
        }
        throw new StoreUnavailableException("not read: a member sent an unexpected response");
    }

    /** Leaves time to fail over to a second member, as a read would. */
    @Override
    public void checkLinearizableRead(Duration timeout) {
        var unused = servers.read(new Request.Fence(), ReadLevel.LINEARIZABLE, timeout, timeout.dividedBy(2));
    }

    @Override
    public @Nullable String outage() {
        return breaker.outage();
    }

    @Override
    public @Nullable String fatalError() {
        return errors.problem();
    }

    @Override
    public Subscription onOutageChange(Runnable listener) {
        return breaker.onChange(listener);
    }

    @Override
    public long rollbacks() {
        return servers.logGeneration();
    }

    @Override
    public boolean checkLost(long cacheId, long rollbacksBefore, List<CacheInfo> remaining) {
        return servers.log().hasUndone(cacheId, rollbacksBefore)
                || (!servers.log().hasEpochs() && CacheStore.super.checkLost(cacheId, rollbacksBefore, remaining));
    }

    @Override
    public boolean isClustered() {
        return true;
    }

    @Override
    public boolean canLoseCaches() {
        return true;
    }

    @Override
    public void onLogReset() {
        reads.reset();
    }

    @Override
    @Deprecated(since = "0.4.0")
    @SuppressWarnings("InlineMeSuggester")
    public void beganAnew() {
        onLogReset();
    }

    @Override
    public Subscription subscribe(long cacheId, ChangeListener listener) {
        checkOpen();
        Runnable checkAvailable = availability(ReadLevel.EVENTUAL);
        ChangeFeed feed = feeds.open(cacheId, listener, null);
        try {
            var unused = CircuitBreaker.poll(
                    feed.opened(), settings.operationTimeout().toNanos(), checkAvailable);
        } catch (StoreUnavailableException e) {
            feed.close();
            throw e;
        } catch (ExecutionException | TimeoutException e) {
            feed.close();
            throw e.getCause() instanceof StoreException failure
                    ? Answers.rethrown(failure)
                    : new StoreUnavailableException("not subscribed: " + feed.problem(), e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            feed.close();
            throw new StoreUnavailableException("not subscribed: interrupted", e);
        }
        return feed;
    }

    @Override
    public boolean hasEnded(Subscription subscription) {
        return !feeds.isOpen(subscription);
    }

    @Override
    public boolean isRelayed() {
        return channels.isRelayed(servers.current()) || channels.isRelayed(servers.leaderOrCurrent());
    }

    @Override
    public void pin(Runnable onReplaced) {
        servers.log().pin(onReplaced);
    }

    @Override
    public ClusterAdmin admin() {
        return admin;
    }

    @Override
    public long nowMillis() {
        return reads.clock().estimate();
    }

    @Override
    public long lastStamp() {
        return reads.lastStamp();
    }

    @Override
    public long loadStamp() {
        return reads.loadStamp();
    }

    public ClientCounters counters() {
        return counters;
    }

    @Override
    public StoreMetrics metrics() {
        List<StoreMetrics.CacheMetrics> caches = new ArrayList<>();
        uses.now().forEach((name, use) -> caches.add(new StoreMetrics.CacheMetrics(name, null, use)));
        ClientActivity activity = new ClientActivity(
                0,
                allCounters.stream().mapToLong(ClientCounters::localHits).sum(),
                allCounters.stream().mapToLong(ClientCounters::remoteReads).sum(),
                allCounters.stream().mapToLong(ClientCounters::lapsedLeases).sum());
        return new StoreMetrics(
                null, GroupCommit.totalMetrics(commit, lockCommit), caches, ShardMetrics.NONE, activity);
    }

    @Override
    public Subscription observe(StoreObserver observer) {
        return observers.add(observer);
    }

    @Override
    public SqlChangeSources sqlChanges() {
        return sqlChanges;
    }

    @Override
    public Subscription countUse(String cache, Supplier<CacheUse> counts) {
        return uses.add(cache, counts);
    }

    @Override
    public void used(String cache, StoreObserver.Use use, long nanos) {
        observers.used(cache, use, nanos);
    }

    @Override
    public void trace(@Nullable Tracing tracing) {
        traces.set(tracing);
    }

    @Override
    public @Nullable Tracing tracing() {
        return traces.get();
    }

    @Override
    public Duration operationTimeout() {
        return settings.operationTimeout();
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public void close() {
        if (!closed.compareAndSet(false, true)) {
            return;
        }
        log.stopped();
        if (!servers.isInOutage()) {
            usageReporter.reportBeforeClosing(servers.current());
        }
        breaker.close();
        commit.close();
        lockCommit.close();
        if (lease != null) {
            lease.close();
        }
        feeds.close();
        if (ownsMemory) {
            memory.close();
        }
        scheduler.shutdownNow();
        channels.close();
        if (tls != null) {
            tls.close();
        }
    }
}
