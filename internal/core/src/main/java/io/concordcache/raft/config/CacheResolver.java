package io.concordcache.raft.config;

import io.concordcache.raft.access.Glob;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.definition.CacheProperty;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a cache's bounds, TTL and partitioning among the sources that specify them (ADR 16). Each source is a
 * {@link CacheDefinition} whose {@linkplain CacheProperty#origin origins} say which values it specifies. Has no side
 * effects.
 */
public final class CacheResolver {
    /** The origin of a value that {@code concord cache alter} has set. It takes no part in the resolution, but overrides its result. */
    public static final String ALTERED = "cache alter";

    private CacheResolver() {}

    /**
     * Returns the definition that a server's or an application's settings give a cache, including the built-in
     * defaults.
     */
    public static CacheDefinition specifiedBy(
            DefinitionSource source, ConcordSettings settings, String cacheName, String... aliases) {
        CacheSettings values = settings.cacheSettings(cacheName, aliases);
        Duration timeToLive = values.timeToLive();
        Expiry expiry = timeToLive == null ? null : Expiry.after(timeToLive.toMillis());
        CacheDefinition definition = new CacheDefinition(
                cacheName,
                expiry == null ? ExpiryRule.ETERNAL : new ExpiryRule(expiry, Expiry.UNCHANGED, expiry),
                values.maxEntries(),
                values.maxBytes(),
                new TreeMap<>());
        for (CacheProperty property : CacheProperty.values()) {
            definition = property.withOrigin(
                    definition, origin(source, deciding(settings, property, cacheName, aliases), property));
        }
        return PartitioningResolver.specifiedBy(source, settings, definition, aliases);
    }

    private static String origin(DefinitionSource source, @Nullable EffectiveSetting setting, CacheProperty property) {
        if (setting == null) {
            return DefinitionSource.DEFAULT.origin;
        }
        String place = setting.origin().toString();
        if (setting.key().indexOf(Glob.ANY) >= 0) {
            return source.describe(place);
        }
        return setting.key().equals(key(SettingTable.DEFAULT_CACHE, property))
                ? (source == DefinitionSource.APPLICATION ? DefinitionSource.APPLICATION_DEFAULT : source)
                        .describe(place)
                : OriginTags.byName(source.describe(place));
    }

    /** Records the application's name, if it has one, in the origins of the values that it specifies. */
    public static CacheDefinition requestedBy(ConcordSettings settings, CacheDefinition wanted) {
        String application = settings.application();
        if (application.isEmpty()) {
            return wanted;
        }
        CacheDefinition tagged = wanted;
        for (CacheProperty property : specified(wanted)) {
            String origin = Objects.requireNonNull(property.origin(wanted));
            tagged = property.withOrigin(tagged, OriginTags.setBy(origin, application));
        }
        return tagged;
    }

    /** Returns the setting that decides the property, or null if the built-in default applies. */
    private static @Nullable EffectiveSetting deciding(
            ConcordSettings settings, CacheProperty property, String cacheName, String... aliases) {
        return settings.limitingLayers(cacheName, aliases)
                .flatMap(layer ->
                        settings.configured().filter(setting -> setting.key().equals(key(layer.pattern(), property))))
                .findFirst()
                .orElse(null);
    }

    private static String key(String pattern, CacheProperty property) {
        return SettingTable.CACHES + pattern + "." + property.key();
    }

    /** Returns the full keys that are set for the cache by name or pattern, excluding {@code caches.default}. */
    public static List<String> specificKeys(ConcordSettings settings, String cacheName, String... aliases) {
        List<String> layers = settings.matchingLayers(cacheName, aliases)
                .filter(layer -> !layer.pattern().equals(SettingTable.DEFAULT_CACHE))
                .map(layer -> SettingTable.CACHES + layer.pattern())
                .toList();
        return settings.configured()
                .map(EffectiveSetting::key)
                .filter(key -> layers.contains(key.substring(0, Math.max(0, key.lastIndexOf('.')))))
                .toList();
    }

    /** Returns the base, overridden by those values of the other whose source has higher precedence. */
    public static CacheDefinition merge(CacheDefinition base, CacheDefinition other) {
        CacheDefinition merged = base;
        for (CacheProperty property : CacheProperty.values()) {
            if (DefinitionSource.ofWanted(property, other).compareTo(DefinitionSource.ofWanted(property, base)) > 0) {
                merged = property.copy(other, merged);
            }
        }
        return PartitioningResolver.merge(merged, other);
    }

    /** Returns the properties that some source specifies, excluding the built-in defaults. */
    public static List<CacheProperty> specified(CacheDefinition wanted) {
        return Arrays.stream(CacheProperty.values())
                .filter(property -> DefinitionSource.ofWanted(property, wanted) != DefinitionSource.DEFAULT)
                .toList();
    }

    /** Returns whether an application specifies the value for many caches, by a default or a pattern. */
    static boolean isGeneral(CacheProperty property, CacheDefinition wanted) {
        return switch (DefinitionSource.ofWanted(property, wanted)) {
            case APPLICATION_DEFAULT, APPLICATION, HIBERNATE -> !OriginTags.isByName(property.origin(wanted));
            case DEFAULT, SERVER, COMMAND, CODE -> false;
        };
    }

    /** Returns whether a general setting must leave the value alone, because someone else may have chosen it. */
    static boolean isProtected(
            CacheProperty property, CacheDefinition last, CacheDefinition inForce, CacheDefinition wanted) {
        String author = OriginTags.application(property.origin(last));
        if (author != null && author.equals(OriginTags.application(property.origin(wanted)))) {
            return false;
        }
        DefinitionSource source = DefinitionSource.ofWanted(property, wanted);
        DefinitionSource before = DefinitionSource.ofWanted(property, last);
        boolean isAltered = !property.isSame(last, inForce) || ALTERED.equals(property.origin(inForce));
        if (before != source) {
            boolean isOperators = before == DefinitionSource.COMMAND
                    || (before == DefinitionSource.SERVER && OriginTags.isByName(property.origin(last)));
            return isAltered || isOperators || before.compareTo(source) > 0;
        }
        // Without an author, a value from the same kind of setting counts as this application's earlier one.
        return author != null
                || !isGeneral(property, last)
                || (isAltered && source == DefinitionSource.APPLICATION_DEFAULT);
    }

    /** Returns the specified properties whose effective value differs and has no recorded origin. */
    static List<CacheProperty> unresolved(CacheDefinition inForce, CacheDefinition wanted) {
        return specified(wanted).stream()
                .filter(property -> property.origin(inForce) == null && !property.isSame(inForce, wanted))
                .filter(property -> property.isSame(Amendment.asked(inForce), inForce)) // else it was altered
                .toList();
    }

    /** Without a recorded origin, any other value may have come from code. */
    static boolean isDefault(CacheProperty property, CacheDefinition last) {
        return property.isSame(last, specifiedBy(DefinitionSource.DEFAULT, SettingsLoader.defaults(), last.name()));
    }

    /** A TTL affects only later writes, but a lower bound evicts. */
    static boolean evicts(CacheProperty property, CacheDefinition inForce, CacheDefinition wanted) {
        return switch (property) {
            case MAX_ENTRIES -> wanted.maxEntries() < inForce.maxEntries();
            case MAX_BYTES -> wanted.maxBytes() < inForce.maxBytes();
            case TIME_TO_LIVE -> false;
        };
    }
}
