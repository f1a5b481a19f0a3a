package io.concordcache.raft.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request was not applied because there is no leader or no quorum, or the store is closing. It is safe to
 * retry.
 */
public final class StoreUnavailableException extends StoreException {
    private static final long serialVersionUID = 1;

    public StoreUnavailableException(String message) {
        super(message);
    }

    public StoreUnavailableException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
