package io.concordcache.spring;

import io.concordcache.hibernate.config.ReplacedCaches;
import io.concordcache.jcache.ClearListeners;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import javax.cache.CacheException;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Gives each region the bounds, TTL and clears of the JCache cache that {@code hibernate-jcache} would have used for it. Thread-safe. */
final class ReplacedJCaches implements ReplacedCaches {
    private final @Nullable ConcordCacheManager passed;
    private final List<ConcordCacheManager> managers;
    private final List<ConcordSettings> settings;

    /**
     * @param passed the manager that the application has passed to Hibernate, if any
     * @param managers those in which the application's code may have created the caches
     */
    ReplacedJCaches(
            @Nullable ConcordCacheManager passed, List<ConcordCacheManager> managers, List<ConcordSettings> settings) {
        this.passed = passed;
        this.managers = managers;
        this.settings = settings;
    }

    @Override
    public List<CacheDefinition> limitsOf(String region) {
        List<CacheDefinition> limits = new ArrayList<>();
        for (ConcordCacheManager manager : managers) {
            CacheInfo cache = manager.isClosed() ? null : manager.store().cache(region);
            if (cache != null) {
                limits.add(setByCode(cache.definition()));
            }
        }
        settings.forEach(each -> limits.add(setBy(each, region)));
        return limits;
    }

    @Override
    public Runnable onClear(String region, Runnable action) {
        if (passed == null) {
            return () -> {};
        }
        try {
            if (passed.getCache(region)
                    == null) { // hibernate-jcache would create it, so the application may look it up
                var _ = passed.createCache(region, new MutableConfiguration<>());
            }
        } catch (CacheException e) {
            LoggerFactory.getLogger(ReplacedJCaches.class)
                    .warn(
                            "Region {} has no JCache cache; clear it through EntityManagerFactory.getCache(): {}",
                            region,
                            e.getMessage());
        }
        return passed.unwrap(ClearListeners.class).add(region, action);
    }

    /** Leaves out the partitioning, which regions do not support. */
    private static CacheDefinition setBy(ConcordSettings settings, String region) {
        CacheDefinition specified = CacheResolver.specifiedBy(DefinitionSource.APPLICATION, settings, region);
        CacheDefinition limits = CacheDefinition.named(region);
        for (CacheProperty property : CacheProperty.values()) {
            limits = property.copy(specified, limits);
        }
        return limits;
    }

    /** The values rank as settings, so that those of the finished migration can replace them. A region's entry expires after its last write. */
    private static CacheDefinition setByCode(CacheDefinition cache) {
        Expiry expiry = cache.expiry().onCreation();
        ExpiryRule rule =
                expiry.equals(Expiry.ETERNAL) ? ExpiryRule.ETERNAL : new ExpiryRule(expiry, Expiry.UNCHANGED, expiry);
        CacheDefinition limits =
                new CacheDefinition(cache.name(), rule, cache.maxEntries(), cache.maxBytes(), new TreeMap<>());
        for (CacheProperty property : CacheProperty.values()) {
            if (property == CacheProperty.TIME_TO_LIVE && !ExpiryAttribute.isByRule(cache)) {
                LoggerFactory.getLogger(ReplacedJCaches.class)
                        .warn(
                                "Region {} cannot use the custom ExpiryPolicy of its JCache cache; set hibernate.cache.concord.{}.time-to-live instead",
                                cache.name(),
                                cache.name());
            } else if (isSetByCode(property, cache)) {
                limits = DefinitionSource.APPLICATION.markByName(property, limits, "JCache configuration");
            }
        }
        return limits;
    }

    private static boolean isSetByCode(CacheProperty property, CacheDefinition cache) {
        String origin = property.origin(cache);
        return origin != null
                && origin.startsWith(
                        Objects.requireNonNull(property.origin(DefinitionSource.CODE.mark(property, cache))));
    }
}
