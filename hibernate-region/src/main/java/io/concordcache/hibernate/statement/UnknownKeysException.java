package io.concordcache.hibernate.statement;

import io.concordcache.hibernate.store.ClearCause;

/** The entries that a write changes cannot be named, so that their role must be cleared. */
final class UnknownKeysException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final ClearCause reason;

    UnknownKeysException(ClearCause reason) {
        super(null, null, false, false);
        this.reason = reason;
    }

    ClearCause reason() {
        return reason;
    }
}
