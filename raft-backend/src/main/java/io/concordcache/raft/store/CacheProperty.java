package io.concordcache.raft.store;

import io.concordcache.raft.core.CacheDefinition;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A part of a {@link CacheDefinition} that can change. An attribute such as {@code max-entries-from} records where its value came from.
 * Immutable; no argument may be null unless it says so.
 */
public enum CacheProperty {
    /** The bound on entries. */
    MAX_ENTRIES("max-entries"),
    /** The bound on bytes. */
    MAX_BYTES("max-bytes"),
    /** The expiry rule, or the application's expiry policy. */
    TIME_TO_LIVE("time-to-live");

    /** The attribute that says whether a cache's creator had a loader or a writer. Like an origin it only informs. */
    public static final String CREATED_WITH = "created-with";

    private static final String EXPIRY = "expiry";
    private static final String BY_RULE = "by rule";

    private final String key;

    CacheProperty(String key) {
        this.key = key;
    }

    /** The name of its setting, such as {@code max-entries}. */
    public String key() {
        return key;
    }

    private String attribute() {
        return key + "-from";
    }

    /** Where the value came from, in words; null if that is not recorded, as in caches that 0.2.0 created. */
    public @Nullable String origin(CacheDefinition definition) {
        return definition.attributes().get(attribute());
    }

    /** The definition with another origin of this value; null removes it. */
    public CacheDefinition withOrigin(CacheDefinition definition, @Nullable String origin) {
        TreeMap<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.compute(attribute(), (name, before) -> origin);
        return new CacheDefinition(
                definition.name(), definition.expiry(), definition.maxEntries(), definition.maxBytes(), attributes);
    }

    /** Whether both have the same value, from whichever origin. */
    public boolean isSame(CacheDefinition one, CacheDefinition other) {
        return switch (this) {
            case MAX_ENTRIES -> one.maxEntries() == other.maxEntries();
            case MAX_BYTES -> one.maxBytes() == other.maxBytes();
            case TIME_TO_LIVE ->
                one.expiry().equals(other.expiry()) && policy(one).equals(policy(other));
        };
    }

    /** The target with this value, and its origin, from the source. */
    public CacheDefinition copy(CacheDefinition source, CacheDefinition target) {
        TreeMap<String, String> attributes = new TreeMap<>(target.attributes());
        if (this == TIME_TO_LIVE && !policy(source).equals(policy(target))) {
            attributes.put(EXPIRY, policy(source));
        }
        CacheDefinition copy = new CacheDefinition(
                target.name(),
                (this == TIME_TO_LIVE ? source : target).expiry(),
                (this == MAX_ENTRIES ? source : target).maxEntries(),
                (this == MAX_BYTES ? source : target).maxBytes(),
                attributes);
        return withOrigin(copy, origin(source));
    }

    /** The attributes that are no origins, such as the types. */
    public static Map<String, String> attributesWithoutOrigins(CacheDefinition definition) {
        Map<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.remove(CREATED_WITH);
        for (CacheProperty property : values()) {
            attributes.remove(property.attribute());
        }
        return attributes;
    }

    private static String policy(CacheDefinition definition) {
        return definition.attributes().getOrDefault(EXPIRY, BY_RULE);
    }
}
