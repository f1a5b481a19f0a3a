package io.concordcache.admin.write;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.WriterAttribute;
import java.util.List;

/**
 * Writes to one cache for the command line and the HTTP API, and turns every refusal into an exception.
 *
 * <p>A returned outcome is either held, or failed because the write's own condition did not hold. A locked key throws {@link
 * KeyLockedException}, a destroyed cache {@link RequestRejectedException}, and the store's exceptions pass through. A put without
 * an expiry of its own follows the cache's current definition. A write-through cache refuses puts, which would miss its writer; a
 * removal only drops the cached copy. Thread-safe; every method blocks.
 */
public final class CacheUpdater {
    private final CacheStore store;
    private final CacheInfo cache;

    public CacheUpdater(CacheStore store, CacheInfo cache) {
        this.store = store;
        this.cache = cache;
    }

    /** Writes one key. */
    public Outcome write(Bytes key, Condition when, Mutation then) {
        return checked(store.execute(prepared(new Command.Write(cache.id(), key, when, then))));
    }

    /**
     * Writes a batch of this cache atomically: one locked key refuses all of it, or in a partitioned cache all of that shard's part.
     * Returns an outcome for each write.
     */
    public List<Outcome> writeAll(Command.Batch batch) {
        if (batch.writes().isEmpty()) {
            return List.of();
        }
        List<Command.Write> writes = batch.writes().stream().map(this::prepared).toList();
        return store.executeAll(new Command.Batch(cache.id(), writes)).stream()
                .map(this::checked)
                .toList();
    }

    /** Removes all entries. */
    public void clear() {
        checked(store.execute(new Command.Clear(cache.id())));
    }

    /** Destroys the cache. */
    public void destroy() {
        checked(Definitions.destroy(store, cache));
    }

    private Command.Write prepared(Command.Write write) {
        if (write.then() instanceof Mutation.Put && WriterAttribute.needsWriter(cache.definition())) {
            throw new RequestRejectedException(
                    RequestRejectedException.Reason.FORBIDDEN,
                    "the cache '" + cache.definition().name() + "' is write-through, and only the application has its"
                            + " writer; put the value through the application, or change the database and remove the entry");
        }
        return Definitions.resolveExpiry(cache, write);
    }

    private Outcome checked(Outcome outcome) {
        return switch (outcome.status()) {
            case HELD, FAILED -> outcome;
            case LOCKED -> throw new KeyLockedException();
            case MOVED -> throw new StoreUnavailableException("not applied: the key is moving to another shard; retry");
            case NO_CACHE ->
                throw new RequestRejectedException(
                        RequestRejectedException.Reason.NO_SUCH_CACHE,
                        "there is no cache '" + cache.definition().name() + "' any more; it was destroyed");
        };
    }
}
