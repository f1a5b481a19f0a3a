package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExpiryDecisions;
import io.concordcache.jcache.operation.KeyNames;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.CacheResolver.Source;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.store.CacheProperty;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Collectors;
import javax.cache.CacheException;

/**
 * How the settings and the code of this node want a cache to be.
 *
 * @param definition for a cache that does not exist yet, with the origin of each value
 * @param hasConfiguration false for a cache that is opened by name
 */
record Wish(CacheDefinition definition, boolean hasConfiguration) {
    static final String KEY_TYPE = "key-type";
    static final String VALUE_TYPE = "value-type";
    private static final String EXPIRY = "expiry";
    private static final String BY_RULE = "by rule";
    private static final String BY_POLICY = "by policy ";

    /** @param configuration as the code has it, to which what the settings say of the life of entries was added */
    static Wish of(
            String cacheName,
            ConcordConfiguration<?, ?> configuration,
            boolean expiresByCode,
            ExpiryDecisions expiry,
            ConcordSettings settings) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put(KEY_TYPE, configuration.getKeyType().getName());
        attributes.put(VALUE_TYPE, configuration.getValueType().getName());
        attributes.put(EXPIRY, expiry.isAsked() ? BY_POLICY + policy(expiry) : BY_RULE);
        if (configuration.keyMarshaller() == null) {
            KeyNames.markCanonical(attributes);
        }
        CacheDefinition ofSettings = CacheResolver.specifiedBy(Source.APPLICATION, settings, cacheName);
        CacheDefinition definition = new CacheDefinition(
                cacheName,
                expiry.rule(),
                configuration.maxEntries().orElse(ofSettings.maxEntries()),
                configuration.maxBytes().orElse(ofSettings.maxBytes()),
                attributes);
        for (CacheProperty property : CacheProperty.values()) {
            boolean isByCode = switch (property) {
                case MAX_ENTRIES -> configuration.maxEntries().isPresent();
                case MAX_BYTES -> configuration.maxBytes().isPresent();
                case TIME_TO_LIVE -> expiresByCode;
            };
            definition = isByCode
                    ? Source.CODE.mark(property, definition)
                    : property.withOrigin(definition, property.origin(ofSettings));
        }
        return new Wish(definition, true);
    }

    /** For a cache that is opened without a configuration. */
    static Wish of(String cacheName, ConcordSettings settings) {
        return new Wish(CacheResolver.specifiedBy(Source.APPLICATION, settings, cacheName), false);
    }

    /** With the server's settings for what this node leaves open. Blocks on a client. */
    Wish withServerSettings(CacheStore store) {
        return CacheResolver.specified(definition).size() == CacheProperty.values().length
                ? this
                : new Wish(
                        CacheResolver.merge(definition, store.serverDefinition(definition.name())), hasConfiguration);
    }

    /** Where its values come from; empty if all are defaults. */
    String origins() {
        return CacheResolver.specified(definition).stream()
                .map(property -> property.origin(definition))
                .distinct()
                .collect(Collectors.joining(", "));
    }

    /** What nodes ask for from now on, given what they asked for last. */
    CacheDefinition saidOf(CacheDefinition last, CacheDefinition inForce) {
        return CacheResolver.update(last, inForce, definition, hasConfiguration);
    }

    /** @throws CacheException if the cache is there and has other types, which cannot be changed */
    void refuseOtherTypes(CacheDefinition existing) {
        StringBuilder differences = new StringBuilder();
        for (String type : List.of(KEY_TYPE, VALUE_TYPE)) {
            String has = existing.attributes().getOrDefault(type, "not set");
            String asked = definition.attributes().getOrDefault(type, "not set");
            if (!has.equals(asked)) {
                differences
                        .append("; ")
                        .append(type)
                        .append(" is ")
                        .append(has)
                        .append(", asked for is ")
                        .append(asked);
            }
        }
        if (!differences.isEmpty()) {
            throw new CacheException("the cache '" + existing.name() + "' exists in the store with other types"
                    + differences + ". Ask for the same, or destroy it first");
        }
    }

    private static String policy(ExpiryDecisions expiry) {
        return expiry.policy().object().getClass().getName();
    }

    /** Whether entries live by a rule that the store has, and by no policy that only its owner can ask. */
    static boolean isByRule(CacheDefinition definition) {
        return definition.attributes().getOrDefault(EXPIRY, BY_RULE).equals(BY_RULE);
    }

    /** How entries live, as it stands in a definition. */
    static String life(CacheDefinition definition) {
        return definition.attributes().getOrDefault(EXPIRY, BY_RULE);
    }

    /** Lets the entries of an open cache live as its definition says now; false if that names a policy that is not here. */
    static boolean follow(ExpiryDecisions expiry, CacheDefinition now) {
        if (isByRule(now)) {
            ExpiryRule rule = now.expiry();
            boolean isFirst = !Amendment.isIn(now) && expiry.isStandard() && rule.equals(expiry.rule());
            expiry.follow(isFirst ? null : rule);
            return true;
        }
        if (life(now).equals(BY_POLICY + policy(expiry))) {
            expiry.follow(null);
            return true;
        }
        return false;
    }
}
