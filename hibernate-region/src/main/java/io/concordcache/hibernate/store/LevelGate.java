package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.StoreException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Knows whether the store has {@link FeatureLevel#QUERY_GUARDS}. A level never falls, but a store that is replaced or rolled back may have a
 * lower one, so an answer holds for one generation of the store. Thread-safe.
 */
final class LevelGate {
    private static final Logger LOG = LoggerFactory.getLogger(LevelGate.class);
    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);
    private static final long NEVER = -1;

    private final IntSupplier level;
    private final LongSupplier generation;
    private final Executor background;
    private final AtomicLong nextCheck = new AtomicLong(System.nanoTime());
    private volatile long reachedIn = NEVER;
    private volatile boolean hasAdvised;

    /** @param level blocks, and may throw a {@link StoreException} */
    LevelGate(IntSupplier level, LongSupplier generation, Executor background) {
        this.level = level;
        this.generation = generation;
        this.background = background;
    }

    /** Does not block. While the answer is no, it is checked in the background from time to time. */
    boolean isReached() {
        if (reachedIn == generation.getAsLong()) {
            return true;
        }
        long due = nextCheck.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextCheck.compareAndSet(due, now + PAUSE_NANOS)) {
            background.execute(this::check);
        }
        return false;
    }

    /** Asks the store, and waits for it. */
    void check() {
        long before = generation.getAsLong();
        try {
            int found = level.getAsInt();
            if (found >= FeatureLevel.QUERY_GUARDS) {
                reachedIn = before;
            } else if (!hasAdvised) {
                hasAdvised = true;
                LOG.info(
                        "The store is at feature level {}, so each write outdates all query results of its table. Once you no"
                                + " longer need to roll back, run 'concord upgrade finalize' or set feature-level to {}",
                        found,
                        FeatureLevel.QUERY_GUARDS);
            }
        } catch (StoreException e) {
            LOG.debug("The feature level cannot be read", e);
        }
    }
}
