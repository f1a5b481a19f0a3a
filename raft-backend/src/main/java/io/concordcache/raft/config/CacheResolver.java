package io.concordcache.raft.config;

import io.concordcache.raft.core.Amendment;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.ExpiryRule;
import io.concordcache.raft.store.CacheProperty;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides a cache's bounds and TTL among the sources that specify them (ADR 16). Each source is a {@link CacheDefinition} whose
 * {@linkplain CacheProperty#origin origins} say which values it specifies. Pure.
 */
public final class CacheResolver {
    /** The origin of a value that {@code concord cache alter} has set. It takes no part in the resolution, but overrides its result. */
    public static final String ALTERED = "cache alter";

    /** Who specifies a value. A later one overrides an earlier one. The names begin the stored origins. */
    public enum Source {
        DEFAULT("default"),
        SERVER("server"),
        APPLICATION_DEFAULT("application default"),
        COMMAND("cache create"),
        APPLICATION("application"),
        HIBERNATE("Hibernate"),
        CODE("code");

        private final String origin;

        Source(String origin) {
            this.origin = origin;
        }

        /** The definition with this source as the origin of the value. */
        public CacheDefinition mark(CacheProperty property, CacheDefinition definition) {
            return property.withOrigin(definition, origin);
        }

        /** As {@link #mark(CacheProperty, CacheDefinition)}, with the name of the setting. */
        public CacheDefinition mark(CacheProperty property, CacheDefinition definition, String setting) {
            return property.withOrigin(definition, origin + " (" + setting + ")");
        }

        /** Null if it is not recorded. */
        private static @Nullable Source of(CacheProperty property, CacheDefinition definition) {
            String recorded = Objects.requireNonNullElse(property.origin(definition), "");
            return Arrays.stream(values())
                    .filter(source -> recorded.startsWith(source.origin))
                    .findFirst()
                    .orElse(null);
        }

        private static Source ofWanted(CacheProperty property, CacheDefinition wanted) {
            return Objects.requireNonNullElse(of(property, wanted), DEFAULT);
        }
    }

    private CacheResolver() {}

    /** What the settings of a server or an application give a cache, the built-in defaults included. */
    public static CacheDefinition specifiedBy(
            Source source, ConcordSettings settings, String cacheName, String... aliases) {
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
        return definition;
    }

    private static String origin(Source source, @Nullable EffectiveSetting setting, CacheProperty property) {
        if (setting == null) {
            return Source.DEFAULT.origin;
        }
        boolean isDefault =
                source == Source.APPLICATION && setting.key().equals(key(SettingTable.DEFAULT_CACHE, property));
        return (isDefault ? Source.APPLICATION_DEFAULT : source).origin + " (" + setting.origin() + ")";
    }

    /** Null if the built-in default applies. */
    private static @Nullable EffectiveSetting deciding(
            ConcordSettings settings, CacheProperty property, String cacheName, String... aliases) {
        return settings.limitingLayers(cacheName, aliases)
                .flatMap(layer ->
                        configured(settings).filter(setting -> setting.key().equals(key(layer.pattern(), property))))
                .findFirst()
                .orElse(null);
    }

    private static String key(String pattern, CacheProperty property) {
        return SettingTable.CACHES + pattern + "." + property.key();
    }

    private static Stream<EffectiveSetting> configured(ConcordSettings settings) {
        return settings.effective().stream().filter(setting -> setting.origin().source() != Origin.Source.DEFAULT);
    }

    /** Whether the cache gets this value from a setting that release 0.2.0 ignored. */
    public static boolean isNewlyEffective(ConcordSettings settings, String cacheName, CacheProperty property) {
        EffectiveSetting setting = deciding(settings, property, cacheName);
        return setting != null && setting.origin().isNewlyEffective();
    }

    /** The full keys that are set for the cache's name or a pattern, which leaves out {@code caches.default}. */
    public static List<String> specificKeys(ConcordSettings settings, String cacheName, String... aliases) {
        List<String> layers = settings.matchingLayers(cacheName, aliases)
                .filter(layer -> !layer.pattern().equals(SettingTable.DEFAULT_CACHE))
                .map(layer -> SettingTable.CACHES + layer.pattern())
                .toList();
        return configured(settings)
                .map(EffectiveSetting::key)
                .filter(key -> layers.contains(key.substring(0, Math.max(0, key.lastIndexOf('.')))))
                .toList();
    }

    /** The base, with those values of the other whose source has the higher precedence. */
    public static CacheDefinition merge(CacheDefinition base, CacheDefinition other) {
        CacheDefinition merged = base;
        for (CacheProperty property : CacheProperty.values()) {
            if (Source.ofWanted(property, other).compareTo(Source.ofWanted(property, base)) > 0) {
                merged = property.copy(other, merged);
            }
        }
        return merged;
    }

    /** The values that some source specifies, which leaves out the built-in defaults. */
    public static List<CacheProperty> specified(CacheDefinition wanted) {
        return Arrays.stream(CacheProperty.values())
                .filter(property -> Source.ofWanted(property, wanted) != Source.DEFAULT)
                .toList();
    }

    /**
     * What an existing cache becomes when a node opens it.
     *
     * @param last what nodes asked for last
     * @param inForce differs from that where the cache was altered
     */
    static CacheDefinition update(CacheDefinition last, CacheDefinition inForce, DefinitionRequest request) {
        CacheDefinition wanted = request.definition();
        CacheDefinition next = last;
        for (CacheProperty property : specified(wanted)) {
            Source source = Source.ofWanted(property, wanted);
            Source before = Source.of(property, last);
            boolean isAltered = !property.isSame(last, inForce);
            boolean replaces;
            if (source == Source.HIBERNATE || (request.isOwner() && source != Source.SERVER)) {
                boolean isUpgrade = before == null && request.newlyEffective().contains(property);
                replaces = !isUpgrade || (!isAltered && !evicts(property, last, wanted));
            } else if (before == null) {
                replaces = !isAltered && replacesDefaultWithoutLoss(property, last, wanted);
            } else {
                replaces = before.compareTo(source) <= 0 && (!isAltered || source == Source.APPLICATION);
            }
            if (replaces) {
                next = property.copy(wanted, next);
            }
        }
        return next;
    }

    /** The specified values that differ from those in force, whose origin is not recorded. */
    static List<CacheProperty> unresolved(CacheDefinition inForce, CacheDefinition wanted) {
        return specified(wanted).stream()
                .filter(property -> property.origin(inForce) == null && !property.isSame(inForce, wanted))
                .filter(property -> property.isSame(Amendment.asked(inForce), inForce)) // else it was altered
                .toList();
    }

    /** Without a recorded origin any other value may be of the code. A TTL counts only for later writes, but a lower bound evicts. */
    private static boolean replacesDefaultWithoutLoss(
            CacheProperty property, CacheDefinition last, CacheDefinition wanted) {
        return property.isSame(last, specifiedBy(Source.DEFAULT, ConcordSettings.defaults(), last.name()))
                && !evicts(property, last, wanted);
    }

    private static boolean evicts(CacheProperty property, CacheDefinition last, CacheDefinition wanted) {
        return switch (property) {
            case MAX_ENTRIES -> wanted.maxEntries() < last.maxEntries();
            case MAX_BYTES -> wanted.maxBytes() < last.maxBytes();
            case TIME_TO_LIVE -> false;
        };
    }
}
