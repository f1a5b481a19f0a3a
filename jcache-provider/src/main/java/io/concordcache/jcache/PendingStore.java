package io.concordcache.jcache;

import io.concordcache.raft.node.Nodes;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** The store of a manager, which may still be opening on a thread of its own. Thread-safe. */
final class PendingStore {
    private final CompletableFuture<Nodes.Node> node = new CompletableFuture<>();
    private final @Nullable Thread thread;

    /** One that is open. */
    PendingStore(Nodes.Node open) {
        node.complete(open);
        thread = null;
    }

    /** Begins to open it. */
    PendingStore(Supplier<Nodes.Node> opener) {
        thread = new Thread(() -> open(opener), "concord-start");
        thread.setDaemon(true);
        thread.start();
    }

    private void open(Supplier<Nodes.Node> opener) {
        try {
            node.complete(opener.get());
        } catch (RuntimeException | Error e) {
            node.completeExceptionally(e);
        }
    }

    /**
     * Waits until the store serves.
     *
     * @throws CacheException if it cannot; the message says what to do
     */
    Nodes.Node node() {
        try {
            return node.join();
        } catch (CompletionException e) {
            Throwable cause = e.getCause() == null ? e : e.getCause();
            throw new CacheException(cause.getMessage(), cause);
        }
    }

    /** Null while it opens, and if it cannot. */
    Nodes.@Nullable Node nodeNow() {
        return node.isCompletedExceptionally() ? null : node.getNow(null);
    }

    /** Ends the use of the store; one that is still opening does not wait for other members any more. */
    void end() {
        if (thread != null && !node.isDone()) {
            thread.interrupt();
        }
        var unused = node.thenAccept(Nodes.Node::close)
                .exceptionally(failure -> null) // who needed the store was told
                .join();
    }
}
