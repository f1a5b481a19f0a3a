package io.concordcache.raft.store.definition;

import io.concordcache.raft.core.value.CacheDefinition;
import java.util.TreeMap;

/** The attribute that names the application to which a cache belongs. Once set, it never changes. */
public final class OwnerAttribute {
    private static final String NAME = "application";

    private OwnerAttribute() {}

    /** Returns the application's name; empty if none is recorded. */
    public static String of(CacheDefinition definition) {
        return definition.attributes().getOrDefault(NAME, "");
    }

    /** Returns the definition with this owner, unless it has one or the name is empty. */
    public static CacheDefinition withDefault(CacheDefinition definition, String application) {
        if (application.isEmpty()) {
            return definition;
        }
        TreeMap<String, String> attributes = new TreeMap<>(definition.attributes());
        attributes.putIfAbsent(NAME, application);
        return new CacheDefinition(
                definition.name(), definition.expiry(), definition.maxEntries(), definition.maxBytes(), attributes);
    }
}
