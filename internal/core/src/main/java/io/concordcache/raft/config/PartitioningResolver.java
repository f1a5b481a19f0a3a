package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.definition.CacheProperty;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@link CacheResolver} that decides whether a cache is partitioned. The sources have the same precedence as for a
 * {@link CacheProperty}, but the value is fixed when the cache is created, so it takes no part in amendments. Has no side effects.
 */
public final class PartitioningResolver {
    /** The reason for refusing to partition the caches that need one log. */
    static final String HOME_ONLY = "Hibernate regions, sessions and feature flags stay on the home shard";

    private static final String MIGRATION = "export the cache, destroy it, and import it into a new one";

    private PartitioningResolver() {}

    /** Returns whether the name alone shows that the cache cannot be partitioned. */
    static boolean isHomeOnly(String cacheName) {
        return CacheDefinition.isRegion(cacheName) || CacheDefinition.isReserved(cacheName);
    }

    /** Adds what the settings specify. Defaults and patterns skip the caches that cannot be partitioned. */
    static CacheDefinition specifiedBy(
            DefinitionSource source, ConcordSettings settings, CacheDefinition definition, String... aliases) {
        if (source != DefinitionSource.SERVER && !(settings.node() instanceof ClientSettings)) {
            return definition;
        }
        String name = definition.name();
        return settings.matchingLayers(name, aliases)
                .filter(layer -> layer.isForOneCache() || !isHomeOnly(name))
                .flatMap(layer -> configured(settings, layer.pattern()))
                .findFirst()
                .map(setting -> with(definition, Boolean.parseBoolean(setting.shown()), origin(source, setting)))
                .orElse(definition);
    }

    private static Stream<EffectiveSetting> configured(ConcordSettings settings, String pattern) {
        return settings.configured().filter(setting -> setting.key().equals(key(pattern)));
    }

    private static String origin(DefinitionSource source, EffectiveSetting setting) {
        boolean isDefault =
                source == DefinitionSource.APPLICATION && setting.key().equals(key(SettingTable.DEFAULT_CACHE));
        return (isDefault ? DefinitionSource.APPLICATION_DEFAULT : source)
                .describe(setting.key() + ", " + setting.origin());
    }

    private static String key(String pattern) {
        return SettingTable.cacheKey(pattern, CacheSettingTable.PARTITIONED);
    }

    /** Returns the base, with the other's value if its source has higher precedence. */
    static CacheDefinition merge(CacheDefinition base, CacheDefinition other) {
        return source(other).compareTo(source(base)) > 0 ? with(base, other.isPartitioned(), origin(other)) : base;
    }

    /** Returns the definition with the value of a command, which overrides the settings. */
    public static CacheDefinition setByCommand(CacheDefinition definition, boolean partitioned) {
        return with(definition, partitioned, null);
    }

    /** Returns whether some source specifies the value. */
    static boolean isSpecified(CacheDefinition wanted) {
        return source(wanted) != DefinitionSource.DEFAULT;
    }

    /** A definition that is partitioned without an origin comes from a command. */
    private static DefinitionSource source(CacheDefinition definition) {
        return Objects.requireNonNullElse(
                DefinitionSource.ofOrigin(origin(definition)),
                definition.isPartitioned() ? DefinitionSource.COMMAND : DefinitionSource.DEFAULT);
    }

    private static @Nullable String origin(CacheDefinition definition) {
        return definition.attributes().get(CacheProperty.PARTITIONED_FROM);
    }

    private static CacheDefinition with(CacheDefinition definition, boolean partitioned, @Nullable String origin) {
        TreeMap<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.compute(CacheProperty.PARTITIONED_FROM, (name, before) -> origin);
        return new CacheDefinition(
                        definition.name(),
                        definition.expiry(),
                        definition.maxEntries(),
                        definition.maxBytes(),
                        attributes)
                .withPartitioned(partitioned);
    }

    /** Returns a warning if a source specifies another value than the existing cache has, otherwise null. */
    static @Nullable String conflict(CacheDefinition existing, CacheDefinition wanted) {
        if (!isSpecified(wanted) || existing.isPartitioned() == wanted.isPartitioned()) {
            return null;
        }
        return "Cache '" + existing.name() + "' is " + (existing.isPartitioned() ? "" : "not ") + "partitioned, so"
                + " partitioned = " + wanted.isPartitioned() + " from " + origin(wanted) + " is not applied: it is"
                + " fixed when a cache is created. To change it, " + MIGRATION;
    }

    /**
     * Returns the definition for a region, a session cache or a flag cache, whatever its name: without the partitioning that a default or
     * a pattern specifies.
     *
     * @throws ConfigurationException if a setting asks for it by the cache's name
     */
    public static CacheDefinition onHomeShard(CacheDefinition wanted) {
        String name = wanted.name();
        String origin = Objects.requireNonNullElse(origin(wanted), "");
        if (wanted.isPartitioned() && (isHomeOnly(name) || origin.contains("(" + key(name) + ", "))) {
            throw new ConfigurationException("the cache '" + name + "' cannot be partitioned: " + HOME_ONLY
                    + "; remove the setting from " + origin);
        }
        return with(wanted, false, null);
    }

    /**
     * Checks an existing cache that is to hold flags.
     *
     * @throws ConfigurationException if it is partitioned
     */
    public static void requireOnHomeShard(CacheDefinition existing) {
        if (existing.isPartitioned()) {
            throw new ConfigurationException("the cache '" + existing.name() + "' is partitioned, but " + HOME_ONLY
                    + "; use another name, or " + MIGRATION + " that is not partitioned");
        }
    }
}
