package io.concordcache.jcache;

import io.concordcache.raft.node.NodeRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** A manager's store, which may still be opening on a background thread. Thread-safe. */
final class PendingStore {
    private final CompletableFuture<NodeRegistry.Node> node = new CompletableFuture<>();
    private final @Nullable Thread thread;

    /** Wraps a store that is already open. */
    PendingStore(NodeRegistry.Node open) {
        node.complete(open);
        thread = null;
    }

    /** Starts opening the store. */
    PendingStore(Supplier<NodeRegistry.Node> opener) {
        thread = new Thread(() -> open(opener), "concord-start");
        thread.setDaemon(true);
        thread.start();
    }

    private void open(Supplier<NodeRegistry.Node> opener) {
        try {
            node.complete(opener.get());
        } catch (RuntimeException | Error e) {
            node.completeExceptionally(e);
        }
    }

    /**
     * Blocks until the store is ready.
     *
     * @throws CacheException if it failed to open
     */
    NodeRegistry.Node node() {
        try {
            return node.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CacheException(cause.getMessage(), cause);
        }
    }

    /** Returns null while the store is opening, or if it failed to open. */
    NodeRegistry.@Nullable Node nodeIfOpen() {
        return node.isCompletedExceptionally() ? null : node.getNow(null);
    }

    /** Releases the store. One that is still opening stops waiting for other members. */
    void close() {
        if (thread != null && !node.isDone()) {
            thread.interrupt();
        }
        var _ = node.thenAccept(NodeRegistry.Node::close)
                .exceptionally(failure -> null) // already reported to the callers that needed the store
                .join();
    }
}
