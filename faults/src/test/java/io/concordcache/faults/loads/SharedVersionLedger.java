package io.concordcache.faults.loads;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;

/**
 * Memory that all processes of a run share through a mapped file: the newest version of each row whose removal from the cache was
 * acknowledged, and the counters. Access is atomic, so what a reader finds here was acknowledged before its read begins. Nothing is
 * lost when a process is killed. Thread-safe.
 */
public final class SharedVersionLedger {
    /** The counters of each load path. */
    public enum Count {
        /** Values returned to the application. */
        READS,
        /** Rows read from the database, for a miss or a refresh. */
        LOADS,
        /** Loaded values that the cache did not store. */
        REFUSED,
        REFRESHES,
        /** Updates of rows whose removal was acknowledged. */
        REMOVALS,
        /** Calls that the store failed, as it may during a fault. */
        FAILED,
        /** Calls that failed in any other way. */
        ERRORS,
        STALE
    }

    private static final VarHandle LONGS = MethodHandles.byteBufferViewVarHandle(long[].class, ByteOrder.nativeOrder());
    private static final int THROTTLED_OFFSET =
            (LoadPath.allRows() + LoadPath.values().length * Count.values().length) * Long.BYTES;

    private final ByteBuffer memory;

    /** Creates the file if there is none. */
    public SharedVersionLedger(Path file) {
        try (FileChannel channel =
                FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            memory = channel.map(FileChannel.MapMode.READ_WRITE, 0, THROTTLED_OFFSET + Long.BYTES);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** No read that begins from now on may return an older version of the row. */
    void acknowledge(int row, long version) {
        long known = acknowledged(row);
        while (known < version && !LONGS.compareAndSet(memory, row * Long.BYTES, known, version)) {
            known = acknowledged(row);
        }
    }

    long acknowledged(int row) {
        return (long) LONGS.getVolatile(memory, row * Long.BYTES);
    }

    /** Slows all callers down, so that a starting application gets CPU time. */
    public void setThrottled(boolean throttled) {
        LONGS.setVolatile(memory, THROTTLED_OFFSET, throttled ? 1L : 0L);
    }

    boolean isThrottled() {
        return (long) LONGS.getVolatile(memory, THROTTLED_OFFSET) != 0;
    }

    void add(LoadPath path, Count count, long amount) {
        var _ = (long) LONGS.getAndAdd(memory, offset(path, count), amount);
    }

    public long get(LoadPath path, Count count) {
        return (long) LONGS.getVolatile(memory, offset(path, count));
    }

    public long total(Count count) {
        return Arrays.stream(LoadPath.values())
                .mapToLong(path -> get(path, count))
                .sum();
    }

    private static int offset(LoadPath path, Count count) {
        return (LoadPath.allRows() + path.ordinal() * Count.values().length + count.ordinal()) * Long.BYTES;
    }

    /** The counters, with a line for each path and one for their sum. */
    public String table() {
        StringBuilder text = new StringBuilder(String.format("%-24s", ""));
        for (Count count : Count.values()) {
            text.append(String.format("%11s", count));
        }
        for (LoadPath path : LoadPath.values()) {
            text.append(String.format("%n%-24s", path.text()));
            for (Count count : Count.values()) {
                text.append(String.format("%,11d", get(path, count)));
            }
        }
        text.append(String.format("%n%-24s", "all"));
        for (Count count : Count.values()) {
            text.append(String.format("%,11d", total(count)));
        }
        return text.toString();
    }
}
