package io.concordcache.raft.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a request may or may not have been applied. Retry it only if it is idempotent or conditional on a
 * version.
 */
public final class OutcomeUnknownException extends StoreException {
    private static final long serialVersionUID = 1;

    public OutcomeUnknownException(String message) {
        super(message);
    }

    public OutcomeUnknownException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
