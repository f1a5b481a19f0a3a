package io.concordcache.raft.ratis.storage;

import org.jspecify.annotations.Nullable;

/** The heap cannot hold a snapshot. */
public final class SnapshotTooLargeException extends RuntimeException {
    private static final long serialVersionUID = 1;

    /** The cause is null if the snapshot was refused by its size, without an attempt. */
    SnapshotTooLargeException(String message, @Nullable OutOfMemoryError cause) {
        super(message, cause);
    }

    /** Whether it is larger than the whole heap. If not, it may fit when the application has freed some memory. */
    public boolean isPermanent() {
        return getCause() == null;
    }
}
