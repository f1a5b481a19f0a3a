package io.concordcache.raft.client;

import io.concordcache.raft.commit.CircuitBreaker;
import io.concordcache.raft.commit.FatalErrors;
import io.concordcache.raft.commit.GroupCommit;
import io.concordcache.raft.commit.LifecycleLogger;
import io.concordcache.raft.commit.LockLanes;
import io.concordcache.raft.commit.StoreThreads;
import io.concordcache.raft.commit.WritePipeline;
import io.concordcache.raft.link.LinkCompression;
import io.concordcache.raft.link.MemberChannels;
import io.concordcache.raft.link.RelayRoutes;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.Traces;
import io.concordcache.raft.tls.Tls;
import io.concordcache.raft.tls.TlsSettings;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.Response;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates, wires and closes the components of a client. {@link ClientLifecycle} connects them to the cluster. */
final class ClientComponents {
    final ClientSettings settings;
    final MemoryBudget memory;
    final FatalErrors errors;
    final StoreInstruments instruments;
    final MemberChannels channels;
    final CircuitBreaker breaker;
    final ServerPool servers;
    final ScheduledExecutorService scheduler;
    final WritePipeline writes;
    final RemoteReader reads;
    final BulkReader bulkReads;
    final ReadBatcher joined;
    final ChangeFeeds feeds;
    final NearCacheReader.Context readerContext;
    final RemoteCatalog catalog;
    final RemoteShardReader shardReads;
    final ClientAdmin admin;
    final ClientCounters counters = new ClientCounters();
    final ClientMeters meters;
    final UsageReporter usageReporter;
    final LifecycleLogger log = new LifecycleLogger(System::nanoTime);
    final AtomicBoolean closed = new AtomicBoolean();

    /** Whether this client and those of the other shards prefer their leaders. */
    final AtomicBoolean prefersLeader;

    /** Null without a lease: such a client is never invalidated, so the leader would save it nothing. */
    final @Nullable LeaderPreference leaderPreference;

    private final @Nullable Tls tls;
    private final boolean ownsMemory;
    private final GroupCommit commit;
    private final LockLanes lockLanes;

    /** Shared by the clients of added shards, so that a route outlasts a failed attempt to connect. */
    private final RelayRoutes relays;

    /** Null if every linearizable read goes to a member. */
    private final @Nullable ClientLease lease;

    /** @param home the client that shares its resources with this one; null for none */
    ClientComponents(
            ClientSettings settings, FatalErrors errors, @Nullable String shard, @Nullable ClientComponents home) {
        this.settings = settings;
        this.errors = errors;
        Traces traces = home == null ? Traces.found() : home.instruments.traces();
        ownsMemory = home == null;
        memory = home == null ? MemoryBudget.ofClient(settings.limits().memory()) : home.memory;
        instruments = home == null ? new StoreInstruments(traces, memory) : home.instruments.forShard();
        TlsSettings secured = settings.tls();
        try {
            tls = secured == null || home != null ? null : Tls.open(secured);
        } catch (RuntimeException e) {
            if (ownsMemory) {
                memory.close();
            }
            throw e;
        }
        if (tls != null) {
            instruments.setCertificates(tls::certificates);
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
                instruments.cacheUses()::now,
                instruments.roleUses()::now,
                (member, report) -> channels.callWhenConnected(member, report, ServerPool.REFRESH_INTERVAL));
        admin = new ClientAdmin(servers, channels, settings.operationTimeout());
        scheduler = StoreThreads.timer("concord-client-timer", traces);
        reads = new RemoteReader(servers, settings.operationTimeout());
        bulkReads = new BulkReader(servers, channels, settings.operationTimeout());
        servers.onLoadStamp(reads::recordLoadStamp);
        HitReporter reporter = new HitReporter(servers, channels, scheduler);
        lease = settings.readLease().isZero()
                ? null
                : new ClientLease(new ClientLeaseHost(servers, channels, reporter), settings, counters, scheduler);
        if (lease != null) {
            lease.releaseAtExit();
        }
        prefersLeader = home == null ? new AtomicBoolean() : home.prefersLeader;
        leaderPreference = lease == null ? null : new LeaderPreference(servers, channels, lease, prefersLeader);
        joined = new ReadBatcher(
                servers,
                channels,
                reads,
                settings.operationTimeout(),
                lease == null ? member -> false : lease::isGrantor);
        LeasedCacheRegistry leased = lease == null ? null : new LeasedCacheRegistry(lease, joined, memory.nearCaches());
        OwnWriteCacher ownWrites =
                lease == null || leased == null ? null : new OwnWriteCacher(servers, reads, lease, leased);
        channels.setListener(connectionListener(servers, lease));
        feeds = new ChangeFeeds(servers, channels, reads, scheduler, settings.operationTimeout(), counters);
        servers.log().onNewLog(() -> {
            reads.reset();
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
        catalog = new RemoteCatalog(servers, channels, reads, feeds, settings.operationTimeout());
        shardReads = new RemoteShardReader(servers, reads, settings.operationTimeout());
        RemoteWriter writer =
                new RemoteWriter(servers, channels, reads, feeds, settings.operationTimeout(), ownWrites, traces);
        Supplier<GroupCommit> newCommit = () -> new GroupCommit(
                writer::append,
                scheduler,
                settings.operationTimeout(),
                settings.limits().commandBytes(),
                traces,
                breaker);
        commit = newCommit.get();
        lockLanes = new LockLanes(newCommit);
        writes = new WritePipeline(
                commit, lockLanes, settings.limits(), settings.operationTimeout(), instruments.observers());
        meters = new ClientMeters(instruments.cacheUses(), commit, lockLanes);
        meters.include(counters);
        commit.start();
        lockLanes.start();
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
                if (leaderPreference != null) {
                    leaderPreference.onDisconnect(member);
                }
                servers.onDisconnect();
            }
        };
    }

    private CircuitBreaker.Probe probe() {
        return new ServerProbe(servers, channels, ServerPool.attemptTimeout(settings.operationTimeout()));
    }

    void checkOpen() {
        if (closed.get()) {
            throw new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed");
        }
    }

    void close() {
        breaker.close();
        commit.close();
        lockLanes.close();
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
