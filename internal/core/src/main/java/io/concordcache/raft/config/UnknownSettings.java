package io.concordcache.raft.config;

import java.util.Collection;
import java.util.List;
import java.util.stream.Collectors;

/** Describes a setting that does not exist, with the known one that it may be a misspelling of. */
final class UnknownSettings {

    private UnknownSettings() {}

    /** Returns the error for an unknown key. */
    static ConfigurationException unknown(String key, Origin origin) {
        return unknown(key, origin, candidates(key));
    }

    static ConfigurationException unknown(String written, Origin origin, Collection<String> known) {
        String help = SpellingSuggester.suggest(written, known)
                .map(nearest -> "did you mean " + MessageText.quote(nearest) + "?")
                .orElseGet(() -> "the known settings are "
                        + known.stream().map(MessageText::shorten).collect(Collectors.joining(", ")));
        return unknown(written, origin, help);
    }

    static ConfigurationException unknown(String written, Origin origin, String help) {
        return new ConfigurationException(
                "unknown setting " + MessageText.quote(written) + " (" + origin + "); " + help);
    }

    /** Returns the keys that this one may be a misspelling of: those of the cache that it names, or else all. */
    static List<String> candidates(String key) {
        String cache = key.startsWith(SettingTable.CACHES) ? SettingTable.cacheIn(key) : "";
        return cache.isEmpty() || cache.length() > CacheNames.MAX_BYTES
                ? SettingTable.keys(SettingTable.DEFAULT_CACHE)
                : SettingTable.CACHE.stream()
                        .map(setting -> SettingTable.cacheKey(cache, setting))
                        .toList();
    }
}
