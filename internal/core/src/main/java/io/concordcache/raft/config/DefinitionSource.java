package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.store.definition.CacheProperty;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The sources of a value, in increasing precedence. A stored origin starts with its source's label. */
public enum DefinitionSource {
    DEFAULT("default"),
    SERVER("server"),
    APPLICATION_DEFAULT("application default"),
    COMMAND("cache create"),
    APPLICATION("application"),
    HIBERNATE("Hibernate"),
    CODE("code");

    final String origin;

    DefinitionSource(String origin) {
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
    static @Nullable DefinitionSource of(CacheProperty property, CacheDefinition definition) {
        return ofOrigin(property.origin(definition));
    }

    static @Nullable DefinitionSource ofOrigin(@Nullable String origin) {
        String recorded = Objects.requireNonNullElse(origin, "");
        return Arrays.stream(values())
                .filter(source -> recorded.startsWith(source.origin))
                .findFirst()
                .orElse(null);
    }

    static DefinitionSource ofWanted(CacheProperty property, CacheDefinition wanted) {
        return Objects.requireNonNullElse(of(property, wanted), DEFAULT);
    }
}
