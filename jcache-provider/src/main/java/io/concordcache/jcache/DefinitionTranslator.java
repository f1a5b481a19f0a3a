package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExpiryEvaluator;
import io.concordcache.jcache.operation.LegacyKeyResolver;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import io.concordcache.raft.store.definition.WriterAttribute;
import java.util.List;
import java.util.TreeMap;
import javax.cache.CacheException;

/**
 * Translates between a JCache configuration and a {@link CacheDefinition}.
 */
final class DefinitionTranslator {
    static final String KEY_TYPE = "key-type";
    static final String VALUE_TYPE = "value-type";

    private DefinitionTranslator() {}

    /** @param configuration the application's configuration, completed with the TTL from the settings */
    static DefinitionRequest request(
            String cacheName,
            ConcordConfiguration<?, ?> configuration,
            boolean expiresByCode,
            ExpiryEvaluator expiry,
            ConcordSettings settings) {
        TreeMap<String, String> attributes = new TreeMap<>();
        attributes.put(KEY_TYPE, configuration.getKeyType().getName());
        attributes.put(VALUE_TYPE, configuration.getValueType().getName());
        attributes.put(
                ExpiryAttribute.NAME,
                expiry.isEvaluatedLocally() ? ExpiryAttribute.byPolicy(policy(expiry)) : ExpiryAttribute.BY_RULE);
        if (configuration.isWriteThrough() && configuration.getCacheWriterFactory() != null) {
            String reads = configuration.isReadThrough() ? "read-through and " : "";
            attributes.put(CacheProperty.CREATED_WITH, reads + WriterAttribute.WRITE_THROUGH);
        } else if (configuration.isReadThrough()) {
            attributes.put(CacheProperty.CREATED_WITH, "read-through");
        }
        if (configuration.keyMarshaller() == null) {
            LegacyKeyResolver.markCanonical(attributes);
        }
        CacheDefinition ofSettings = CacheResolver.specifiedBy(DefinitionSource.APPLICATION, settings, cacheName);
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
                    ? DefinitionSource.CODE.mark(property, definition)
                    : property.withOrigin(definition, property.origin(ofSettings));
        }
        // Adds the partitioning; the other values already have the higher precedence.
        return new DefinitionRequest(
                CacheResolver.requestedBy(settings, CacheResolver.merge(definition, ofSettings)), true);
    }

    /** For a cache that is opened without a configuration. */
    static DefinitionRequest request(String cacheName, ConcordSettings settings) {
        return new DefinitionRequest(
                CacheResolver.requestedBy(
                        settings, CacheResolver.specifiedBy(DefinitionSource.APPLICATION, settings, cacheName)),
                false);
    }

    /** @throws CacheException if the existing cache has different types, which cannot be changed */
    static void requireSameTypes(CacheDefinition existing, CacheDefinition definition) {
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
                        .append(", but the requested type is ")
                        .append(asked);
            }
        }
        if (!differences.isEmpty()) {
            throw new CacheException("the cache '" + existing.name() + "' exists in the store with other types"
                    + differences + ". Use the same types, or destroy the cache first");
        }
    }

    private static String policy(ExpiryEvaluator expiry) {
        return expiry.policy().object().getClass().getName();
    }

    /**
     * Applies the expiry of a changed definition to an open cache. Returns false if it names a policy that this node
     * lacks.
     */
    static boolean applyExpiry(ExpiryEvaluator expiry, CacheDefinition now) {
        if (ExpiryAttribute.isByRule(now)) {
            ExpiryRule rule = now.expiry();
            boolean isFirst = !Amendment.changesRule(now) && expiry.isStandard() && rule.equals(expiry.rule());
            expiry.overrideWith(isFirst ? null : rule);
            return true;
        }
        if (ExpiryAttribute.of(now).equals(ExpiryAttribute.byPolicy(policy(expiry)))) {
            expiry.overrideWith(null);
            return true;
        }
        return false;
    }
}
