package io.concordcache.raft.shard;

import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.ShardCommand;
import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.shard.move.MoveLimits;
import io.concordcache.raft.shard.move.RebalanceRound;
import io.concordcache.raft.shard.move.ShardPort;
import io.concordcache.raft.shard.plan.ClusterView;
import io.concordcache.raft.shard.route.RoutingStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Shards without replication or sockets, each with its own clock. A test runs the coordinator's rounds, and can stop shards. */
public final class LocalShards implements AutoCloseable {
    /** The methods of a client that send no request. */
    private static final Set<String> LOCAL_METHODS = Set.of(
            "nowMillis",
            "lastStamp",
            "loadStamp",
            "metrics",
            "memory",
            "outage",
            "fatalError",
            "roleClears",
            "sqlChanges",
            "rollbacks");

    private final Map<String, Shard> shards = new ConcurrentHashMap<>();
    private final List<RoutingStore> clients = new ArrayList<>();
    private final ShardAdmin admin;
    private volatile Consumer<ShardCommand> beforeStep = step -> {};

    /** One shard's store, clock and faults. */
    static final class Shard {
        final AtomicLong skewMillis = new AtomicLong();
        final AtomicInteger stateReads = new AtomicInteger();
        final AtomicInteger openReaders = new AtomicInteger();
        final LocalStore store = new LocalStore(() -> System.currentTimeMillis() + skewMillis.get());
        volatile boolean isDown;
        volatile Duration operationTimeout = store.operationTimeout();

        /** Runs before each call of a client, with the name of the method. */
        volatile Consumer<String> beforeCall = method -> {};

        /** Passes each change to each subscriber. */
        volatile BiConsumer<ChangeListener, Change> delivery = ChangeListener::changed;

        private CacheStore connect() {
            AtomicBoolean closed = new AtomicBoolean();
            return proxy(CacheStore.class, (self, method, arguments) -> {
                String name = method.getName();
                if (name.equals("close")) {
                    closed.set(true);
                    return null;
                }
                if (name.equals("operationTimeout")) {
                    return operationTimeout;
                }
                if (LOCAL_METHODS.contains(name)) {
                    return invoke(store, method, arguments);
                }
                beforeCall.accept(name);
                if (isDown || closed.get()) {
                    StoreException failure = closed.get()
                            ? new RequestRejectedException(Reason.STORE_CLOSED, "the store is closed")
                            : new StoreUnavailableException("no member responds");
                    if (name.equals("submit")) {
                        return CompletableFuture.failedFuture(failure);
                    }
                    throw failure;
                }
                stateReads.addAndGet(name.equals("shardState") ? 1 : 0);
                return switch (name) {
                    case "subscribe" -> subscribe((Long) arguments[0], (ChangeListener) arguments[1]);
                    case "reader" -> counted((EntryReader) invoke(store, method, arguments));
                    default -> {
                        if (arguments != null && arguments[0] instanceof Command.Sharding sharding) {
                            passClock(sharding.step().after());
                        }
                        yield invoke(store, method, arguments);
                    }
                };
            });
        }

        /** As a leader does. */
        private void passClock(long stamp) {
            skewMillis.addAndGet(Math.max(0, Stamp.millis(stamp) + 1 - store.nowMillis()));
        }

        /** As in a client, closing waits for the delivery in progress. */
        private CacheStore.Subscription subscribe(long cacheId, ChangeListener listener) {
            Object feed = new Object();
            CacheStore.Subscription subscription = store.subscribe(cacheId, change -> {
                synchronized (feed) {
                    delivery.accept(listener, change);
                }
            });
            return () -> {
                synchronized (feed) {
                    subscription.close();
                }
            };
        }

        private EntryReader counted(EntryReader reader) {
            openReaders.incrementAndGet();
            return proxy(EntryReader.class, (self, method, arguments) -> {
                openReaders.addAndGet(method.getName().equals("close") ? -1 : 0);
                return invoke(reader, method, arguments);
            });
        }
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private static Object invoke(Object target, Method method, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    public LocalShards() {
        start("home");
        admin = new ShardAdmin(connect());
    }

    /** Starts a group without adding it, and returns its servers. */
    List<Member> start(String name) {
        Shard shard = new Shard();

        shards.put(name, shard);
        return servers(name);
    }

    static List<Member> servers(String name) {
        return List.of(Member.parse(name + ":1"));
    }

    Shard shard(String name) {
        return shards.get(name);
    }

    private CacheStore connect(Topology.Shard shard) {
        return shard(
                        shard.id() == Topology.HOME
                                ? "home"
                                : Member.parse(shard.servers().get(0)).host())
                .connect();
    }

    public RoutingStore connect() {
        return connectTo("home");
    }

    RoutingStore connectTo(String name) {
        RoutingStore client = new RoutingStore(shard(name).connect(), this::connect);
        clients.add(client);
        return client;
    }

    /** Connects a client whose connections to added shards wait for the condition. */
    RoutingStore connectSlowly(Callable<Boolean> until) {
        RoutingStore client = new RoutingStore(shard("home").connect(), shard -> {
            await().until(until);
            return connect(shard);
        });
        clients.add(client);
        return client;
    }

    ShardAdmin admin() {
        return admin;
    }

    ClusterView view() {
        return admin.view(Duration.ofSeconds(5));
    }

    /** Adds a new shard, and moves its share to it. */
    public void add(String name) {
        admin.add(name, start(name));
        rebalance();
    }

    void beforeStep(Consumer<ShardCommand> hook) {
        beforeStep = hook;
    }

    /** Starts a coordinator, which the caller closes. */
    public ShardCoordinator startCoordinator() {
        return ShardCoordinator.start(shard("home").connect(), shard("home").store::shardState, this::connect);
    }

    public void tick() {
        shards.values().forEach(shard -> shard.store.execute(new ControlCommand.Tick()));
    }

    /** Runs rounds until one makes no progress, and returns its problem. */
    String rebalance() {
        ShardPort port = new ShardPort() {
            @Override
            public Outcome execute(Topology.Shard shard, Command command) {
                if (command instanceof Command.Sharding sharding) {
                    beforeStep.accept(sharding.step());
                }
                return connect(shard).execute(command);
            }

            @Override
            public ShardState state(Topology.Shard shard) {
                return connect(shard).shardState();
            }

            @Override
            public SlotChunk export(Topology.Shard shard, long partitionId, long move, Bytes after) {
                return connect(shard).exportSlots(partitionId, move, after);
            }
        };
        while (true) {
            RebalanceRound.Result result =
                    new RebalanceRound(port, new MoveLimits(1 << 20, 60_000), topology -> true).run();
            if (result.progress() == RebalanceRound.Progress.NONE
                    || result.progress() == RebalanceRound.Progress.MOVE_FAILED) {
                return result.problem();
            }
        }
    }

    @Override
    public void close() {
        clients.forEach(RoutingStore::close);
    }
}
