package io.concordcache.raft.member.replica;

import io.concordcache.raft.ratis.statemachine.RatisStateMachine;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The startup timeout of a member: two minutes, plus time for the data that it has to receive, load or replay. Not
 * thread-safe.
 */
public final class StartDeadline {
    /** For a member without data. */
    private static final long BASE_SECONDS = 120;

    /** How long a member waits for its turn to join, or goes on replaying its log. */
    private static final long MAX_DEFERRED_SECONDS = 3600;

    /** 100 MB a minute, for the transfer and loading of files, which report no progress. */
    private static final long BYTES_PER_SECOND = (100L << 20) / 60;

    private static final long CAUGHT_UP_ENTRIES = 2_000;

    private final LongSupplier storedBytes;
    private final LongSupplier progress;
    private final LongSupplier nanoTime;
    private final long began;
    private final long initialBytes;
    private long lastProgress;
    private long deferredSeconds;
    private long seconds = BASE_SECONDS;

    /**
     * @param storedBytes the size of the log and snapshots; called now, and whenever the deadline is reached
     * @param progress changes whenever an entry of the log is replayed
     */
    StartDeadline(LongSupplier storedBytes, LongSupplier progress, LongSupplier nanoTime) {
        this.storedBytes = storedBytes;
        this.progress = progress;
        this.lastProgress = progress.getAsLong();
        this.nanoTime = nanoTime;
        this.began = nanoTime.getAsLong();
        this.initialBytes = storedBytes.getAsLong();
    }

    /** Returns a deadline that starts now and allows for the data of this replica. */
    public static StartDeadline of(Replica replica) {
        return new StartDeadline(
                () -> {
                    StoreDirectory.Sizes sizes = StoreDirectory.sizes(replica.directory());
                    return sizes.log() + sizes.snapshots();
                },
                () -> replayPosition(replica.stateMachine()),
                System::nanoTime);
    }

    /**
     * The applied index and Ratis' updater take turns: one runs to the end of a term, and waits for the other. Returns -1 once both have caught
     * up, so that the writes of others cannot prolong a start that fails for another reason.
     */
    private static long replayPosition(RatisStateMachine machine) {
        long followed = machine.followedIndex();
        return machine.committedIndex() - followed > CAUGHT_UP_ENTRIES
                ? followed + machine.applied().get()
                : -1;
    }

    /**
     * Extends the deadline by the time elapsed so far, up to a limit, because the leader has deferred the admission
     * while another member joins, another member is still loading its data, or this one is replaying its log.
     */
    public void deferred() {
        deferredSeconds = Math.min(elapsedSeconds(), MAX_DEFERRED_SECONDS);
        seconds = Math.max(seconds, deferredSeconds + BASE_SECONDS);
    }

    /**
     * Returns whether the start has taken too long.
     *
     * @param isLoading false while the member waits for a quorum; then only data received since the start extends the
     *     deadline
     */
    public boolean hasPassed(boolean isLoading) {
        long replayed = progress.getAsLong();
        if (isLoading && replayed != lastProgress) {
            lastProgress = replayed;
            deferred();
        }
        long elapsed = elapsedSeconds();
        if (elapsed >= seconds) {
            long bytes = storedBytes.getAsLong() - (isLoading ? 0 : initialBytes);
            seconds = Math.max(seconds, deferredSeconds + BASE_SECONDS + bytes / BYTES_PER_SECOND);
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
