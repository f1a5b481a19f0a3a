package io.concordcache.raft.member.replica;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The startup timeout of a member: two minutes, plus time for the data that it has to receive, load or replay. Not
 * thread-safe.
 */
public final class StartDeadline {
    /** For a member without data. */
    private static final long BASE_SECONDS = 120;

    /** How long a member waits for its turn to join. */
    private static final long MAX_QUEUED_SECONDS = 3600;

    /** 100 MB a minute, far below the throughput of even a busy machine. */
    private static final long BYTES_PER_SECOND = (100L << 20) / 60;

    private final LongSupplier storedBytes;
    private final LongSupplier nanoTime;
    private final long began;
    private final long initialBytes;
    private long queuedSeconds;
    private long seconds = BASE_SECONDS;

    /** @param storedBytes the size of the log and snapshots; called now, and whenever the deadline is reached */
    StartDeadline(LongSupplier storedBytes, LongSupplier nanoTime) {
        this.storedBytes = storedBytes;
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.initialBytes = storedBytes.getAsLong();
    }

    /** Returns a deadline that starts now and allows for the data in this directory. */
    public static StartDeadline of(Path directory) {
        return new StartDeadline(
                () -> {
                    StoreDirectory.Sizes sizes = StoreDirectory.sizes(directory);
                    return sizes.log() + sizes.snapshots();
                },
                System::nanoTime);
    }

    /**
     * Extends the deadline by the time elapsed so far, up to a limit, because the leader has deferred the admission
     * while another member joins, or another member is still loading its data.
     */
    public void deferred() {
        queuedSeconds = Math.min(elapsedSeconds(), MAX_QUEUED_SECONDS);
        seconds = Math.max(seconds, queuedSeconds + BASE_SECONDS);
    }

    /**
     * Returns whether the start has taken too long.
     *
     * @param isLoading false while the member waits for a quorum; then only data received since the start extends the
     *     deadline
     */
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

    /** Returns the timeout, including extensions so far. */
    public long seconds() {
        return seconds;
    }
}
