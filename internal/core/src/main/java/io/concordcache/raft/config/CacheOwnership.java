package io.concordcache.raft.config;

import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.OwnerAttribute;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Gives a cache to the first application with a name that uses it, and refuses it to all others. See
 * docs/adr/0064-separate-applications.md.
 */
public final class CacheOwnership {
    /** For a cache that all applications may use. Neither records nor checks an owner. */
    public static final CacheOwnership NONE = new CacheOwnership(null);

    private static final Pattern LOCKS = Pattern.compile(".*\\.locks-\\d+");

    private final @Nullable String application;

    private CacheOwnership(@Nullable String application) {
        this.application = application;
    }

    /** Returns the rule for a node that uses a cache under this name, which is empty if it has none. */
    public static CacheOwnership of(String application) {
        return new CacheOwnership(application);
    }

    /** Returns whether annotated methods lock the keys of another cache in this one. Whoever may use that cache needs the locks. */
    public static boolean holdsLocks(String cacheName) {
        return LOCKS.matcher(cacheName).matches();
    }

    /** Returns the definition with which this application creates a cache. */
    public CacheDefinition mark(CacheDefinition definition) {
        String name = definition.name();
        return application == null
                        || CacheDefinition.isFlags(name)
                        || CacheDefinition.isRegion(name)
                        || holdsLocks(name)
                ? definition
                : OwnerAttribute.withDefault(definition, application);
    }

    /** Returns whether the cache belongs to this application or to none. */
    public boolean admits(CacheDefinition cache) {
        String owner = OwnerAttribute.of(cache);
        return application == null || owner.isEmpty() || owner.equals(application);
    }

    /**
     * Checks that this application may use the cache.
     *
     * @throws ConfigurationException if it belongs to another one; the message gives the remedies
     */
    public void check(CacheDefinition cache) {
        if (application == null || admits(cache)) {
            return;
        }
        String owner = MessageText.line(OwnerAttribute.of(cache));
        boolean isSessions = CacheDefinition.isReserved(cache.name());
        throw new ConfigurationException("the " + (isSessions ? "session " : "") + "cache '" + cache.name()
                + "' belongs to the application '" + owner + "', but this application "
                + (application.isEmpty() ? "has no name" : "is '" + MessageText.line(application) + "'")
                + "; to keep them separate, "
                + (isSessions
                        ? "give this application its own concord.session.namespace"
                        : "give this application's cache another name")
                + ". To share the " + (isSessions ? "sessions and logins" : "cache")
                + ", or if the application was renamed, set " + SettingTable.PROPERTY_PREFIX
                + SettingTable.cacheKey(cache.name(), CacheSettingTable.APPLICATION) + "=" + owner);
    }

    /**
     * Records this application with a cache that has no owner, and returns the cache as it is then. Blocks only in that case. Of
     * concurrent claims, one succeeds.
     *
     * @throws ConfigurationException if the cache belongs to another application
     * @throws StoreException if the store does not respond
     */
    public CacheInfo claim(CacheStore store, CacheInfo cache) {
        CacheInfo now = mark(cache.definition()).equals(cache.definition()) ? cache : record(store, cache);
        check(now.definition());
        return now;
    }

    private CacheInfo record(CacheStore store, CacheInfo cache) {
        String name = cache.definition().name();
        try {
            return Definitions.change(store, name, this::mark, () -> Definitions.self(store, "application"))
                    .now();
        } catch (RequestRejectedException e) {
            switch (e.reason()) {
                case NO_SUCH_CACHE -> {} // its next use finds that out
                case FORBIDDEN, STORE_FULL ->
                    LoggerFactory.getLogger(CacheOwnership.class)
                            .warn(
                                    "Cache '{}' is not reserved for the application '{}', so other applications can use it too: {}",
                                    name,
                                    application,
                                    e.getMessage());
                default -> throw e;
            }
            return cache;
        }
    }
}
