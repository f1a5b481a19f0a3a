package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.FeatureLevel;
import java.util.concurrent.TimeUnit;

/** Begins the {@link CacheUpdate}s of one cache, and tracks whether its store has soft locks for them. Thread-safe. */
public final class UpdatePath {
    private static final long RECHECK_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final CacheClient client;
    private final ExpiryEvaluator expiry;
    private volatile boolean hasSoftLocks;
    private volatile long checkedNanos = System.nanoTime() - RECHECK_NANOS;

    public UpdatePath(CacheClient client, ExpiryEvaluator expiry) {
        this.client = client;
        this.expiry = expiry;
    }

    /** Begins the update of a transaction that began at this load timestamp. May block for a read of the feature level. */
    public CacheUpdate begin(long began) {
        if (!hasSoftLocks && System.nanoTime() - checkedNanos >= RECHECK_NANOS) {
            hasSoftLocks =
                    client.call(() -> client.store().featureLevel(client.cacheId())) >= FeatureLevel.ANNOTATION_LOCKS;
            checkedNanos = System.nanoTime();
        }
        return hasSoftLocks
                ? new SoftLockedUpdate(client, expiry, System::nanoTime, this::forgetLevel)
                : new UnlockedUpdate(client, expiry, began);
    }

    /** Returns the TTL of a new entry; {@link Expiry#NEVER} for none. */
    public long ttlMillis() {
        long millis = expiry.forRefresh().millis();
        return millis < 0 ? Expiry.NEVER : millis;
    }

    /** After a failure, the store may be another one, at a lower level. */
    private void forgetLevel() {
        checkedNanos = System.nanoTime() - RECHECK_NANOS;
        hasSoftLocks = false;
    }
}
