package io.concordcache.openfeature;

/** How targeting rules treat an attribute that the evaluation context lacks. */
public enum MissingAttributes {
    /** As flagd does: it compares as 0, so {@code build < 500} and {@code beta == false} hold. The default. */
    FLAGD,

    /**
     * As release 0.2.0 did: it is neither equal to, less than nor greater than any value, and {@code fractional} without a
     * targeting key fails with {@code TARGETING_KEY_MISSING}.
     */
    STRICT
}
