package io.concordcache.transactions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * {@link OffloadExecutor}s for tasks that run application code. That code may make a further call and wait for it, so the calls of each
 * pool's threads use the next pool, up to the last of {@value #TIERS}. Takes no lock. Thread-safe.
 */
public final class TieredPools {
    private static final int TIERS = 8;

    /** The tier for the calls of a thread of these pools. */
    private static final ThreadLocal<@Nullable Integer> NEXT_TIER = new ThreadLocal<>();

    private final List<OffloadExecutor> pools = new ArrayList<>();
    private final List<Executor> watchedPools = new ArrayList<>();

    /**
     * Creates pools that hold no thread until they are used.
     *
     * @param subject names the tasks in the log, in the plural
     * @param maxThreads the size of each pool
     */
    public TieredPools(String subject, int maxThreads, Duration keepAlive, ThreadFactory factory) {
        for (int tier = 0; tier <= TIERS; tier++) {
            int next = Math.min(tier + 1, TIERS - 1);
            OffloadExecutor pool = new OffloadExecutor(
                    maxThreads,
                    keepAlive,
                    work -> factory.newThread(() -> {
                        NEXT_TIER.set(next);
                        work.run();
                    }));
            pools.add(pool);
            watchedPools.add(new StandstillReporter(subject, pool, maxThreads, factory));
        }
    }

    /** Returns the pool for all steps of a call that the current thread makes, whichever thread submits them. */
    public Executor forCurrentThread() {
        Integer tier = NEXT_TIER.get();
        return watchedPools.get(tier == null ? 0 : tier);
    }

    /** Returns a further pool for steps that wait for no other call, and which callers of any tier may therefore wait for. */
    public Executor forIndependentSteps() {
        return watchedPools.get(TIERS);
    }

    /** Makes threads end as soon as they are idle. Later tasks still run. */
    public void stopIdling() {
        pools.forEach(OffloadExecutor::stopIdling);
    }
}
