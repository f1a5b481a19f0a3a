package io.concordcache.hibernate.config;

import io.concordcache.hibernate.compat.query.LoaderContents;
import io.concordcache.raft.config.CacheResolver;
import io.concordcache.raft.config.CacheSettings;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.DefinitionRequest;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.definition.CacheProperty;
import java.util.List;
import java.util.stream.Stream;
import org.hibernate.cache.CacheException;
import org.hibernate.cache.spi.RegionFactory;

/**
 * The settings of one region on this node. Hibernate properties take precedence over the store's {@code caches.*}.
 *
 * @param nearEntries the maximum number of decoded values that this node keeps; 0 for none
 * @param ignoredKeys keys under {@code caches} that match the region's name but do not apply to it
 */
public record RegionConfiguration(DefinitionRequest request, long nearEntries, List<String> ignoredKeys) {
    /** The name of the region that holds the guards of query results. */
    public static final String GUARDS = "concord-guards";

    /** The name of the query region for loads by key. Its entries expire with their entities, so it needs no TTL. */
    public static final String LOADS = LoaderContents.REGION;

    private static final long GUARDS_PER_RESULT = 5;
    private static final long MIN_GUARDS = 50_000;
    private static final long MAX_GUARDS = 5_000_000;

    private static final List<String> NEAR_CACHE_KEYS = List.of(".near-cache", ".near-cache-max-entries");

    /**
     * Resolves the settings of a region.
     *
     * @param name the region's name without {@code hibernate.cache.region_prefix}
     * @throws CacheException if the failure policy needs a TTL and the region has none
     */
    public static RegionConfiguration resolve(
            RegionSettings hibernate, ConcordSettings store, String qualified, String name, RegionSettings.Kind kind) {
        boolean isTimestamps = kind == RegionSettings.Kind.TIMESTAMPS;
        boolean isGuards = name.equals(GUARDS);
        String cacheName = CacheDefinition.nameOfRegion(qualified);
        String alias = CacheDefinition.nameOfRegion(name);
        CacheDefinition definition = CacheResolver.merge(
                isGuards ? ofGuards(hibernate, qualified) : hibernate.definition(qualified, name, kind),
                CacheResolver.specifiedBy(DefinitionSource.APPLICATION, store, cacheName, alias));
        ReplacedCaches inherited = hibernate.inherited();
        if (inherited != null && !isTimestamps && !isGuards) {
            for (CacheDefinition limits : inherited.limitsOf(qualified)) {
                definition = CacheResolver.merge(definition, limits);
            }
        }
        if (hibernate.onUnavailable() == LockFailurePolicy.DEGRADE
                && !isTimestamps
                && !isGuards
                && !name.equals(LOADS)
                && definition.expiry().equals(ExpiryRule.ETERNAL)) {
            throw new CacheException("region " + qualified + " has no time to live, but with " + RegionSettings.PREFIX
                    + "on-unavailable=degrade stale entries may remain until they expire; set " + RegionSettings.PREFIX
                    + qualified + ".time-to-live, or " + RegionSettings.PREFIX + "time-to-live for all regions");
        }

        CacheSettings.Near near = store.cacheSettings(cacheName, alias).near();
        Long nearEntries = hibernate.nearEntries(qualified, name, kind);
        long nearOfResults = nearEntries != null ? nearEntries : near.on() ? near.maxEntries() : 0;
        return new RegionConfiguration(
                onHomeShard(new DefinitionRequest(CacheResolver.requestedBy(store, definition), false)),
                isGuards ? GUARDS_PER_RESULT * Math.min(nearOfResults, MAX_GUARDS) : nearOfResults,
                CacheResolver.specificKeys(store, cacheName, alias).stream()
                        .filter(key -> !isNearCacheKey(key) && (isTimestamps || !isSharedKey(key)))
                        .toList());
    }

    /** Guards need no TTL, because a result has its own. Their bound follows that of the default query region. */
    private static CacheDefinition ofGuards(RegionSettings hibernate, String qualified) {
        String results = RegionFactory.DEFAULT_QUERY_RESULTS_REGION_UNQUALIFIED_NAME;
        String prefix = qualified.substring(0, qualified.length() - GUARDS.length());
        long maxResults = hibernate
                .definition(prefix + results, results, RegionSettings.Kind.QUERY)
                .maxEntries();
        CacheDefinition unbounded = hibernate.definition(qualified, GUARDS, RegionSettings.Kind.TIMESTAMPS);
        return new CacheDefinition(
                unbounded.name(),
                ExpiryRule.ETERNAL,
                Math.clamp(GUARDS_PER_RESULT * Math.min(maxResults, MAX_GUARDS), MIN_GUARDS, MAX_GUARDS),
                CacheDefinition.UNBOUNDED,
                unbounded.attributes());
    }

    /**
     * Returns the request, completed with the server's settings. Blocks on a client.
     *
     * @throws CacheException if they ask for the region to be partitioned
     */
    public DefinitionRequest requestTo(CacheStore store) {
        return onHomeShard(request.withServerSettings(store));
    }

    private static DefinitionRequest onHomeShard(DefinitionRequest request) {
        try {
            return request.onHomeShard();
        } catch (ConfigurationException e) {
            throw new CacheException(e.getMessage(), e);
        }
    }

    private static boolean isNearCacheKey(String key) {
        return NEAR_CACHE_KEYS.stream().anyMatch(key::endsWith);
    }

    private static boolean isSharedKey(String key) {
        return Stream.of(CacheProperty.values()).anyMatch(property -> key.endsWith("." + property.key()));
    }
}
