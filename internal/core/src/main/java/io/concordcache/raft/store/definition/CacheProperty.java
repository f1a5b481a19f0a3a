package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.value.CacheDefinition;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A modifiable property of a {@link CacheDefinition}. An attribute such as {@code max-entries-from} records the origin
 * of its value. Arguments must not be null unless stated otherwise.
 */
public enum CacheProperty {
    /** The maximum number of entries. */
    MAX_ENTRIES("max-entries"),
    /** The maximum size of keys and values in bytes. */
    MAX_BYTES("max-bytes"),
    /** The expiry rule, or the application's expiry policy. */
    TIME_TO_LIVE("time-to-live");

    /** The attribute that records whether a cache's creator had a loader, or any node a writer; see {@link WriterAttribute}. */
    public static final String CREATED_WITH = "created-with";

    /** The attribute that records which setting decided whether a cache is partitioned; absent if none did. */
    public static final String PARTITIONED_FROM = "partitioned-from";

    private final String key;

    CacheProperty(String key) {
        this.key = key;
    }

    /** Returns the name of the setting, such as {@code max-entries}. */
    public String key() {
        return key;
    }

    private String attribute() {
        return key + "-from";
    }

    /** Returns a description of where the value came from; null if not recorded, as in caches created by 0.2.0. */
    public @Nullable String origin(CacheDefinition definition) {
        return definition.attributes().get(attribute());
    }

    /** Returns a copy of the definition with the given origin for this property; null removes the origin. */
    public CacheDefinition withOrigin(CacheDefinition definition, @Nullable String origin) {
        TreeMap<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.compute(attribute(), (name, before) -> origin);
        return new CacheDefinition(
                definition.name(), definition.expiry(), definition.maxEntries(), definition.maxBytes(), attributes);
    }

    /** Returns whether both definitions have the same value for this property, ignoring its origin. */
    public boolean isSame(CacheDefinition one, CacheDefinition other) {
        return switch (this) {
            case MAX_ENTRIES -> one.maxEntries() == other.maxEntries();
            case MAX_BYTES -> one.maxBytes() == other.maxBytes();
            case TIME_TO_LIVE ->
                one.expiry().equals(other.expiry()) && ExpiryAttribute.of(one).equals(ExpiryAttribute.of(other));
        };
    }

    /** Returns a copy of the target with this property's value and origin taken from the source. */
    public CacheDefinition copy(CacheDefinition source, CacheDefinition target) {
        TreeMap<String, String> attributes = new TreeMap<>(target.attributes());
        if (this == TIME_TO_LIVE && !ExpiryAttribute.of(source).equals(ExpiryAttribute.of(target))) {
            attributes.put(ExpiryAttribute.NAME, ExpiryAttribute.of(source));
        }
        CacheDefinition copy = new CacheDefinition(
                target.name(),
                (this == TIME_TO_LIVE ? source : target).expiry(),
                (this == MAX_ENTRIES ? source : target).maxEntries(),
                (this == MAX_BYTES ? source : target).maxBytes(),
                attributes);
        return withOrigin(copy, origin(source));
    }

    /** Returns the attributes other than origins and {@link #CREATED_WITH}, such as the key and value types. */
    public static Map<String, String> attributesWithoutOrigins(CacheDefinition definition) {
        Map<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.remove(CREATED_WITH);
        attributes.remove(PARTITIONED_FROM);
        for (CacheProperty property : values()) {
            attributes.remove(property.attribute());
        }
        return attributes;
    }
}
