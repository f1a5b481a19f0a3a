package io.concordcache.raft.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteOrder;
import java.nio.LongBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;

/**
 * The monotonic clock and the wall clock of one process, which a preloaded library shifts. Unlike with {@link Skew}, the JDK's own timers
 * follow these clocks, so none of them fires just because a suspension has ended. Needs Linux and gcc.
 */
final class ProcessClocks {
    private static final int MONOTONIC = 0;
    private static final int WALL = 1;

    private final Path library;
    private final Path file;
    private final LongBuffer offsets;

    /** @param file is created, and shared with the process */
    ProcessClocks(Path library, Path file) throws IOException {
        this.library = library;
        this.file = Files.write(file, new byte[2 * Long.BYTES]);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            offsets = channel.map(FileChannel.MapMode.READ_WRITE, 0, channel.size())
                    .order(ByteOrder.nativeOrder())
                    .asLongBuffer();
        }
    }

    /** Compiles the library. */
    static Path library(Path directory) throws IOException {
        Path source = directory.resolve("clocks.c");
        try (InputStream in = Objects.requireNonNull(ProcessClocks.class.getResourceAsStream("clocks.c"))) {
            Files.copy(in, source);
        }
        Path library = directory.resolve("clocks.so");
        Commands.run("gcc", "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString());
        return library;
    }

    /** Returns the environment variables that make a process use these clocks. */
    Map<String, String> environment() {
        return Map.of("LD_PRELOAD", library.toString(), "TEST_CLOCK_OFFSETS", file.toString());
    }

    /** Pauses the process and its monotonic clock during the action, as a suspension of its machine would. */
    void suspendDuring(Child process, Runnable action) {
        process.pause();
        long began = System.nanoTime();
        action.run();
        shift(MONOTONIC, began - System.nanoTime());
        process.signal("CONT");
    }

    /** Moves the wall clock forward, or back if the duration is negative. */
    void jumpWallClock(Duration by) {
        shift(WALL, by.toNanos());
    }

    private void shift(int clock, long nanos) {
        offsets.put(clock, offsets.get(clock) + nanos);
    }
}
