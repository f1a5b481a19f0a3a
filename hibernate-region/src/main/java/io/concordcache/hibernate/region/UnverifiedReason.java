package io.concordcache.hibernate.region;

import java.util.Locale;

/** Why a hit in a trial was not compared with the database; {@code docs/verify.md} explains each. */
public enum UnverifiedReason {
    OWN_WRITE,
    FILTER,
    CACHE_MODE,
    SNAPSHOT,
    VARYING_RESULT,
    /** No comparable load followed, or a difference may have had another cause. */
    INCONCLUSIVE;

    String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
