package io.concordcache.raft.member.replica;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * How long a member may take to start: two minutes, and more for the data that it has to receive, load or replay. Used by one thread.
 */
public final class StartDeadline {
    /** For a member without data. */
    private static final long BASE_SECONDS = 120;

    /** How long a member waits for its turn to join. */
    private static final long MAX_QUEUED_SECONDS = 3600;

    /** Far below the rate of a busy machine: 100 MB a minute. */
    private static final long BYTES_PER_SECOND = (100L << 20) / 60;

    private final LongSupplier storedBytes;
    private final LongSupplier nanoTime;
    private final long began;
    private final long initialBytes;
    private long queuedSeconds;
    private long seconds = BASE_SECONDS;

    /** @param storedBytes of the log and the snapshots; called now, and whenever the time has run out */
    StartDeadline(LongSupplier storedBytes, LongSupplier nanoTime) {
        this.storedBytes = storedBytes;
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.initialBytes = storedBytes.getAsLong();
    }

    /** One that begins now, and allows for the data in this directory. */
    public static StartDeadline of(Path directory) {
        return new StartDeadline(
                () -> {
                    StoreDirectory.Sizes sizes = StoreDirectory.sizes(directory);
                    return sizes.log() + sizes.snapshots();
                },
                System::nanoTime);
    }

    /** The leader has deferred the admission, because another member is joining. The time up to now does not count, within a limit. */
    public void deferred() {
        queuedSeconds = Math.min(elapsedSeconds(), MAX_QUEUED_SECONDS);
        seconds = Math.max(seconds, queuedSeconds + BASE_SECONDS);
    }

    /** @param isLoading false while the member waits for a quorum; then only data that has arrived since the start counts */
    public boolean hasPassed(boolean isLoading) {
        long elapsed = elapsedSeconds();
        if (elapsed >= seconds) {
            long bytes = storedBytes.getAsLong() - (isLoading ? 0 : initialBytes);
            seconds = Math.max(seconds, queuedSeconds + BASE_SECONDS + bytes / BYTES_PER_SECOND);
        }
        return elapsed >= seconds;
    }

    private long elapsedSeconds() {
        return TimeUnit.NANOSECONDS.toSeconds(nanoTime.getAsLong() - began);
    }

    /** The time that has been allowed so far. */
    public long seconds() {
        return seconds;
    }
}
