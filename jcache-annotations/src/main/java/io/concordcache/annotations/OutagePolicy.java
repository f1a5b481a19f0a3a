package io.concordcache.annotations;

import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** Decides whether a {@code @CacheResult} method goes on without its cache, and warns once for each outage. Thread-safe. */
final class OutagePolicy {
    private static final System.Logger LOG = System.getLogger(OutagePolicy.class.getName());

    private final AnnotationSettings.OnUnavailable choice;
    private final AtomicBoolean warned = new AtomicBoolean();

    OutagePolicy(AnnotationSettings.OnUnavailable choice) {
        this.choice = choice;
    }

    /** Whether the call is to go on after this failure of a cache; it is counted then. */
    boolean tolerates(@Nullable Throwable failure, MethodMeter meter) {
        if (choice == AnnotationSettings.OnUnavailable.FAIL || failure == null || !CacheAccess.isOutage(failure)) {
            return false;
        }
        meter.fallback();
        if (!warned.get() && warned.compareAndSet(false, true)) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "@CacheResult methods run without their caches until the store is available again ({0}on-unavailable): {1}",
                    AnnotationSettings.PREFIX,
                    failure.getMessage());
        }
        return true;
    }

    /** A lookup succeeded, which one at a weaker read level may do during an outage. */
    void cacheAnswered(Cache<?, ?> cache) {
        if (warned.get() && ConcordAccess.isAvailable(cache)) {
            warned.set(false);
        }
    }
}
