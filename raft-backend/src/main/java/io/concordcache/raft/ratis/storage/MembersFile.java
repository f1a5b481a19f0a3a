package io.concordcache.raft.ratis.storage;

import io.concordcache.raft.access.RateLimitedLogger;
import io.concordcache.raft.log.Log;
import io.concordcache.raft.ratis.log.DurableFiles;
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

/**
 * The file in which Ratis keeps who the members are, and a copy. When the next list cannot be written Ratis 3.3.0 moves what
 * it could write over the file, be it nothing ({@code AtomicFileOutputStream.close} after a write that failed), and goes on;
 * the member would be refused at its next start. Then the copy takes its place: it tells up to where in the log no newer
 * list was committed, and is renewed before the log may forget what comes after, so the log has each newer one. Thread-safe.
 */
public final class MembersFile {
    private static final Logger LOG = Log.of(MembersFile.class);
    private static final RateLimitedLogger FAILED = new RateLimitedLogger(LOG);
    /** As Ratis names it ({@code RaftStorageDirectoryImpl}). */
    public static final String NAME = "raft-meta.conf";

    private static final int HEAD_BYTES = Long.BYTES + Integer.BYTES;

    private final Path file;
    private final Path copy;
    private final RetainedFiles retained;
    /** Committed since the start; null for none. */
    private @Nullable LogEntryProto newest;

    private boolean isKnown = true;
    private long forgettable = RaftLog.INVALID_LOG_INDEX;

    private long replacedUpTo = RaftLog.INVALID_LOG_INDEX;

    /** @param current the directory of the log */
    MembersFile(Path current) {
        this(current, RetainedFiles.none());
    }

    public MembersFile(Path current, RetainedFiles retained) {
        this.retained = retained;
        file = current.resolve(NAME);
        copy = current.resolve(NAME + ".kept");
    }

    private record Copy(long upTo, LogEntryProto members) {}

    /** Null if it is missing or damaged. */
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
     * Puts the copy in place of a file that is missing or damaged, if the log goes on where the copy ends.
     *
     * @param from the first entry that the log has, or would have
     */
    void restore(long from) throws IOException {
        if (read(file) != null) {
            return;
        }
        Copy kept = readCopy();
        if (kept != null && from <= kept.upTo + 1) {
            write(file, kept.members.toByteArray());
            LOG.warn("the file {}, which names the members, was damaged; its copy took its place", file);
        }
    }

    /**
     * Withdraws the index of a list that lies beyond the log. With durability {@code disk} the file is fsynced before its entry, so
     * a power loss can leave that. As a leader this member would rank the list above all that it appends, and the reads of its
     * followers would wait for it for ever.
     *
     * @param snapshotIndex -1 for none
     */
    void rewind(long lastIndex, long snapshotIndex) throws IOException {
        LogEntryProto there = read(file);
        if (there == null || there.getIndex() <= Math.max(lastIndex, snapshotIndex)) {
            return;
        }
        LOG.warn("{} is of entry {}, but the log ends at {}: it is rewound", file, there.getIndex(), lastIndex);
        Files.deleteIfExists(copy);
        if (snapshotIndex < 0) {
            Files.delete(file); // the log has every list
        } else {
            write(file, there.toBuilder().setIndex(snapshotIndex).build().toByteArray());
        }
    }

    // While the member runs

    /** Renews the copy at the start of a member, which has checked the file. */
    public synchronized void started(long snapshotIndex) {
        forgettable = snapshotIndex;
        keep(RaftLog.INVALID_LOG_INDEX);
    }

    /** A newer list was committed, and Ratis has written it to the file, or has not. */
    public synchronized void changed(LogEntryProto members) {
        newest = members;
        isKnown = true;
        keep(Math.max(members.getIndex(), replacedUpTo));
    }

    /** A snapshot of the leader takes the place of the log; perhaps it has a newer list, of which {@link #changed} tells. */
    public synchronized void replacing() {
        isKnown = false;
    }

    /**
     * The snapshot was loaded, which goes up to there. Ratis loads it on another thread than it tells the list ({@code
     * SnapshotInstallationHandler.installSnapshotImpl}), so that may be known by now, or not yet.
     */
    public synchronized void replaced(long snapshotIndex) {
        replacedUpTo = snapshotIndex;
        if (isKnown) {
            keep(snapshotIndex);
        }
    }

    /** Up to where the log may be dropped, of which a snapshot has all up to an index. */
    public synchronized long forgettable(long snapshotIndex) {
        if (snapshotIndex > forgettable && (!isKnown || keep(snapshotIndex))) {
            forgettable = snapshotIndex;
        }
        // What a snapshot replaced is gone, whether the copy covers it or not.
        return Math.max(forgettable, replacedUpTo);
    }

    /** Writes the file anew if it is not what it should be, and renews the copy, up to an entry; false if it cannot. */
    private boolean keep(long upTo) {
        try {
            LogEntryProto there = read(file);
            if (newest != null && (there == null || there.getIndex() < newest.getIndex())) {
                write(file, newest.toByteArray());
                there = newest;
            }
            if (there == null) {
                return false; // there is none yet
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
                    "who the members are cannot be written to {} ({}); the log grows until it can", copy, e.toString());
            return false;
        }
    }

    private static void write(Path target, byte[] content) throws IOException {
        DurableFiles.replace(target, content, target.resolveSibling(target.getFileName() + ".next"));
    }
}
