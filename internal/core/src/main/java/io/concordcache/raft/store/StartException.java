package io.concordcache.raft.store;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when a store cannot start, for example because its directory is in use, unreadable or full, its address is in
 * use, its log or snapshot is corrupt, or it is already open with different settings. The message gives the cause and
 * the remedy. The JVM keeps running, and nothing on disk was changed.
 */
public final class StartException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final boolean isNoServer;

    public StartException(String message) {
        super(message);
        isNoServer = false;
    }

    public StartException(String message, Throwable cause) {
        this(message, cause, false);
    }

    private StartException(String message, @Nullable Throwable cause, boolean isNoServer) {
        super(message, cause);
        this.isNoServer = isNoServer;
    }

    /** Returns the exception for a client that found no available server in time. The cause may be null. */
    public static StartException noServer(String message, @Nullable Throwable cause) {
        return new StartException(message, cause, true);
    }

    /** Returns whether this exception was created by {@link #noServer}. */
    public boolean isNoServer() {
        return isNoServer;
    }
}
