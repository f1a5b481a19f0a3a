package io.concordcache.raft.store;

import org.jspecify.annotations.Nullable;

/** A failed store operation. The subclass tells whether the request was applied and whether it can be retried. */
public abstract sealed class StoreException extends RuntimeException
        permits StoreUnavailableException, OutcomeUnknownException, RequestRejectedException {
    private static final long serialVersionUID = 1;

    StoreException(String message) {
        super(message);
    }

    StoreException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
