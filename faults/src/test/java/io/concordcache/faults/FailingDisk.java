package io.concordcache.faults;

import io.concordcache.raft.cluster.Commands;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Objects;

/**
 * Makes a process's writes to its directory fail, or its log writes hang. An {@code LD_PRELOAD} library checks a
 * control file on each write.
 *
 * @param control the control file
 */
record FailingDisk(Path control) {
    private static final int BYTES = 5 * Integer.BYTES;

    /** Linux errno values. */
    enum Error {
        EIO(5),
        ENOSPC(28);

        private final int number;

        Error(int number) {
            this.number = number;
        }
    }

    /** Compiles the library. */
    static Path library(Path directory) throws IOException {
        Path library = directory.resolve("disk.so");
        Path source = resource("disk.c", directory);
        Commands.run("gcc", "-shared", "-fPIC", "-O2", "-o", library.toString(), source.toString());
        return library;
    }

    static Path resource(String name, Path directory) throws IOException {
        Path copy = directory.resolve(name);
        try (InputStream in = Objects.requireNonNull(FailingDisk.class.getResourceAsStream(name))) {
            Files.copy(in, copy, StandardCopyOption.REPLACE_EXISTING);
        }
        return copy;
    }

    /** Returns the environment variables that make a process use this disk. */
    Map<String, String> environment(Path library, Path data) {
        return Map.of(
                "LD_PRELOAD",
                library.toString(),
                "FAULTS_DISK_CONTROL",
                control.toString(),
                "FAULTS_DISK_DIRECTORY",
                data.toString());
    }

    /** Makes this many of 1,000 writes fail from now on, and fsync calls too unless the error is {@code ENOSPC}. */
    void fail(Error error, int ofThousand) throws IOException {
        set(error.number, ofThousand, 0);
    }

    /** Blocks log writes until {@link #heal}. */
    void blockLogWrites() throws IOException {
        set(0, 0, 1);
    }

    /** Returns the number of calls that failed or blocked during the current fault. */
    int affectedCalls() throws IOException {
        if (!Files.exists(control)) {
            return 0;
        }
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(control)).order(ByteOrder.nativeOrder());
        return bytes.getInt(2 * Integer.BYTES) + bytes.getInt(4 * Integer.BYTES);
    }

    /** Ends the fault; returns the last value of {@link #affectedCalls}. */
    int heal() throws IOException {
        int hit = affectedCalls();
        set(0, 0, 0);
        return hit;
    }

    /** Writes in place, because processes have the file memory-mapped. */
    private void set(int error, int ofThousand, int stands) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.nativeOrder());
        bytes.putInt(error)
                .putInt(ofThousand)
                .putInt(0)
                .putInt(stands)
                .putInt(0)
                .flip();
        try (var channel = FileChannel.open(control, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            while (bytes.hasRemaining()) {
                channel.write(bytes);
            }
        }
    }
}
