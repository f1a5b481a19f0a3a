package io.concordcache.spring.session;

import io.concordcache.raft.config.CacheSettings;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.store.memory.NearBounds;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.springframework.core.env.PropertyResolver;

/**
 * Where an application keeps its sessions.
 *
 * @param cache the name of the session cache
 * @param application the name under which this application uses that cache; empty if it has none
 * @param near the bounds of a client's near cache; null for none
 */
record SessionSettings(
        String cache, String application, @Nullable NearBounds near) {
    static final String NAMESPACE = "concord.session.namespace";
    static final String DEFAULT_CACHE = "spring-sessions";

    /** Needs no quoting in an access file, a URL or a shell. */
    private static final Pattern VALID_NAMESPACE = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");

    /**
     * @param settings null for no near cache
     * @throws ConfigurationException if the namespace is invalid
     */
    static SessionSettings of(PropertyResolver properties, @Nullable ConcordSettings settings) {
        String cache = cacheName(properties.getProperty(NAMESPACE));
        String name = properties.getProperty("spring.application.name", "").strip();
        CacheSettings.Near near =
                settings == null ? null : settings.cacheSettings(cache).near();
        return new SessionSettings(
                cache,
                settings == null ? name : settings.withApplication(name).applicationOf(cache),
                near != null && near.on() ? new NearBounds(near.maxEntries(), near.maxStaleness()) : null);
    }

    /** An empty namespace is an error, because an unset variable must not make applications share their logins. */
    private static String cacheName(@Nullable String namespace) {
        if (namespace == null) {
            return DEFAULT_CACHE;
        }
        if (!VALID_NAMESPACE.matcher(namespace.strip()).matches()) {
            throw new ConfigurationException(
                    NAMESPACE + " is '" + namespace + "', which is not a valid namespace;"
                            + " use 1 to 64 ASCII letters, digits, '.', '_' or '-', starting with a letter or a digit, as in 'shop'");
        }
        return DEFAULT_CACHE + "-" + namespace.strip();
    }
}
