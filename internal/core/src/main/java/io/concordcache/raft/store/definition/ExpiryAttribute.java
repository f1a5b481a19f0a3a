package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.value.CacheDefinition;

/**
 * The attribute of a {@link CacheDefinition} that records what decides expiry: the definition's rule, or a custom policy
 * that only applications can run. Its name and values are stored data, so they must not change.
 */
public final class ExpiryAttribute {
    public static final String NAME = "expiry";
    public static final String BY_RULE = "by rule";

    private ExpiryAttribute() {}

    /** Returns the value for a custom policy with this name. */
    public static String byPolicy(String policy) {
        return "by policy " + policy;
    }

    /** Returns the definition's value, or {@link #BY_RULE} if it has none. */
    public static String of(CacheDefinition definition) {
        return definition.attributes().getOrDefault(NAME, BY_RULE);
    }

    public static boolean isByRule(CacheDefinition definition) {
        return of(definition).equals(BY_RULE);
    }
}
