package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.ratis.log.MemberLog;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the file of the term and the vote intact when an update fails. After a failed write, Ratis 3.3.0 still moves
 * the partial or empty output over the file ({@code AtomicFileOutputStream.close}), so the member's next start would be
 * refused. Ratis has no extension point for this, so the wrapper is installed by reflection; if that fails, the file is
 * unprotected.
 */
public final class VoteFileGuard implements RaftStorageMetadataFile {
    private static final Logger LOG = LoggerFactory.getLogger(VoteFileGuard.class);
    public static final String NAME = MemberLog.VOTE_FILE;

    private final RaftStorageMetadataFile ratis;
    private final Path file;
    private final Path kept;

    private VoteFileGuard(RaftStorageMetadataFile ratis, Path file) {
        this.ratis = ratis;
        this.file = file;
        this.kept = file.resolveSibling(file.getFileName() + ".kept");
    }

    /** Wraps the metadata file of this storage. */
    public static void guard(RaftStorage storage) {
        try {
            Field holder = storage.getClass().getDeclaredField("metaFile");
            holder.setAccessible(true);
            Object meta = holder.get(storage);
            Field reference = meta.getClass().getDeclaredField("ref");
            reference.setAccessible(true);
            @SuppressWarnings("unchecked") // its only use is as this interface
            AtomicReference<RaftStorageMetadataFile> ref =
                    (AtomicReference<RaftStorageMetadataFile>) reference.get(meta);
            Path file = storage.getStorageDir().getCurrentDir().toPath().resolve(NAME);
            ref.updateAndGet(ratis -> ratis instanceof VoteFileGuard ? ratis : new VoteFileGuard(ratis, file));
        } catch (ReflectiveOperationException | RuntimeException e) {
            LOG.warn("cannot protect the vote file in this version of Ratis; a disk failure may destroy it", e);
        }
    }

    @Override
    public RaftStorageMetadata getMetadata() throws IOException {
        return ratis.getMetadata();
    }

    @Override
    public synchronized void persist(RaftStorageMetadata next) throws IOException {
        if (next.equals(ratis.getMetadata())) {
            return;
        }
        Files.copy(file, kept, StandardCopyOption.REPLACE_EXISTING);
        try {
            ratis.persist(next);
        } catch (IOException | RuntimeException e) {
            try {
                DurableFiles.syncFile(kept);
            } catch (IOException alsoFailed) {
                e.addSuppressed(alsoFailed);
            }
            DurableFiles.move(kept, file);
            throw e;
        }
        Files.delete(kept);
    }
}
