package io.concordcache.hibernate.store;

import java.util.Locale;

/** Why all entries of a role are invalidated. The labels are the values of a meter's tag. */
public enum ClearCause {
    BULK_STATEMENT,
    SUBQUERY,
    CASCADE,
    AMBIGUOUS_ID,
    SHARED_BY_TENANTS,
    UNKNOWN_KEY,
    TOO_MANY_ROWS,
    PLAIN_SQL,
    EVICTION,
    OUTAGE,
    FEATURE_LEVEL;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
