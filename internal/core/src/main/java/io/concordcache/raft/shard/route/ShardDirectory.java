package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.log.DaemonThreads;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.adapter.Answers;
import io.concordcache.raft.store.concurrent.LimitedExecutor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** The connections to all shards, kept in step with the home shard's topology. Starts no thread until it is refreshed. Thread-safe. */
public final class ShardDirectory implements AutoCloseable {
    /** How often a router refreshes the topology and the slot owners. */
    static final Duration REFRESH_INTERVAL = Duration.ofSeconds(1);

    /** All calls that wait for a move share one refresh per interval. */
    private static final long MIN_REFRESH_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    private final AtomicLong nextRefreshNanos = new AtomicLong(System.nanoTime());
    private final ShardConnector connector;
    private final ExecutorService executor = Executors.newCachedThreadPool(DaemonThreads.named("concord-shards"));
    private final Executor retries = new LimitedExecutor(executor, 4, Duration.ofMillis(250));
    private final ShardConnection home;
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile List<ShardConnection> connections;
    private volatile Map<Long, CacheStore> addedStores = Map.of();

    // Guarded by this.
    private long homeId;
    private boolean closed;

    /** @param homeStore is not closed with the directory */
    public ShardDirectory(CacheStore homeStore, ShardConnector connector) {
        this.connector = connector;
        home = new ShardConnection(
                Topology.INITIAL.shards().get(0), ShardIdentity.NONE, connector, executor, this::refreshed);
        home.adopt(homeStore);
        connections = List.of(home);
    }

    public ShardConnection home() {
        return home;
    }

    /**
     * Returns the connections to the shards of the last known topology, except lost ones; the home shard's first. The list is the same
     * instance until they change. While the home shard is suspended, it keeps the shards that a rollback may have removed.
     */
    public List<ShardConnection> connections() {
        return connections;
    }

    /** See {@link CacheStore#addedShards}. */
    Map<Long, CacheStore> addedStores() {
        return addedStores;
    }

    Executor executor() {
        return executor;
    }

    /** Returns the executor for retries of writes, of which thousands may be due at once while a slot moves. */
    Executor retries() {
        return retries;
    }

    /** Registers a listener that runs after each refresh of any shard, and must not block. */
    CacheStore.Subscription onRefresh(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    private void refreshed() {
        follow().forEach(this::closeWhenIdle);
        collectStores();
        listeners.forEach(Runnable::run);
    }

    private synchronized void collectStores() {
        Map<Long, CacheStore> stores = new TreeMap<>();
        for (ShardConnection connection : connections.subList(1, connections.size())) {
            CacheStore store = connection.storeOrNull();
            if (store != null) {
                stores.put(connection.shard().id(), store);
            }
        }
        addedStores = Map.copyOf(stores);
    }

    /** Adapts the connections to the home shard's last state; returns those that it has dropped. */
    private synchronized List<ShardConnection> follow() {
        ShardState state = home.state();
        if (closed || state == null || state.identity().isDataShard()) {
            return List.of();
        }
        ShardIdentity identity = state.identity();
        boolean isSameHome = identity.homeId() == homeId;
        if (state.isSuspended() && identity.homeId() == 0) {
            return List.of(); // rolled back to before its first shard
        }
        List<ShardConnection> gone = new ArrayList<>(connections.subList(1, connections.size()));
        List<ShardConnection> next = new ArrayList<>(List.of(home));
        for (Topology.Shard shard : identity.topology().shards()) {
            if (shard.id() == Topology.HOME || shard.state() == Topology.State.LOST) {
                continue;
            }
            ShardConnection connection = isSameHome ? find(shard.id()) : null;
            if (connection == null
                    || connection.isOutdated(shard)
                    || (!state.isSuspended()
                            && Collections.disjoint(
                                    shard.servers(), connection.shard().servers()))) {
                connection = new ShardConnection(shard, identity, connector, executor, this::refreshed);
                var _ = connection.refresh();
            }
            connection.update(shard, identity);
            gone.remove(connection);
            next.add(connection);
        }
        if (state.isSuspended() && isSameHome) {
            gone.stream()
                    .filter(each -> mayBeForgotten(each.shard().id(), state))
                    .forEach(next::add);
            gone.removeAll(next);
        }
        homeId = identity.homeId();
        connections = next.equals(connections) ? connections : List.copyOf(next);
        return gone;
    }

    private static boolean mayBeForgotten(long shardId, ShardState home) {
        return home.identity().topology().shard(shardId) == null
                && !home.registry().removed().contains(shardId);
    }

    /** Closing fails the calls in flight with an unknown outcome, so they get time to learn that their slots have moved. */
    private void closeWhenIdle(ShardConnection connection) {
        Runnable closeLater = () -> {
            LockSupport.parkNanos(home.store().operationTimeout().toNanos()); // ends early when the directory is closed
            connection.close();
        };
        try {
            executor.execute(closeLater);
        } catch (RejectedExecutionException e) {
            connection.close();
        }
    }

    /** Returns the connection to a shard; null if the last known topology has none. */
    public @Nullable ShardConnection find(long shardId) {
        for (ShardConnection connection : connections) {
            if (connection.shard().id() == shardId) {
                return connection;
            }
        }
        return null;
    }

    /** Refreshes all known shards, and those that the home shard names next, without waiting. */
    void refreshAll() {
        for (ShardConnection connection : connections) {
            var _ = connection.refresh();
        }
    }

    /** As {@link #refreshAll}, unless another call has just done so. */
    void refreshAllThrottled() {
        long due = nextRefreshNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextRefreshNanos.compareAndSet(due, now + MIN_REFRESH_INTERVAL_NANOS)) {
            refreshAll();
        }
    }

    /**
     * Reads the home shard's state, and follows its topology. Blocks.
     *
     * @throws StoreException if the home shard does not respond
     */
    public ShardState refreshHome() {
        ShardState state = await(
                home.refresh(),
                System.nanoTime() + 2 * home.store().operationTimeout().toNanos());
        if (state == null) {
            StoreException failure = home.failure();
            throw failure != null
                    ? Answers.rethrown(failure)
                    : new StoreUnavailableException("not read: the home shard does not respond");
        }
        return state;
    }

    /**
     * Returns the current states of the home shard, and of the others that respond within the timeout, by shard id. Blocks.
     *
     * @throws StoreException if the home shard does not respond
     */
    public Map<Long, ShardState> readAll(Duration timeout) {
        ShardState ofHome = refreshHome();
        long deadline = System.nanoTime() + timeout.toNanos();
        Map<Long, CompletableFuture<@Nullable ShardState>> pending = new TreeMap<>();
        connections.stream()
                .skip(1)
                .filter(each -> ofHome.identity().topology().shard(each.shard().id()) != null)
                .forEach(each -> pending.put(each.shard().id(), each.refresh()));
        Map<Long, ShardState> states = new TreeMap<>(Map.of(Topology.HOME, ofHome));
        pending.forEach((id, future) -> {
            ShardState state = await(future, deadline);
            if (state != null) {
                states.put(id, state);
            }
        });
        return states;
    }

    /** Returns null after a timeout or an interrupt, whose flag stays set. */
    public static @Nullable ShardState await(CompletableFuture<@Nullable ShardState> state, long deadlineNanos) {
        try {
            return state.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException | TimeoutException e) {
            return null;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return null;
        }
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        executor.shutdownNow();
        connections.stream().skip(1).forEach(ShardConnection::close);
    }
}
