package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of an environment variable that misses its cache, because the cache's name has capitals or punctuation and no property
 * spells it. Thread-safe.
 */
final class CacheVariableCheck {
    private static final Logger LOG = LoggerFactory.getLogger(CacheVariableCheck.class);

    private final Map<String, CachePropertyName> variables;
    private final ConcordSettings settings;
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    /** @param variables the cache settings in the environment, by the names of their variables */
    CacheVariableCheck(Map<String, CachePropertyName> variables, ConcordSettings settings) {
        this.variables = variables;
        this.settings = settings;
    }

    /** Logs once for each variable that misses this cache. */
    void check(String cache) {
        variables.forEach((variable, property) -> {
            String key = new CachePropertyName(cache, property.setting()).key();
            if (CachePropertyName.uniform(cache).equals(CachePropertyName.uniform(property.cache()))
                    && settings.origin(key).isEmpty()
                    && reported.add(key)) {
                LOG.warn(
                        "The environment variable {} has no effect on cache '{}', whose name it cannot spell; set"
                                + " concord.{} in the application's properties, which the variable then overrides",
                        variable,
                        cache,
                        key);
            }
        });
    }
}
