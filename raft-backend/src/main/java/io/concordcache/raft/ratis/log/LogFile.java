package io.concordcache.raft.ratis.log;

import java.io.Closeable;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The file that the log is written to. Not a channel for writing: an interrupt of the application's thread, which writes, would
 * close that.
 */
final class LogFile implements Closeable {
    /** The JDK copies what is read or written through native memory, which it reallocates for each larger piece. */
    static final int PIECE_BYTES = 64 << 10;

    private static final byte[] ZEROS = new byte[1 << 18];

    private final Path path;
    private final RandomAccessFile file;
    /** Whether it is made longer in advance, so that a force has only entries to write. */
    private final boolean inAdvance;

    private long end;
    private long allocated;
    /** Guarded by this. */
    private boolean forcedAndClosed;

    private LogFile(Path path, RandomAccessFile file, long end, boolean inAdvance) {
        this.path = path;
        this.file = file;
        this.end = end;
        this.allocated = end;
        this.inAdvance = inAdvance;
    }

    /** A new one, with the header. */
    static LogFile create(Path path, boolean inAdvance) throws IOException {
        LogFile created = new LogFile(path, new RandomAccessFile(path.toFile(), "rw"), 0, inAdvance);
        try {
            created.append(LogFormat.header(), 0, LogFormat.HEADER_BYTES);
            return created;
        } catch (IOException e) {
            created.file.close();
            throw e;
        }
    }

    /** One that has entries up to there; what follows is cut off. Fsyncs it, which a killed process may not have done. */
    static LogFile open(Path path, long end, boolean inAdvance) throws IOException {
        if (!Files.exists(path)) {
            throw new NoSuchFileException(path.toString()); // it would be created, and filled with zeros
        }
        RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw");
        try {
            file.setLength(end);
            file.seek(end);
            DurableFiles.syncFile(path);
            return new LogFile(path, file, end, inAdvance);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    void append(byte[] bytes, int from, int length) throws IOException {
        if (inAdvance && end + length > allocated) {
            file.seek(allocated);
            file.write(ZEROS);
            allocated += ZEROS.length;
            file.seek(end);
        }
        for (int done = 0; done < length; done += PIECE_BYTES) {
            file.write(bytes, from + done, Math.min(PIECE_BYTES, length - done));
        }
        end += length;
        allocated = Math.max(allocated, end);
    }

    /** Fsyncs what was written, unless {@link #forceAndClose} has done so. Not on a thread that may be interrupted. */
    synchronized void force() throws IOException {
        if (!forcedAndClosed) {
            DurableFiles.beforeSync(path);
            file.getChannel().force(false);
        }
    }

    /** As {@link #force}, and closes the file. */
    synchronized void forceAndClose() throws IOException {
        try (file) {
            force();
            forcedAndClosed = true;
        }
    }

    /** As {@link #forceAndClose}, on any thread; its errors lack the reason. Waits for a {@link #force} in progress. */
    synchronized void forceAndCloseUninterruptibly() throws IOException {
        try (file) {
            DurableFiles.beforeSync(path);
            file.getFD().sync();
            forcedAndClosed = true;
        }
    }

    /** Cuts off what was written in advance. */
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
