package io.concordcache.benchmarks.member;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * A database that processes share through a memory-mapped file. A row is a version number. Beside it is the newest version whose
 * removal from the cache was acknowledged, so that a read can be judged without comparing clocks. Thread-safe.
 */
final class MappedFileDatabase {
    static final int COUNT = 100;

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int ROW_BYTES = 2 * Long.BYTES;

    private final ByteBuffer memory;

    /** Maps a file that exists; in an empty one all versions are 0. */
    MappedFileDatabase(Path file) {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, (long) COUNT * ROW_BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    long version(int row) {
        return (long) LONGS.getVolatile(memory, row * ROW_BYTES);
    }

    /** Returns the new version. */
    long update(int row) {
        return (long) LONGS.getAndAdd(memory, row * ROW_BYTES, 1L) + 1;
    }

    /** A read that begins now is stale if it returns an older version than this. */
    long acknowledged(int row) {
        return (long) LONGS.getVolatile(memory, row * ROW_BYTES + Long.BYTES);
    }

    /** Records that the key was removed from the cache after the row had this version. */
    void acknowledge(int row, long version) {
        long known = acknowledged(row);
        while (known < version && !LONGS.compareAndSet(memory, row * ROW_BYTES + Long.BYTES, known, version)) {
            known = acknowledged(row);
        }
    }
}
