package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.ratis.log.RetainedFiles;
import java.io.IOException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.zip.CRC32C;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.thirdparty.com.google.protobuf.InvalidProtocolBufferException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Protects Ratis' configuration file with a backup copy. After a failed write, Ratis 3.3.0 still moves the partial or
 * empty output over the file ({@code AtomicFileOutputStream.close}) and continues, so the member's next start would be
 * refused. The copy then replaces the file. It records the index up to which no newer configuration was committed, and
 * is refreshed before the log is purged beyond that index, so the log holds every newer configuration. Thread-safe.
 */
public final class RaftConfigFileGuard {
    private static final Logger LOG = LoggerFactory.getLogger(RaftConfigFileGuard.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** Ratis' name for the file ({@code RaftStorageDirectoryImpl}). */
    public static final String NAME = "raft-meta.conf";

    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

    private final Path file;
    private final Path copy;
    private final RetainedFiles retained;
    /** The newest configuration committed since the start; null for none. */
    private @Nullable LogEntryProto newest;

    private boolean isKnown = true;
    private long forgettable = RaftLog.INVALID_LOG_INDEX;

    private long replacedUpTo = RaftLog.INVALID_LOG_INDEX;

    /** @param current the directory of the log */
    RaftConfigFileGuard(Path current) {
        this(current, RetainedFiles.none());
    }

    public RaftConfigFileGuard(Path current, RetainedFiles retained) {
        this.retained = retained;
        file = current.resolve(NAME);
        copy = current.resolve(NAME + ".kept");
    }

    private record Copy(long upTo, LogEntryProto members) {}

    /** Returns null if the file is missing or corrupt. */
    private static @Nullable LogEntryProto read(Path file) throws IOException {
        try {
            LogEntryProto read = LogEntryProto.parseFrom(Files.readAllBytes(file));
            return read.hasConfigurationEntry() ? read : null;
        } catch (NoSuchFileException | InvalidProtocolBufferException e) {
            return null;
        }
    }

    private @Nullable Copy readCopy() throws IOException {
        try {
            ByteBuffer content = ByteBuffer.wrap(Files.readAllBytes(copy));
            long upTo = content.getLong();
            int sum = content.getInt();
            return sum == sum(upTo, content) ? new Copy(upTo, LogEntryProto.parseFrom(content)) : null;
        } catch (NoSuchFileException | BufferUnderflowException | InvalidProtocolBufferException e) {
            return null;
        }
    }

    private static int sum(long upTo, ByteBuffer members) {
        CRC32C sum = new CRC32C();
        sum.update(ByteBuffer.allocate(Long.BYTES).putLong(upTo).flip());
        sum.update(members.duplicate());
        return (int) sum.getValue();
    }

    /**
     * Restores a missing or corrupt file from the copy, if there is no gap between the copy's index and the log.
     *
     * @param from the log's first index, or its next index if it is empty
     */
    void restore(long from) throws IOException {
        if (read(file) != null) {
            return;
        }
        Copy kept = readCopy();
        if (kept != null && from <= kept.upTo + 1) {
            write(file, kept.members.toByteArray());
            LOG.warn("the membership file {} was missing or corrupt, and was restored from its copy", file);
        }
    }

    /**
     * Resets the index of a configuration that lies beyond the end of the log. A power loss can cause that with
     * durability {@code disk}, because the file is fsynced before its log entry. As leader, this member would rank that
     * configuration above all that it appends, and reads on its followers would wait for it forever.
     *
     * @param snapshotIndex -1 for none
     */
    void rewind(long lastIndex, long snapshotIndex) throws IOException {
        LogEntryProto there = read(file);
        if (there == null || there.getIndex() <= Math.max(lastIndex, snapshotIndex)) {
            return;
        }
        LOG.warn(
                "{} refers to entry {}, but the log ends at {}; rewinding the file", file, there.getIndex(), lastIndex);
        Files.deleteIfExists(copy);
        if (snapshotIndex < 0) {
            Files.delete(file); // the log has every configuration
        } else {
            write(file, there.toBuilder().setIndex(snapshotIndex).build().toByteArray());
        }
    }

    // While the member runs

    /** Refreshes the copy at startup, after the file was checked. */
    public synchronized void started(long snapshotIndex) {
        forgettable = snapshotIndex;
        refreshCopy(RaftLog.INVALID_LOG_INDEX);
    }

    /** Called after a configuration was committed, whether or not Ratis succeeded in writing the file. */
    public synchronized void changed(LogEntryProto members) {
        newest = members;
        isKnown = true;
        refreshCopy(Math.max(members.getIndex(), replacedUpTo));
    }

    /**
     * Called before the leader's snapshot replaces the log. It may bring a newer configuration, reported by
     * {@link #changed}.
     */
    public synchronized void replacing() {
        isKnown = false;
    }

    /**
     * Called after the leader's snapshot was loaded. Ratis reports its configuration on another thread
     * ({@code SnapshotInstallationHandler.installSnapshotImpl}), so {@link #changed} may come before or after this
     * call.
     */
    public synchronized void replaced(long snapshotIndex) {
        replacedUpTo = snapshotIndex;
        if (isKnown) {
            refreshCopy(snapshotIndex);
        }
    }

    /** Returns the index up to which the log may be purged, given a snapshot up to {@code snapshotIndex}. */
    public synchronized long purgeableIndex(long snapshotIndex) {
        if (snapshotIndex > forgettable && (!isKnown || refreshCopy(snapshotIndex))) {
            forgettable = snapshotIndex;
        }
        // Entries that a snapshot replaced are gone, whether or not the copy covers them.
        return Math.max(forgettable, replacedUpTo);
    }

    /**
     * Rewrites the file if it is corrupt or outdated, and refreshes the copy up to an index. Returns false on failure.
     */
    private boolean refreshCopy(long upTo) {
        try {
            LogEntryProto there = read(file);
            if (newest != null && (there == null || there.getIndex() < newest.getIndex())) {
                write(file, newest.toByteArray());
                there = newest;
            }
            if (there == null) {
                return false; // no configuration yet
            }
            retained.retain(file);
            byte[] members = there.toByteArray();
            long covered = Math.max(upTo, there.getIndex());
            ByteBuffer content = ByteBuffer.allocate(HEAD_BYTES + members.length)
                    .putLong(covered)
                    .putInt(sum(covered, ByteBuffer.wrap(members)))
                    .put(members)
                    .flip();
            if (!Files.exists(copy) || !Arrays.equals(Files.readAllBytes(copy), content.array())) {
                write(copy, content.array());
            }
            return true;
        } catch (IOException e) {
            FAILED.warn(
                    "cannot write the membership to {} ({}); the log is not purged until this succeeds",
                    copy,
                    e.toString());
            return false;
        }
    }

    private static void write(Path target, byte[] content) throws IOException {
        DurableFiles.replace(target, content, target.resolveSibling(target.getFileName() + ".next"));
    }
}
