package io.concordcache.jcache;

import java.util.concurrent.atomic.AtomicReference;
import javax.cache.expiry.Duration;
import javax.cache.expiry.ExpiryPolicy;

/** Behaves like a standard policy for accessed entries, but the store cannot evaluate it. */
final class CustomExpiryPolicy implements ExpiryPolicy {
    static final Duration TTL = Duration.THIRTY_MINUTES;

    /** Runs once, in the next callback for a creation or an update. */
    final AtomicReference<Runnable> beforeWrite = new AtomicReference<>(() -> {});

    @Override
    public Duration getExpiryForCreation() {
        beforeWrite.getAndSet(() -> {}).run();
        return TTL;
    }

    @Override
    public Duration getExpiryForAccess() {
        return TTL;
    }

    @Override
    public Duration getExpiryForUpdate() {
        beforeWrite.getAndSet(() -> {}).run();
        return null;
    }
}
