package io.concordcache.jcache;

import io.concordcache.jcache.operation.ExpiryEvaluator;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.Tracing;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import io.concordcache.raft.store.definition.WriterAttribute;
import java.util.Map;
import javax.cache.CacheException;
import javax.cache.configuration.FactoryBuilder;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.ExpiryPolicy;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Creates a manager's {@link ConcordCache} instances for caches that exist in the store. Thread-safe. */
final class CacheInstanceFactory {
    private final ConcordCacheManager manager;

    CacheInstanceFactory(ConcordCacheManager manager) {
        this.manager = manager;
    }

    /** Derives the configuration from the stored definition. */
    ConcordCache<?, ?> create(CacheInfo info) {
        CacheDefinition definition = info.definition();
        String name = definition.name();
        if (!ExpiryAttribute.isByRule(definition)) {
            throw new CacheException("the cache '" + name + "' expires its entries " + ExpiryAttribute.of(definition)
                    + ", which getCache cannot instantiate; call createCache with the cache's configuration");
        }
        String integration = definition.attributes().get(CacheProperty.CREATED_WITH);
        if (integration != null && !integration.equals(WriterAttribute.WRITE_THROUGH)) {
            LoggerFactory.getLogger(ConcordCacheManager.class)
                    .warn(
                            "Cache '{}' was created with {}, but getCache opens it without a loader. Call"
                                    + " createCache with its configuration, which also opens an existing cache",
                            name,
                            integration);
        }
        ExpiryPolicy policy = RulePolicy.of(definition.expiry());
        return create(
                info,
                type(name, definition.attributes().get(DefinitionTranslator.KEY_TYPE)),
                type(name, definition.attributes().get(DefinitionTranslator.VALUE_TYPE)),
                policy);
    }

    private <K, V> ConcordCache<K, V> create(
            CacheInfo info, Class<K> keyType, Class<V> valueType, ExpiryPolicy policy) {
        ConcordConfiguration<K, V> configuration = ConcordConfiguration.of(
                        new MutableConfiguration<K, V>().setTypes(keyType, valueType))
                .withExpiryPolicy(new FactoryBuilder.SingletonFactory<>(policy));
        return create(
                info,
                configuration,
                CacheCallbacks.of(ExpiryEvaluator.of(info.definition().expiry(), policy)));
    }

    <K, V> ConcordCache<K, V> create(
            CacheInfo info, ConcordConfiguration<K, V> configuration, CacheCallbacks<K, V> objects) {
        Tracing tracing = manager.node().store().tracing();
        return tracing == null
                ? new ConcordCache<>(manager, info, configuration, objects)
                : TracedCache.of(manager, info, configuration, objects, tracing);
    }

    private Class<?> type(String cacheName, @Nullable String typeName) {
        try {
            return typeName == null ? Object.class : Class.forName(typeName, false, manager.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new CacheException(
                    "the cache '" + cacheName + "' uses the type " + typeName
                            + ", which the class loader of this cache manager cannot find",
                    e);
        }
    }

    /** Frameworks open every listed cache, and programs skip {@code createCache} for one, which would lose its loader or writer. */
    boolean opensCompletely(CacheDefinition definition) {
        Map<String, String> attributes = definition.attributes();
        try {
            var _ = type(definition.name(), attributes.get(DefinitionTranslator.KEY_TYPE));
            var _ = type(definition.name(), attributes.get(DefinitionTranslator.VALUE_TYPE));
        } catch (CacheException e) {
            return false; // a cache of another application
        }
        return attributes.containsKey(DefinitionTranslator.KEY_TYPE)
                && !attributes.containsKey(CacheProperty.CREATED_WITH)
                && ExpiryAttribute.isByRule(definition)
                && !CacheDefinition.isReserved(definition.name())
                && !(definition.isPartitioned() && manager.store().metrics().member() != null);
    }
}
