package io.concordcache.raft.store;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Performs repeated reads of one cache of a {@link CacheStore}. Thread-safe. */
public interface EntryReader extends AutoCloseable {

    /** Like {@link CacheStore#get}. */
    @Nullable
    Entry get(Bytes key, ReadLevel level);

    /** Like {@link CacheStore#getAll}, through the near cache. Returns null if none serves this call; the caller then asks the store. */
    default @Nullable List<@Nullable Entry> getAll(List<Bytes> keys, ReadLevel level) {
        return null;
    }

    /**
     * Makes one attempt at {@link #getAll} without blocking; the future may complete on a store thread. If it fails, or null is returned,
     * the caller uses a blocking read.
     */
    default @Nullable CompletableFuture<List<@Nullable Entry>> getAllAsync(List<Bytes> keys, ReadLevel level) {
        return null;
    }

    /** Returns whether this JVM has the result of a linearizable read of the key, which may be a miss. Does not block. */
    default boolean isLocal(Bytes key) {
        return true;
    }

    /** Returns the entry if this JVM has it, without a request. It may be stale, and is only a hint. */
    default @Nullable Entry peek(Bytes key) {
        return get(key, ReadLevel.EVENTUAL);
    }

    /**
     * Makes one attempt to read keys into the near cache, without blocking. The future may complete on a store thread; most keys are
     * then {@linkplain #isLocal local}. Returns null if no near cache can take them.
     */
    default @Nullable CompletableFuture<List<@Nullable Entry>> prefetch(List<Bytes> keys) {
        return null;
    }

    /** Returned by {@link #revision} if no revision is available. */
    long NO_REVISION = -1;

    /** Returns the key's revision for {@link #isAt}, or {@link #NO_REVISION}. Call it before reading the entry. */
    default long revision(Bytes key) {
        return NO_REVISION;
    }

    /**
     * Returns whether {@link #get} at this level would return the same entry as it did after {@code revision} was
     * taken; false if that cannot be determined without blocking. If true, records an access for eviction.
     *
     * @param expiresAtMillis the expiry time of that entry
     */
    default boolean isAt(Bytes key, long revision, long expiresAtMillis, ReadLevel level) {
        return false;
    }

    /**
     * Returns the near-cache entry that {@link #get} would serve, and counts the read; null if there is none to serve.
     */
    default @Nullable Entry copy(Bytes key, ReadLevel level) {
        return null;
    }

    /**
     * Starts watching a key that has no entry. May block for a read.
     *
     * @return tells without blocking that nobody has written, removed or locked the key since; false if that is unknown
     */
    default BooleanSupplier watchAbsence(Bytes key) {
        long revision = revision(key);
        return () -> revision != NO_REVISION && isAt(key, revision, Expiry.NEVER, ReadLevel.LINEARIZABLE);
    }

    /**
     * Returns a count that grows when this JVM learns that all keys with the prefix were removed; 0 if it cannot tell. Sends no request.
     * Only a hint for statistics: it may miss a clear, count a smaller removal, or start again.
     */
    default long clears(Bytes prefix) {
        return 0;
    }

    /**
     * Returns {@code EVICTED} or {@code EXPIRED} if that is probably why a Hibernate region lacks the key, and otherwise null. Does not block.
     * Only a hint for statistics: a client asks about a sample of the keys in the background, and returns the last answer.
     *
     * @param prefix that of the keys for which the same answer is likely; there must be few prefixes
     */
    default Change.@Nullable Kind absenceCause(Bytes prefix, Bytes key) {
        return null;
    }

    /** Returns the number of reads served from the near cache; 0 if there is no near cache. */
    default long copyHits() {
        return 0;
    }

    /** Changes the entry bound of a client's near cache for one shard, and keeps the entries that fit. Other readers ignore it. */
    default void resize(long maxEntries) {}

    /** Releases the near cache. Later reads go to the store. */
    @Override
    default void close() {}
}
