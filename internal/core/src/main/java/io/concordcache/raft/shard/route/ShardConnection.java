package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.shard.ShardIdentity;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RemoteGroup;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * The store of one shard, and the last state that it reported. Connects lazily, and to one Raft group only: the directory replaces a
 * connection that {@link #isOutdated}. Thread-safe.
 */
public final class ShardConnection implements AutoCloseable {
    private final ShardConnector connector;
    private final Executor executor;
    private final Runnable onState;
    private final Set<String> firstServers;
    private volatile Topology.Shard shard;
    private volatile ShardIdentity home;

    /** The client; it becomes the {@link #store} once its group has been identified. */
    private volatile @Nullable CacheStore client;

    private volatile boolean groupChanged;
    private volatile @Nullable CacheStore store;
    private volatile @Nullable ShardState state;
    private volatile @Nullable StoreException failure;

    // Guarded by this.
    private @Nullable CompletableFuture<@Nullable ShardState> running;
    private @Nullable CompletableFuture<@Nullable ShardState> queued;
    private boolean closed;

    /** @param onState runs after each refresh, before its future completes */
    ShardConnection(
            Topology.Shard shard, ShardIdentity home, ShardConnector connector, Executor executor, Runnable onState) {
        this.shard = shard;
        this.home = home;
        this.firstServers = Set.copyOf(shard.servers());
        this.connector = connector;
        this.executor = executor;
        this.onState = onState;
    }

    public Topology.Shard shard() {
        return shard;
    }

    void update(Topology.Shard now, ShardIdentity ofHome) {
        shard = now;
        home = ofHome;
    }

    /** Returns whether only a new connection can reach the shard. One that works follows a change of members by itself. */
    boolean isOutdated(Topology.Shard now) {
        return groupChanged || ((store == null || failure != null) && !firstServers.equals(Set.copyOf(now.servers())));
    }

    /** Returns the last state, if the group was this shard then. Until it is fenced, it may hold the slots of an earlier id. */
    @Nullable
    ShardState claimedState() {
        ShardState last = state;
        return last != null && (shard.id() == Topology.HOME || last.identity().shardId() == shard.id()) ? last : null;
    }

    /** Returns whether the shard's last response said that it is suspended. */
    boolean isSuspended() {
        ShardState last = claimedState();
        return failure == null && last != null && last.isSuspended();
    }

    boolean isRelayed() {
        return store instanceof RemoteGroup group && group.isRelayed();
    }

    boolean hasEnded(CacheStore.Subscription subscription) {
        return store instanceof RemoteGroup group && group.hasEnded(subscription);
    }

    /** Returns the store; null until the first connection has succeeded. */
    public @Nullable CacheStore storeOrNull() {
        return store;
    }

    /**
     * Returns the store.
     *
     * @throws StoreException if it has never been connected
     */
    public CacheStore store() {
        CacheStore connected = store;
        if (connected == null) {
            StoreException known = failure;
            throw known != null ? known : new StoreUnavailableException("it is not connected yet");
        }
        return connected;
    }

    /** Returns the last state that the shard reported; null before the first. */
    public @Nullable ShardState state() {
        return state;
    }

    /** Returns why the last refresh failed; null if it did not. */
    public @Nullable StoreException failure() {
        return failure;
    }

    /** Reads a state that is newer than this call. Does not block; the future yields null if the read fails. */
    public synchronized CompletableFuture<@Nullable ShardState> refresh() {
        if (running == null) {
            return start(new CompletableFuture<>());
        }
        if (queued == null) {
            queued = new CompletableFuture<>();
        }
        return queued;
    }

    private CompletableFuture<@Nullable ShardState> start(CompletableFuture<@Nullable ShardState> result) {
        running = result;
        try {
            executor.execute(() -> read(result));
        } catch (RejectedExecutionException e) {
            running = null;
            failure = new RequestRejectedException(RequestRejectedException.Reason.STORE_CLOSED, "the store is closed");
            result.complete(null);
        }
        return result;
    }

    private void read(CompletableFuture<@Nullable ShardState> result) {
        ShardState read = null;
        try {
            CacheStore group = connected();
            read = identified(group.shardState());
            store = group;
            state = read;
            failure = null;
        } catch (StoreException e) {
            failure = e;
        } catch (StartException | IllegalArgumentException e) {
            failure = new StoreUnavailableException(String.valueOf(e.getMessage()), e);
        } finally {
            try {
                onState.run();
            } finally {
                startQueued();
                result.complete(read);
            }
        }
    }

    /** Rejects the state of a group that neither is this shard nor can be fenced as it. */
    private ShardState identified(ShardState read) {
        ShardIdentity found = read.identity();
        if (shard.id() == Topology.HOME || found.shardId() == ShardIdentity.UNCLAIMED) {
            return read;
        }
        ShardIdentity cluster = home;
        Topology.Shard other = cluster.topology().shard(found.shardId());
        String owner;
        if (found.homeId() != cluster.homeId()) {
            owner = "another cluster";
        } else if (found.shardId() == shard.id() || (other == null && found.shardId() < shard.id())) {
            return read;
        } else {
            owner = other == null ? "another shard" : "the shard '" + other.name() + "'";
        }
        state = null;
        if (store != null) {
            groupChanged = true;
        }
        throw new StoreUnavailableException("the servers at its addresses " + shard.servers() + " belong to " + owner);
    }

    private void onGroupReplaced() {
        groupChanged = true;
        try {
            executor.execute(onState);
        } catch (RejectedExecutionException e) {
            // the store is closing
        }
    }

    private synchronized void startQueued() {
        CompletableFuture<@Nullable ShardState> next = queued;
        running = null;
        queued = null;
        if (next != null) {
            var _ = start(next);
        }
    }

    /** Only one refresh runs at a time. */
    private CacheStore connected() {
        CacheStore known = client;
        if (known != null) {
            return known;
        }
        CacheStore opened = connector.connect(shard);
        if (opened instanceof RemoteGroup group) {
            group.pin(this::onGroupReplaced);
        }
        synchronized (this) {
            if (!closed) {
                client = opened;
                return opened;
            }
        }
        opened.close();
        throw new StoreUnavailableException("the connection is closed");
    }

    /** Sets the home shard's store, which {@link #close} is never called for. */
    void adopt(CacheStore ofHome) {
        client = ofHome;
        store = ofHome;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        CacheStore open = client;
        if (open != null) {
            open.close();
        }
    }
}
