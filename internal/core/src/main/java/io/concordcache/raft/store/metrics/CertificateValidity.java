package io.concordcache.raft.store.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.Locale;

/**
 * The lifetime of a certificate on which a node depends, in milliseconds since the epoch. Internal to Concord.
 */
public record CertificateValidity(Kind kind, long fromMillis, long untilMillis) {
    private static final long MAX_WARNING_MILLIS = Duration.ofDays(30).toMillis();

    /** Tools renew a short-lived certificate before this fraction of its lifetime remains. */
    private static final int WARNING_DIVISOR = 10;

    /** Which certificate it is. */
    public enum Kind {
        /** The one in the node's own chain that expires first. */
        CERTIFICATE,
        /** The trusted authority. */
        AUTHORITY;

        /** Returns the name in metrics and in the status. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Returns whether it has expired, or is in the last tenth of its lifetime and its last 30 days. */
    public boolean isExpiring(long nowMillis) {
        double warningMillis =
                Math.min((double) MAX_WARNING_MILLIS, ((double) untilMillis - (double) fromMillis) / WARNING_DIVISOR);
        return (double) untilMillis - (double) nowMillis <= Math.max(0, warningMillis);
    }

    public boolean hasExpired(long nowMillis) {
        return nowMillis > untilMillis;
    }

    public Instant until() {
        return Instant.ofEpochMilli(untilMillis);
    }

    /** Returns a phrase such as "expires at 2030-01-01T00:00:00Z". */
    public String describe(long nowMillis) {
        return (hasExpired(nowMillis) ? "expired at " : "expires at ") + until();
    }
}
