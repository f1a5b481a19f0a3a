package io.concordcache.jcache;

import io.concordcache.raft.store.RequestRejectedException;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when an operation is rejected and an immediate retry would be too: the data is too large or not serializable,
 * the caller lacks permission, or the store is full. Nothing was applied.
 */
public final class CacheRejectedException extends CacheException {
    private static final long serialVersionUID = 1;

    public CacheRejectedException(String message, Throwable cause) {
        super(message, cause);
    }

    /**
     * Returns whether a cache call failed because the store has reached {@code memory.max}; false for null. The call
     * can succeed once memory has been freed.
     */
    public static boolean isStoreFull(@Nullable Throwable failure) {
        return failure instanceof CacheRejectedException
                && failure.getCause() instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.STORE_FULL;
    }
}
