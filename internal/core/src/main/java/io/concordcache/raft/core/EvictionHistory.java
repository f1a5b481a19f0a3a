package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Mutation;
import org.jspecify.annotations.Nullable;

/**
 * The keys that a Hibernate region lacks only because of its bounds or its TTL, to explain misses. Not part of the replicated state.
 * Single writer; {@link #causeOf} may run concurrently with it.
 */
final class EvictionHistory {
    private static final int CAPACITY = 1 << 16;
    private static final int EVICTED = 1;
    private static final int EXPIRED = 2;

    private final boolean isEnabled;

    /** Null until the first eviction or expiry. */
    private volatile @Nullable KeyMarks keys;

    EvictionHistory(CacheDefinition cache) {
        isEnabled = CacheDefinition.isRegion(cache.name());
    }

    /** The eviction policy names the version of its victim. Hibernate does so only for the few entries of lost commits. */
    void onEviction(Command.Write write) {
        if (write.then() instanceof Mutation.Evict && write.when() instanceof Condition.VersionIs) {
            record(write.key(), EVICTED);
        }
    }

    void onExpiry(Bytes key) {
        record(key, EXPIRED);
    }

    private void record(Bytes key, int mark) {
        if (isEnabled) {
            KeyMarks known = keys;
            if (known == null) {
                known = new KeyMarks(CAPACITY);
                keys = known;
            }
            known.put(key, mark);
        }
    }

    /** Follows a put, or an invalidation that would have removed the entry anyway. */
    void onWrite(Bytes key) {
        KeyMarks known = keys;
        if (known != null) {
            var _ = known.remove(key);
        }
    }

    /** Follows the clear of a role. Hashes do not tell the roles apart, so all keys are forgotten. */
    void onClear() {
        keys = null;
    }

    /** Returns {@code EVICTED}, {@code EXPIRED} or null. */
    Change.@Nullable Kind causeOf(Bytes key) {
        KeyMarks known = keys;
        return switch (known == null ? KeyMarks.NONE : known.get(key)) {
            case EVICTED -> Change.Kind.EVICTED;
            case EXPIRED -> Change.Kind.EXPIRED;
            default -> null;
        };
    }
}
