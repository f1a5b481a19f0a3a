package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.function.LongSupplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Records up to which index an open log is fsynced, so that the next start can distinguish a torn write from
 * corruption. The file is overwritten after each fsync of the log but not fsynced itself, which would double the cost
 * of a write; after a power loss it is a lower bound. It is deleted when the log is closed cleanly. Thread-safe.
 */
final class SyncedIndexFile {
    static final String NAME = "raft-synced";
    /** Without the file, no entry is known to be unsynced. */
    static final long ALL = Long.MAX_VALUE;

    private static final int BYTES = Long.BYTES + Integer.BYTES;

    private final Path path;
    private @Nullable RandomAccessFile file;
    private long recorded;

    SyncedIndexFile(Path directory) {
        this.path = directory.resolve(NAME);
    }

    /** Returns the index recorded in this log directory, or {@link #ALL} if the file is missing or corrupt. */
    static long read(Path directory) throws IOException {
        try {
            byte[] content = Files.readAllBytes(directory.resolve(NAME));
            if (content.length != BYTES) {
                return ALL;
            }
            long index = ByteBuffer.wrap(content).getLong();
            return ByteBuffer.wrap(content).getInt(Long.BYTES) == checksum(content) ? index : ALL;
        } catch (NoSuchFileException e) {
            return ALL;
        }
    }

    static byte[] encode(long index) {
        ByteBuffer content = ByteBuffer.allocate(BYTES).putLong(index);
        return content.putInt(checksum(content.array())).array();
    }

    private static int checksum(byte[] content) {
        CRC32C crc = new CRC32C();
        crc.update(content, 0, Long.BYTES);
        return (int) crc.getValue();
    }

    /** Creates the file, and fsyncs it and the directory. */
    synchronized void open(long index) throws IOException {
        DurableFiles.replace(path, encode(index));
        file = new RandomAccessFile(path.toFile(), "rw");
        recorded = index;
    }

    /** Records the index after an fsync. It is read under the lock, so a concurrent {@link #lowerTo} is not undone. */
    synchronized void record(LongSupplier index) throws IOException {
        write(index.getAsLong());
    }

    /** Durably lowers the index before the entries after it are replaced. */
    synchronized void lowerTo(long index) throws IOException {
        write(Math.min(recorded, index));
        DurableFiles.syncFile(path);
    }

    private void write(long index) throws IOException {
        if (file != null && index != recorded) {
            file.seek(0);
            file.write(encode(index));
            recorded = index;
        }
    }

    /** Closes the file, and deletes it if the log, which ends at this index, is fsynced completely. */
    synchronized void close(long lastIndex) throws IOException {
        if (file != null) {
            file.close();
            file = null;
            if (recorded >= lastIndex) {
                Files.deleteIfExists(path);
            }
        }
    }
}
