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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Resolves a cache's bounds, TTL and partitioning among the sources that specify them (ADR 16). Each source is a
 * {@link CacheDefinition} whose {@linkplain CacheProperty#origin origins} say which values it specifies. Has no side
 * effects.
 */
public final class CacheResolver {
    /** The origin of a value that {@code concord cache alter} has set. It takes no part in the resolution, but overrides its result. */
    public static final String ALTERED = "cache alter";

    /** The sources of a value, in increasing precedence. A stored origin starts with its source's label. */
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

        /** Returns the definition with this source as the origin of the property. */
        public CacheDefinition mark(CacheProperty property, CacheDefinition definition) {
            return property.withOrigin(definition, origin);
        }

        /** As {@link #mark(CacheProperty, CacheDefinition)}, with the name of the setting. */
        public CacheDefinition mark(CacheProperty property, CacheDefinition definition, String setting) {
            return property.withOrigin(definition, describe(setting));
        }

        /** As {@link #mark(CacheProperty, CacheDefinition, String)}, for a setting that names this one cache. */
        public CacheDefinition markByName(CacheProperty property, CacheDefinition definition, String setting) {
            return property.withOrigin(definition, OriginTags.byName(describe(setting)));
        }

        String describe(String setting) {
            return origin + " (" + setting + ")";
        }

        /** Returns the recorded source of the property, or null. */
        private static @Nullable Source of(CacheProperty property, CacheDefinition definition) {
            return ofOrigin(property.origin(definition));
        }

        static @Nullable Source ofOrigin(@Nullable String origin) {
            String recorded = Objects.requireNonNullElse(origin, "");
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

    /**
     * Returns the definition that a server's or an application's settings give a cache, including the built-in
     * defaults.
     */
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
        return PartitioningResolver.specifiedBy(source, settings, definition, aliases);
    }

    private static String origin(Source source, @Nullable EffectiveSetting setting, CacheProperty property) {
        if (setting == null) {
            return Source.DEFAULT.origin;
        }
        String place = setting.origin().toString();
        if (setting.key().indexOf(Glob.ANY) >= 0) {
            return source.describe(place);
        }
        return setting.key().equals(key(SettingTable.DEFAULT_CACHE, property))
                ? (source == Source.APPLICATION ? Source.APPLICATION_DEFAULT : source).describe(place)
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
                        configured(settings).filter(setting -> setting.key().equals(key(layer.pattern(), property))))
                .findFirst()
                .orElse(null);
    }

    private static String key(String pattern, CacheProperty property) {
        return SettingTable.CACHES + pattern + "." + property.key();
    }

    static Stream<EffectiveSetting> configured(ConcordSettings settings) {
        return settings.effective().stream().filter(setting -> setting.origin().source() != Origin.Source.DEFAULT);
    }

    /** Returns the full keys that are set for the cache by name or pattern, excluding {@code caches.default}. */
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

    /** Returns the base, overridden by those values of the other whose source has higher precedence. */
    public static CacheDefinition merge(CacheDefinition base, CacheDefinition other) {
        CacheDefinition merged = base;
        for (CacheProperty property : CacheProperty.values()) {
            if (Source.ofWanted(property, other).compareTo(Source.ofWanted(property, base)) > 0) {
                merged = property.copy(other, merged);
            }
        }
        return PartitioningResolver.merge(merged, other);
    }

    /** Returns the properties that some source specifies, excluding the built-in defaults. */
    public static List<CacheProperty> specified(CacheDefinition wanted) {
        return Arrays.stream(CacheProperty.values())
                .filter(property -> Source.ofWanted(property, wanted) != Source.DEFAULT)
                .toList();
    }

    /**
     * Returns the new definition of an existing cache when a node opens it.
     *
     * @param last the definition that nodes last requested
     * @param inForce the effective definition, which differs from {@code last} where the cache was altered
     */
    static CacheDefinition update(CacheDefinition last, CacheDefinition inForce, DefinitionRequest request) {
        CacheDefinition wanted = request.definition();
        CacheDefinition next = last;
        for (CacheProperty property : specified(wanted)) {
            Source source = Source.ofWanted(property, wanted);
            Source before = Source.of(property, last);
            boolean isAltered = !property.isSame(last, inForce);
            boolean replaces;
            if (before == null && evicts(property, inForce, wanted)) {
                replaces =
                        false; // release 0.2.0 recorded no origins, and ignored some of the settings that apply today
            } else if (isGeneral(property, wanted) && isProtected(property, last, inForce, wanted)) {
                replaces = false;
            } else if (source == Source.HIBERNATE || (request.isOwner() && source != Source.SERVER)) {
                replaces = true;
            } else if (before == null) {
                replaces = !isAltered && isDefault(property, last);
            } else {
                replaces = before.compareTo(source) <= 0 && (!isAltered || source == Source.APPLICATION);
            }
            if (replaces) {
                next = property.copy(wanted, next);
            }
        }
        return next;
    }

    /** Returns whether an application specifies the value for many caches, by a default or a pattern. */
    static boolean isGeneral(CacheProperty property, CacheDefinition wanted) {
        return switch (Source.ofWanted(property, wanted)) {
            case APPLICATION_DEFAULT, APPLICATION, HIBERNATE -> !OriginTags.isByName(property.origin(wanted));
            case DEFAULT, SERVER, COMMAND, CODE -> false;
        };
    }

    /** Returns whether a general setting must leave the value alone, because someone else may have chosen it. */
    private static boolean isProtected(
            CacheProperty property, CacheDefinition last, CacheDefinition inForce, CacheDefinition wanted) {
        String author = OriginTags.application(property.origin(last));
        if (author != null && author.equals(OriginTags.application(property.origin(wanted)))) {
            return false;
        }
        Source source = Source.ofWanted(property, wanted);
        Source before = Source.ofWanted(property, last);
        boolean isAltered = !property.isSame(last, inForce) || ALTERED.equals(property.origin(inForce));
        if (before != source) {
            boolean isOperators =
                    before == Source.COMMAND || (before == Source.SERVER && OriginTags.isByName(property.origin(last)));
            return isAltered || isOperators || before.compareTo(source) > 0;
        }
        // Without an author, a value from the same kind of setting counts as this application's earlier one.
        return author != null || !isGeneral(property, last) || (isAltered && source == Source.APPLICATION_DEFAULT);
    }

    /** Returns the specified properties whose effective value differs and has no recorded origin. */
    static List<CacheProperty> unresolved(CacheDefinition inForce, CacheDefinition wanted) {
        return specified(wanted).stream()
                .filter(property -> property.origin(inForce) == null && !property.isSame(inForce, wanted))
                .filter(property -> property.isSame(Amendment.asked(inForce), inForce)) // else it was altered
                .toList();
    }

    /** Without a recorded origin, any other value may have come from code. */
    private static boolean isDefault(CacheProperty property, CacheDefinition last) {
        return property.isSame(last, specifiedBy(Source.DEFAULT, ConcordSettings.defaults(), last.name()));
    }

    /** A TTL affects only later writes, but a lower bound evicts. */
    private static boolean evicts(CacheProperty property, CacheDefinition inForce, CacheDefinition wanted) {
        return switch (property) {
            case MAX_ENTRIES -> wanted.maxEntries() < inForce.maxEntries();
            case MAX_BYTES -> wanted.maxBytes() < inForce.maxBytes();
            case TIME_TO_LIVE -> false;
        };
    }
}
