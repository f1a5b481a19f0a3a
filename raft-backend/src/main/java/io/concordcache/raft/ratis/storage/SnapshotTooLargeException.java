package io.concordcache.raft.ratis.storage;

import org.jspecify.annotations.Nullable;

/** Thrown when a snapshot does not fit in the heap. */
public final class SnapshotTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause is null if the snapshot was refused by its size, without an attempt. */
    SnapshotTooLargeException(String message, @Nullable OutOfMemoryError cause) {
        super(message, cause);
    }

    /** Returns whether the snapshot exceeds the whole heap. If not, it may fit once the application frees memory. */
    public boolean isPermanent() {
        return getCause() == null;
    }
}
