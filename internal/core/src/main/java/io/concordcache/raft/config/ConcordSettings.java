package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.marshal.ClassFilter;
import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.settings.StoreSettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The parsed and validated configuration of a cache manager.
 *
 * @param node the settings of the member or client
 * @param caches the layers of cache settings, most specific first; the last is the default, which applies to every
 *     cache
 * @param serializationAllow {@code serialization.allow}: patterns of classes allowed in keys and values
 * @param serializationFilter {@code serialization.filter}: which other classes are allowed
 * @param singleNodeFilter {@code serialization.single-node}
 * @param maxDepth {@code serialization.max-depth}
 * @param effective the effective values with their origins: all of the node and the default layer, and those that are
 *     set in other layers
 * @param application the name that all instances of the application share; empty if unknown
 */
public record ConcordSettings(
        StoreSettings node,
        List<CacheSettingsLayer> caches,
        List<String> serializationAllow,
        FilterMode serializationFilter,
        SingleNodeFilterMode singleNodeFilter,
        int maxDepth,
        List<EffectiveSetting> effective,
        String application) {

    public ConcordSettings {
        caches = List.copyOf(caches);
        serializationAllow = List.copyOf(serializationAllow);
        effective = List.copyOf(effective);
    }

    /**
     * Resolves the settings of one cache. Each value comes from the most specific layer that sets it: the cache's name,
     * then the matching patterns, those with more characters besides {@code *} first, then {@code caches.default}.
     *
     * @param cacheName the name of the cache, which need not exist
     * @param aliases further names by which layers match the same cache
     */
    public CacheSettings cacheSettings(String cacheName, String... aliases) {
        List<CacheSettingsLayer> layers = matchingLayers(cacheName, aliases).toList();
        List<CacheSettingsLayer> limiting = limitingLayers(cacheName, aliases).toList();
        Duration timeToLive = first(limiting, CacheSettingsLayer::timeToLive);
        return new CacheSettings(
                Objects.requireNonNullElse(first(limiting, CacheSettingsLayer::maxEntries), CacheSettings.UNLIMITED),
                Objects.requireNonNullElse(first(limiting, CacheSettingsLayer::maxBytes), CacheSettings.UNLIMITED),
                CacheSettingsLayer.NO_TIME_TO_LIVE.equals(timeToLive) ? null : timeToLive,
                first(layers, CacheSettingsLayer::statistics),
                first(layers, CacheSettingsLayer::management),
                Objects.requireNonNull(first(layers, CacheSettingsLayer::readLevel)),
                new CacheSettings.Near(
                        Objects.requireNonNull(first(layers, CacheSettingsLayer::nearCache)),
                        Objects.requireNonNull(first(layers, CacheSettingsLayer::nearCacheMaxEntries)),
                        Objects.requireNonNull(first(layers, CacheSettingsLayer::nearCacheMaxStaleness))),
                Objects.requireNonNull(first(layers, CacheSettingsLayer::compression)),
                Objects.requireNonNull(first(layers, CacheSettingsLayer::compressionThreshold)),
                Objects.requireNonNull(first(layers, CacheSettingsLayer::refreshAfter)),
                Objects.requireNonNull(first(layers, CacheSettingsLayer::marshaller)));
    }

    /** Returns the names of the caches that are {@code declared}. Hibernate, sessions and feature flags create their own. */
    public List<String> declaredCaches() {
        return caches.stream()
                .filter(CacheSettingsLayer::isForOneCache)
                .map(CacheSettingsLayer::pattern)
                .filter(name ->
                        !CacheDefinition.isRegion(name) && !CacheDefinition.isReserved(name) && isDeclared(name))
                .toList();
    }

    boolean isDeclared(String cacheName) {
        return isEnabled(CacheSettingTable.DECLARED, matchingLayers(cacheName));
    }

    /** Returns the name under which this node uses a cache; empty if it has none. */
    public String applicationOf(String cacheName) {
        return firstSet(CacheSettingTable.APPLICATION, matchingLayers(cacheName))
                .orElse(application)
                .strip();
    }

    /** Returns whether a cache manager lists this cache without having opened it, although it belongs to no application. */
    public boolean isDiscoverable(String cacheName) {
        return isEnabled(CacheSettingTable.DISCOVERABLE, matchingLayers(cacheName));
    }

    /** Returns whether a cache manager may list any cache that only other nodes have opened. */
    public boolean listsUnopenedCaches() {
        return !application.isBlank()
                || firstSet(CacheSettingTable.APPLICATION, caches.stream()).isPresent()
                || caches.stream().anyMatch(layer -> isEnabled(CacheSettingTable.DISCOVERABLE, Stream.of(layer)));
    }

    private boolean isEnabled(Setting<Boolean> setting, Stream<CacheSettingsLayer> layers) {
        return firstSet(setting, layers).filter(Boolean::parseBoolean).isPresent();
    }

    /** Returns the value in the first layer that sets it. */
    private Optional<String> firstSet(Setting<?> setting, Stream<CacheSettingsLayer> layers) {
        return layers.map(layer -> SettingTable.cacheKey(layer.pattern(), setting))
                .flatMap(key -> configured().filter(each -> each.key().equals(key)))
                .map(EffectiveSetting::shown)
                .findFirst();
    }

    /**
     * Returns the class filter for the keys and values of one cache.
     *
     * @param types the declared key and value types, and others that the application names for this cache
     */
    public ClassFilter classFilter(Class<?>... types) {
        return ClassFilter.of(filterMode(), serializationAllow, types);
    }

    /**
     * Returns the effective filter mode. A single node without a port holds only what this JVM wrote, so by default it
     * only warns.
     */
    public FilterMode filterMode() {
        boolean alone = node instanceof MemberSettings member && member.cluster() == null && member.listen() == null;
        return alone && serializationFilter == FilterMode.DEFAULT && singleNodeFilter == SingleNodeFilterMode.WARN
                ? FilterMode.WARN
                : serializationFilter;
    }

    /** Returns the maximum size of a stored value in bytes. */
    public int maxValueBytes() {
        return node.limits().valueBytes();
    }

    /** Returns the origin of a full key such as {@code durability}; empty if the key is not effective. */
    public Optional<Origin> origin(String key) {
        return effective.stream()
                .filter(each -> each.key().equals(key))
                .map(EffectiveSetting::origin)
                .findFirst();
    }

    /** Returns the effective configuration, one line per value with its origin. Secrets are masked. */
    public String describe() {
        StringBuilder out = new StringBuilder();
        for (EffectiveSetting each : effective) {
            out.append(each.key())
                    .append(" = ")
                    .append(each.shown().isEmpty() ? "(empty)" : each.shown())
                    .append("  (")
                    .append(each.origin())
                    .append(")\n");
        }
        return out.toString();
    }

    /** Returns a copy with this {@link #application}. */
    public ConcordSettings withApplication(String name) {
        return new ConcordSettings(
                node, caches, serializationAllow, serializationFilter, singleNodeFilter, maxDepth, effective, name);
    }

    /**
     * Returns the layers that may bound or expire a cache. {@code caches.default} never does so for flags and sessions,
     * and no layer does for Hibernate's timestamps.
     */
    Stream<CacheSettingsLayer> limitingLayers(String cacheName, String... aliases) {
        if (CacheDefinition.isTimestampsRegion(cacheName)) {
            return Stream.empty();
        }
        return matchingLayers(cacheName, aliases)
                .filter(layer ->
                        !layer.pattern().equals(SettingTable.DEFAULT_CACHE) || !CacheDefinition.isReserved(cacheName));
    }

    /** Returns the layers that match the cache, most specific first. */
    Stream<CacheSettingsLayer> matchingLayers(String cacheName, String... aliases) {
        return caches.stream()
                .filter(layer -> layer.matches(cacheName) || Stream.of(aliases).anyMatch(layer::matches));
    }

    private static <T> @Nullable T first(
            List<CacheSettingsLayer> layers, Function<CacheSettingsLayer, @Nullable T> component) {
        for (CacheSettingsLayer layer : layers) {
            T value = component.apply(layer);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    Stream<EffectiveSetting> configured() {
        return effective().stream().filter(setting -> setting.origin().source() != Origin.Source.DEFAULT);
    }
}
