package io.concordcache.raft.shard.route;

import io.concordcache.raft.core.ShardState;
import io.concordcache.raft.core.Topology;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/** The store of one shard, and the last state that it reported. Connects lazily. Thread-safe. */
public final class ShardConnection implements AutoCloseable {
    private final ShardConnector connector;
    private final Executor executor;
    private final Runnable onState;
    private volatile Topology.Shard shard;
    private volatile @Nullable CacheStore store;
    private volatile @Nullable ShardState state;
    private volatile @Nullable StoreException failure;

    // Guarded by this.
    private @Nullable CompletableFuture<@Nullable ShardState> running;
    private @Nullable CompletableFuture<@Nullable ShardState> queued;
    private boolean closed;

    /** @param onState runs after each refresh, before its future completes */
    ShardConnection(Topology.Shard shard, ShardConnector connector, Executor executor, Runnable onState) {
        this.shard = shard;
        this.connector = connector;
        this.executor = executor;
        this.onState = onState;
    }

    public Topology.Shard shard() {
        return shard;
    }

    void update(Topology.Shard now) {
        shard = now;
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
            read = connected().shardState();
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

    private synchronized void startQueued() {
        CompletableFuture<@Nullable ShardState> next = queued;
        running = null;
        queued = null;
        if (next != null) {
            var unused = start(next);
        }
    }

    /** Only one refresh runs at a time. */
    private CacheStore connected() {
        CacheStore known = store;
        if (known != null) {
            return known;
        }
        CacheStore opened = connector.connect(shard);
        synchronized (this) {
            if (!closed) {
                store = opened;
                return opened;
            }
        }
        opened.close();
        throw new StoreUnavailableException("the connection is closed");
    }

    /** Sets the home shard's store, which {@link #close} is never called for. */
    void adopt(CacheStore home) {
        store = home;
    }

    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        CacheStore open = store;
        if (open != null) {
            open.close();
        }
    }
}
