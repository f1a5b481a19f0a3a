package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.files.PrivateFiles;
import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The segment file that is open for writing. It is not written through a channel, because application threads write to
 * it, and an interrupt would close a channel.
 */
final class LogFile implements Closeable {
    /** The JDK copies I/O data through native memory, which it reallocates for each larger chunk. */
    static final int PIECE_BYTES = 64 << 10;

    private static final byte[] ZEROS = new byte[1 << 18];

    private final Path path;
    private final RandomAccessFile file;

    private long end;
    private long allocated;
    /** Guarded by this. */
    private boolean forcedAndClosed;

    private LogFile(Path path, RandomAccessFile file, long end) {
        this.path = path;
        this.file = file;
        this.end = end;
        this.allocated = end;
    }

    /** Creates a file and writes its header. */
    static LogFile create(Path path) throws IOException {
        LogFile created = new LogFile(
                path, new RandomAccessFile(PrivateFiles.createIfMissing(path).toFile(), "rw"), 0);
        try {
            created.append(LogFormat.header(), 0, LogFormat.HEADER_BYTES);
            return created;
        } catch (IOException e) {
            created.file.close();
            throw e;
        }
    }

    /** Opens a file and truncates it at offset {@code end}. Fsyncs it, which a killed process may not have done. */
    static LogFile open(Path path, long end) throws IOException {
        if (!Files.exists(path)) {
            throw new NoSuchFileException(path.toString()); // it would be created, and filled with zeros
        }
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        try {
            file.setLength(end);
            file.seek(end);
            DurableFiles.syncFile(path);
            return new LogFile(path, file, end);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Extends the file with zeros unless it has room for this many more bytes, so that most fsyncs write no metadata. */
    void preallocate(int length) throws IOException {
        if (end + length > allocated) {
            file.seek(allocated);
            file.write(ZEROS);
            allocated += ZEROS.length;
            file.seek(end);
        }
    }

    void append(byte[] bytes, int from, int length) throws IOException {
        for (int done = 0; done < length; done += PIECE_BYTES) {
            file.write(bytes, from + done, Math.min(PIECE_BYTES, length - done));
        }
        end += length;
        allocated = Math.max(allocated, end);
    }

    /** Fsyncs what was written, unless {@link #syncAndClose} has done so. Not on a thread that may be interrupted. */
    synchronized void sync() throws IOException {
        if (!forcedAndClosed) {
            DurableFiles.beforeSync(path);
            file.getChannel().force(false);
        }
    }

    /** As {@link #sync}, and closes the file. */
    synchronized void syncAndClose() throws IOException {
        try (file) {
            sync();
            forcedAndClosed = true;
        }
    }

    /**
     * As {@link #syncAndClose}, but safe on any thread; its errors lack the reason. Waits for a running
     * {@link #sync}.
     */
    synchronized void syncAndCloseUninterruptibly() throws IOException {
        try (file) {
            DurableFiles.beforeSync(path);
            file.getFD().sync();
            forcedAndClosed = true;
        }
    }

    /** Truncates the unused preallocated space. */
    void trim() throws IOException {
        if (allocated > end) {
            file.setLength(end);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
