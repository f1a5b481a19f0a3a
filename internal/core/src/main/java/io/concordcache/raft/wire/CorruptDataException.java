package io.concordcache.raft.wire;

/** Thrown when encoded data is corrupt, truncated or from a newer version. The message says which, and where. */
public final class CorruptDataException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public CorruptDataException(String message) {
        super(message);
    }

    public CorruptDataException(String message, Throwable cause) {
        super(message, cause);
    }
}
