package io.concordcache.raft.backup;

import org.jspecify.annotations.Nullable;

/** Thrown when a backup cannot be written, read or restored. The message names the file and the cause. */
public final class BackupException extends RuntimeException {
    private static final long serialVersionUID = 1;

    BackupException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
