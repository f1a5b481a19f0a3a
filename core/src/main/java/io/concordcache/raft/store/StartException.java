package io.concordcache.raft.store;

/**
 * Thrown when a store cannot start, for example because its directory is in use, unreadable or full, its address is in
 * use, its log or snapshot is corrupt, or it is already open with different settings. The message gives the cause and
 * the remedy. The JVM keeps running, and nothing on disk was changed.
 */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public StartException(String message) {
        super(message);
    }

    public StartException(String message, Throwable cause) {
        super(message, cause);
    }
}
