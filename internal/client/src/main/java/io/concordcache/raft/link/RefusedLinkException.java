package io.concordcache.raft.link;

import java.io.IOException;

/** The two sides of a connection disagree on TLS, or do not trust each other: a retry would fail in the same way. */
public final class RefusedLinkException extends IOException {
    private static final long serialVersionUID = 1;

    RefusedLinkException(String message) {
        super(message);
    }

    RefusedLinkException(String message, Throwable cause) {
        super(message, cause);
    }

    /** Whether this exception is in the failure's cause chain. */
    public static boolean isCauseOf(Throwable failure) {
        for (Throwable each = failure; each != null; each = each.getCause()) {
            if (each instanceof RefusedLinkException) {
                return true;
            }
        }
        return false;
    }
}
