package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Stamp;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads one cache of a {@link CacheState} without looking it up each time. Stays valid when the cache is cleared, and
 * returns no entries once it is destroyed. Thread-safe.
 */
public final class CacheReader {
    private static final int MAX_PREFIXES = 1024;

    private final CacheState state;
    private final Revisions revisions;
    private volatile boolean bounded;
    private volatile @Nullable CacheData data;

    /** By the hash of the prefix, which is empty for the whole cache. Not part of the replicated state. */
    private final Map<Integer, Long> clears = new ConcurrentHashMap<>();

    CacheReader(CacheState state, CacheData data, Revisions revisions) {
        this.state = state;
        this.data = data;
        this.revisions = revisions;
        this.bounded = data.info().definition().isBounded();
    }

    /** Returns whether the cache is bounded, so that reads must be reported to the eviction policy. */
    public boolean isBounded() {
        return bounded;
    }

    void bounded(boolean now) {
        bounded = now;
    }

    /**
     * Returns the entry of a key unless it has expired by the replicated clock; null if there is none, or the cache was
     * destroyed.
     */
    public @Nullable Entry get(Bytes key) {
        CacheData cache = data;
        if (cache == null) {
            return null;
        }
        Entry entry = cache.get(key);
        // Read the clock after the entry, so that once one reader sees it as expired, all later readers do.
        while (entry != null && entry.isExpiredAt(Stamp.millis(state.lastStamp()))) {
            Entry again = cache.get(key);
            if (entry.equals(again)) {
                return null;
            }
            // It was touched or replaced before it expired, between our reads of the entry and the clock.
            entry = again;
        }
        return entry;
    }

    /** Returns the key's revision for {@link #isAt}. Call it before reading the entry. */
    public long revision(Bytes key) {
        return revisions.of(key);
    }

    /**
     * Returns whether {@link #get} would return the same entry as it did after {@code revision} was taken; false if
     * unknown.
     *
     * @param expiresAtMillis the expiry time of that entry
     */
    public boolean isAt(Bytes key, long revision, long expiresAtMillis) {
        // The clock is read last, as in get. An odd revision means that the entry was read during a change.
        return (revision & 1) == 0
                && revisions.of(key) == revision
                && (expiresAtMillis == Expiry.NEVER || expiresAtMillis > Stamp.millis(state.lastStamp()));
    }

    /** Returns about how often this replica has removed all keys with the prefix. */
    public long clears(Bytes prefix) {
        return clears.getOrDefault(Bytes.EMPTY.hashCode(), 0L)
                + (prefix.length() == 0 ? 0 : clears.getOrDefault(prefix.hashCode(), 0L));
    }

    /** Returns {@code EVICTED} or {@code EXPIRED} if that is known to be why a Hibernate region lacks the key, and otherwise null. */
    public Change.@Nullable Kind absenceCause(Bytes key) {
        CacheData cache = data;
        if (cache == null) {
            return null;
        }
        Entry entry = cache.get(key);
        return entry != null && entry.isExpiredAt(Stamp.millis(state.lastStamp()))
                ? Change.Kind.EXPIRED
                : cache.evictions().causeOf(key);
    }

    void countClear(Bytes prefix) {
        if (clears.size() > MAX_PREFIXES) {
            clears.clear();
        }
        clears.merge(prefix.hashCode(), 1L, Long::sum);
    }

    Revisions revisions() {
        return revisions;
    }

    @Nullable
    CacheData data() {
        return data;
    }

    /** Replaces the data after a clear, or with null after a destroy. Writer thread only. */
    void replace(@Nullable CacheData now) {
        CacheData before = data;
        if (before != null) {
            before.detached();
        }
        revisions.changeAll();
        data = now;
        revisions.changeAll();
    }
}
