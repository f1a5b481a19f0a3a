package io.concordcache.annotations;

import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Gives access to the database transactions in which annotated methods run. Implementations must be thread-safe. */
public interface Transactions {
    /** The implementation for applications without a transaction manager. */
    Transactions NONE = new Transactions() {
        @Override
        public @Nullable Object current() {
            return null;
        }

        @Override
        public boolean afterCompletion(Consumer<Boolean> action) {
            return false;
        }
    };

    /**
     * Returns an object that identifies the calling thread's transaction by {@code equals}, or null if there is none or
     * it has committed.
     */
    @Nullable
    Object current();

    /**
     * Returns how long ago the calling thread's transaction began, at most. Its results are not cached if their keys have changed within that time.
     * The default is five minutes, the longest default timeout of the Jakarta EE servers.
     */
    default Duration age() {
        return Duration.ofMinutes(5);
    }

    /**
     * Registers an action to run when the calling thread's transaction completes.
     *
     * @param action receives whether the transaction committed; may be called on any thread
     * @return false if the action cannot be registered, for example because the transaction is marked for rollback
     */
    boolean afterCompletion(Consumer<Boolean> action);

    /**
     * Registers an action to run on the committing thread just before the calling thread's transaction commits. It takes the locks that annotated
     * methods have postponed, and renews the others. The default does nothing.
     */
    default void beforeCommit(Runnable action) {}

    /**
     * Registers an action to run if the calling thread's transaction ends with an unknown outcome, before or after those of
     * {@link #afterCompletion}. It keeps the transaction's keys uncached for about a minute, in case the database commits late. The default does nothing.
     */
    default void afterUnknownOutcome(Runnable action) {}
}
