package io.concordcache.hibernate.stress;

import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.Stream;

/** A process's log file of observations. Lines are unbuffered, because the process may be killed at any moment. */
final class ObservationLog {
    private final FileOutputStream file;
    private final AtomicLong reads = new AtomicLong();
    private final AtomicLongArray totals = new AtomicLongArray(Observation.Kind.values().length);

    ObservationLog(Path path) throws IOException {
        file = new FileOutputStream(path.toFile(), true);
    }

    /** Reads a log, skipping a line that was truncated when its writer was killed. */
    static Stream<Observation> read(Path path) {
        try {
            return Files.lines(path).map(Observation::of).filter(Objects::nonNull);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Records a read that started at {@code from} and has just finished. */
    void read(Observation.Kind what, long row, long from, String... words) {
        write(new Observation(what, row, from, System.nanoTime(), words));
        reads.incrementAndGet();
    }

    /** Records an event that only shows what the test has covered. */
    void count(Observation.Kind what) {
        long now = System.nanoTime();
        write(new Observation(what, 0, now, now, Observation.NONE));
    }

    /** Returns the number of reads since the previous call. */
    long takeReadCount() {
        return reads.getAndSet(0);
    }

    /** Returns the number of observations that this process has written. */
    long total(Observation.Kind what) {
        return totals.get(what.ordinal());
    }

    void write(Observation observation) {
        try {
            file.write(observation.line().getBytes(StandardCharsets.US_ASCII));
            totals.incrementAndGet(observation.what().ordinal());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
