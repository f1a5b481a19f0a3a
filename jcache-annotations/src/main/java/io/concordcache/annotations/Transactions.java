package io.concordcache.annotations;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The database transactions that annotated methods run in. Thread-safe. */
public interface Transactions {
    /** Where there is no transaction manager. */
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

    /** Identifies the calling thread's transaction by {@code equals}; null if it has none, or that has committed. */
    @Nullable
    Object current();

    /**
     * Registers an action for the end of the calling thread's transaction.
     *
     * @param action is told whether the transaction committed; may be called on any thread
     * @return false if it cannot be registered, as when the transaction is marked for rollback
     */
    boolean afterCompletion(Consumer<Boolean> action);
}
