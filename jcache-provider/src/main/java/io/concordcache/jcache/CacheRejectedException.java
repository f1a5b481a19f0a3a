package io.concordcache.jcache;

import io.concordcache.raft.store.RequestRejectedException;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/** Refused, and an immediate retry would be too: too large, not serializable, not allowed, or the store is full. Nothing was applied. */
public final class CacheRejectedException extends CacheException {
    private static final long serialVersionUID = 1;

    public CacheRejectedException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether a cache call failed because the store has reached {@code memory.max}; false for null. It succeeds once there is room. */
    public static boolean isStoreFull(@Nullable Throwable failure) {
        return failure instanceof CacheRejectedException
                && failure.getCause() instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.STORE_FULL;
    }
}
