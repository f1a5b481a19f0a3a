package io.concordcache.raft.link;

/** The request certainly did not reach the member. */
public final class NotSentException extends RuntimeException {
    private static final long serialVersionUID = 1;

    NotSentException(String message, Throwable cause) {
        super(message, cause);
    }
}
