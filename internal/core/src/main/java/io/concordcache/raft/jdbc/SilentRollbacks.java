package io.concordcache.raft.jdbc;

import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Tells annotated methods of the rollbacks on observed connections after which a commit still succeeds. A connection does not know its framework's
 * transaction, so each rollback counts for all that are open on its thread. Needs no {@code java.sql}.
 */
public final class SilentRollbacks {
    /** The {@link System#nanoTime} of the latest one. It has only types of the JDK, so that a pooled thread pins no class loader. */
    private static final ThreadLocal<AtomicReference<@Nullable Long>> LATEST =
            ThreadLocal.withInitial(AtomicReference::new);

    private SilentRollbacks() {}

    public static void record() {
        LATEST.get().set(System.nanoTime());
    }

    /** Returns a test of whether the calling thread has had one since this {@link System#nanoTime}. Any thread may run it. */
    public static BooleanSupplier watch(long sinceNanos) {
        AtomicReference<@Nullable Long> latest = LATEST.get();
        return () -> latest.get() instanceof Long nanos && nanos - sinceNanos >= 0;
    }
}
