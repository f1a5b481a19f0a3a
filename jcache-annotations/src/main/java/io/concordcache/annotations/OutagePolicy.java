package io.concordcache.annotations;

import io.concordcache.raft.marshal.inspect.ValueType;
import io.concordcache.transactions.CacheFailures;
import io.concordcache.transactions.CacheTarget;
import io.concordcache.transactions.Providers;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides whether a {@code @CacheResult} method proceeds without its cache, and logs one warning per outage.
 * Thread-safe.
 */
final class OutagePolicy {
    private static final Logger LOG = LoggerFactory.getLogger(OutagePolicy.class);

    private final AnnotationSettings.OnUnavailable choice;
    private final @Nullable Duration readTimeout;
    private final AtomicBoolean warned = new AtomicBoolean();

    OutagePolicy(AnnotationSettings.OnUnavailable choice, @Nullable Duration readTimeout) {
        this.choice = choice;
        this.readTimeout = readTimeout;
    }

    /** Reads a value within the read timeout, if there is one. */
    @SuppressWarnings("unchecked") // it is that cache's value
    <K, V> @Nullable V lookUp(Cache<K, V> cache, K key, ValueType type) {
        return (V) Providers.access(cache).get(key, type, readTimeout);
    }

    CacheTarget.OnUnstorable onUnstorable() {
        return choice == AnnotationSettings.OnUnavailable.FAIL
                ? CacheTarget.OnUnstorable.FAIL
                : CacheTarget.OnUnstorable.RUN_UNCACHED;
    }

    /** Returns whether the call should proceed after this cache failure, and if so records a fallback. */
    boolean tolerates(@Nullable Throwable failure, MethodMeter meter) {
        if (choice == AnnotationSettings.OnUnavailable.FAIL || failure == null || !CacheFailures.isOutage(failure)) {
            return false;
        }
        meter.fallback();
        if (!warned.get() && !CacheFailures.isReadTimeout(failure) && warned.compareAndSet(false, true)) {
            LOG.warn(
                    "@CacheResult methods run without their caches until the store is available again ({}on-unavailable): {}",
                    AnnotationSettings.PREFIX,
                    failure.getMessage());
        }
        return true;
    }

    /**
     * Re-arms the warning if the outage is over. A successful lookup does not prove that: weaker read levels can
     * succeed during an outage.
     */
    void onLookupSucceeded(Cache<?, ?> cache) {
        if (warned.get() && Providers.access(cache).isAvailable()) {
            warned.set(false);
        }
    }
}
