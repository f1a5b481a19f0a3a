package io.concordcache.hibernate.database;

import org.jspecify.annotations.Nullable;

/**
 * The database as the pool's connections showed it, just before its catalog was first read.
 *
 * @param reader null for a database that has no fingerprint
 * @param fingerprint is empty for such a database
 * @param readAtNanos on the {@code LeaseClock}
 */
public record Baseline(
        String url,
        ConnectionDefaults defaults,
        @Nullable FingerprintReader reader,
        Fingerprint fingerprint,
        long readAtNanos) {}
