package io.concordcache.admin;

import io.concordcache.raft.config.CacheNames;
import io.concordcache.raft.config.DefinitionSource;
import io.concordcache.raft.config.Durations;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.ExpiryAttribute;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats cache definitions for the command line and the HTTP API.
 */
public final class CacheText {
    private CacheText() {}

    /**
     * Returns the definition of a cache for keys and values of any type.
     *
     * @param maxEntries null for no bound
     * @param maxBytes the bound on keys and values; null for no bound
     * @param timeToLive the TTL after creation or update; null for no expiry
     * @throws IllegalArgumentException if the name or a bound is invalid
     */
    public static CacheDefinition definition(
            String name, @Nullable Long maxEntries, @Nullable Long maxBytes, @Nullable Duration timeToLive) {
        ExpiryRule rule = timeToLive == null
                ? ExpiryRule.ETERNAL
                : new ExpiryRule(
                        Expiry.after(timeToLive.toMillis()), Expiry.UNCHANGED, Expiry.after(timeToLive.toMillis()));
        CacheDefinition definition = new CacheDefinition(
                CacheNames.check(name),
                rule,
                maxEntries == null ? CacheDefinition.UNBOUNDED : maxEntries,
                maxBytes == null ? CacheDefinition.UNBOUNDED : maxBytes,
                new TreeMap<>(Map.of(
                        "key-type",
                        "java.lang.Object",
                        "value-type",
                        "java.lang.Object",
                        ExpiryAttribute.NAME,
                        ExpiryAttribute.BY_RULE)));
        definition = source(maxEntries).mark(CacheProperty.MAX_ENTRIES, definition);
        definition = source(maxBytes).mark(CacheProperty.MAX_BYTES, definition);
        return source(timeToLive).mark(CacheProperty.TIME_TO_LIVE, definition);
    }

    private static DefinitionSource source(@Nullable Object given) {
        return given == null ? DefinitionSource.DEFAULT : DefinitionSource.COMMAND;
    }

    /**
     * Parses a non-negative duration in the syntax of {@link Durations}.
     *
     * @throws IllegalArgumentException if the text is invalid; the message shows the syntax
     */
    public static Duration duration(String text) {
        try {
            Duration duration = Durations.parseMillis(text);
            if (duration.isNegative()) {
                throw new IllegalArgumentException("is negative");
            }
            return duration;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "'" + text
                            + "' is not a valid duration; write a number with a unit, for example 250ms, 30s, 5m, 2h or 1d",
                    e);
        }
    }

    /** Describes a cache's expiry for a table, such as {@code 10m}, {@code 30m idle}, {@code none} or {@code custom}. */
    public static String timeToLive(CacheDefinition definition) {
        if (!ExpiryAttribute.isByRule(definition)) {
            return "custom";
        }
        ExpiryRule rule = definition.expiry();
        if (!Stream.of(rule.onAccess(), rule.onUpdate())
                .allMatch(later -> later.equals(Expiry.UNCHANGED) || later.equals(rule.onCreation()))) {
            return "custom";
        }
        if (rule.onCreation().equals(Expiry.ETERNAL)) {
            return "none";
        }
        return Durations.print(Duration.ofMillis(rule.onCreation().millis()))
                + (rule.onAccess().equals(Expiry.UNCHANGED) ? "" : " idle");
    }

    /** Formats an expiry as {@code never}, {@code unchanged} or a duration. */
    public static String shown(Expiry expiry) {
        if (expiry.equals(Expiry.ETERNAL)) {
            return "never";
        }
        return expiry.equals(Expiry.UNCHANGED)
                ? "unchanged"
                : Duration.ofMillis(expiry.millis()).toString();
    }
}
