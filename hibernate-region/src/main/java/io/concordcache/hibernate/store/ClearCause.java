package io.concordcache.hibernate.store;

import io.concordcache.raft.store.metrics.MissReason;
import java.util.Locale;

/** Why all entries of a role are invalidated. The labels are the values of a meter's tag. */
public enum ClearCause {
    BULK_STATEMENT,
    SUBQUERY,
    CASCADE,
    AMBIGUOUS_ID,
    SHARED_BY_TENANTS,
    UNKNOWN_KEY,
    ISOLATION,
    MISSING_INDEX,
    TOO_MANY_ROWS,
    PLAIN_SQL,
    EVICTION,
    DATABASE_CHECK,
    OUTAGE,
    WRONG_HIT;

    /** Returns the reason for the misses that follow. */
    public MissReason missReason() {
        return switch (this) {
            case BULK_STATEMENT -> MissReason.CLEARED_BULK_STATEMENT;
            case SUBQUERY -> MissReason.CLEARED_SUBQUERY;
            case CASCADE -> MissReason.CLEARED_CASCADE;
            case AMBIGUOUS_ID -> MissReason.CLEARED_AMBIGUOUS_ID;
            case SHARED_BY_TENANTS -> MissReason.CLEARED_SHARED_BY_TENANTS;
            case UNKNOWN_KEY -> MissReason.CLEARED_UNKNOWN_KEY;
            case ISOLATION -> MissReason.CLEARED_ISOLATION;
            case MISSING_INDEX -> MissReason.CLEARED_MISSING_INDEX;
            case TOO_MANY_ROWS -> MissReason.CLEARED_TOO_MANY_ROWS;
            case PLAIN_SQL -> MissReason.CLEARED_PLAIN_SQL;
            case EVICTION -> MissReason.CLEARED_EVICTION;
            case DATABASE_CHECK -> MissReason.CLEARED;
            case OUTAGE -> MissReason.CLEARED_OUTAGE;
            case WRONG_HIT -> MissReason.CLEARED_WRONG_HIT;
        };
    }

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
