package io.concordcache.transactions;

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A put or eviction that an annotation is going to make after its method.
 *
 * @param key null for all entries, and for a key that is not known
 * @param onFailure receives the failure of the lock, and throws it unless the application tolerates it
 */
public record ExpectedChange(
        CacheTarget target, @Nullable Object key, Certainty certainty, Consumer<RuntimeException> onFailure) {
    /** What is known about the change before the method runs. */
    public enum Certainty {
        /** The entry is outdated once the method has run. */
        CERTAIN,

        /** The annotation names exceptions after which the entry is still right. */
        UNLESS_EXCEPTION_MATCHES,

        /** An eviction has a condition on the result. If that is false, the entry is still right. */
        IF_RESULT_MATCHES,

        /** The result decides which entries change. */
        UNKNOWN_KEY
    }
}
