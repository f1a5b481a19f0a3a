package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Footprint;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.StartException;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.wire.CommandCodec;
import io.concordcache.raft.wire.CorruptDataException;
import io.concordcache.raft.wire.SnapshotCodec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Loads a snapshot in place of a state, so that the heap never has to hold both. */
public final class SnapshotLoader {
    /** An upper bound for an entry's heap size per byte in the file. */
    private static final int MAX_HEAP_PER_FILE_BYTE = 12;

    /**
     * A lower bound for the heap that a member needs besides its entries, so that any snapshot that might fit is tried.
     */
    private static final long MIN_OTHER_BYTES = 8 << 20;

    private SnapshotLoader() {}

    /**
     * Verifies the file, releases the old state, and reads the new one.
     *
     * @throws CorruptDataException if the file is corrupt
     * @throws StartException if a newer release wrote it, or with a {@link SnapshotTooLargeException} as its cause
     */
    public static CacheMachine load(Path file, String clusterName, CacheMachine old) throws IOException {
        if (SnapshotCodec.isTooNew(file)) {
            throw new StartException(
                    "the snapshot " + file + " has a feature level above " + FeatureLevel.LATEST
                            + ", the highest that this release supports; start the newer release again. Nothing was changed",
                    new CorruptDataException("a newer snapshot format"));
        }
        SnapshotCodec.Verified verified = SnapshotCodec.verify(file, clusterName);
        long needed = Files.size(file);
        try {
            if (needed > JvmHeap.maxBytes() / MAX_HEAP_PER_FILE_BYTE) {
                needed = heapBytes(verified);
                if (needed > JvmHeap.maxBytes() - MIN_OTHER_BYTES) {
                    throw tooLarge(file, needed, null);
                }
            }
            old.release();
            return verified.read();
        } catch (OutOfMemoryError e) {
            throw tooLarge(file, needed, e);
        }
    }

    private static long heapBytes(SnapshotCodec.Verified snapshot) throws IOException {
        Footprint costs = new CacheMachine(CommandCodec::decodeCommand, JvmHeap.layout())
                .state()
                .footprint();
        return snapshot.sum((key, entry) -> costs.entryBytes(key, entry, false));
    }

    private static StartException tooLarge(Path file, long needed, @Nullable OutOfMemoryError error) {
        String message = "the snapshot " + file + " needs at least " + (needed >> 20) + "MB, which the heap of "
                + (JvmHeap.maxBytes() >> 20) + "MB " + (error == null ? "cannot hold" : "does not have free")
                + "; raise -Xmx to leave " + 2 * (needed >> 20) + "MB or more for this member, and restart it";
        return new StartException(message, new SnapshotTooLargeException(message, error));
    }
}
