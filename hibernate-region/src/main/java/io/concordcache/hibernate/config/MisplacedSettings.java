package io.concordcache.hibernate.config;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.Origin;
import io.concordcache.raft.config.SpellingSuggester;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Finds the properties {@code concord.*} among Hibernate's, where they have no effect. */
public final class MisplacedSettings {
    private static final String PREFIX = "concord.";
    private static final String HIBERNATE = "hibernate.";
    private static final String SERVERS = "servers=";
    private static final String URI = RegionSettings.PREFIX + SettingNames.URI_KEY;
    private static final String STORE = RegionSettings.PREFIX + "store";

    private MisplacedSettings() {}

    /**
     * Returns a warning with the lines that replace them, unless they also reach the store, as system properties do.
     *
     * @param properties those of a session factory
     * @param store the settings of its store
     */
    public static Optional<String> find(Map<String, Object> properties, ConcordSettings store) {
        List<String> names = new ArrayList<>();
        List<String> query = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        candidates(properties).forEach((name, value) -> {
            String key = corrected(name.substring(PREFIX.length()));
            String own = key.startsWith(HIBERNATE) ? key.substring(HIBERNATE.length()) : "";
            KnownSetting setting = settingOf(key);
            if ((SettingNames.GLOBAL.contains(own) || SettingNames.PER_REGION.contains(own))
                    && !properties.containsKey(RegionSettings.PREFIX + own)) {
                names.add(name);
                lines.add(RegionSettings.PREFIX + own + "=" + (own.equals(SettingNames.URI_KEY) ? "..." : value));
            } else if (setting != null && !isSet(store, key) && properties.get(STORE) == null) {
                names.add(name);
                query.add(encode(key) + "="
                        + (setting.isSecret()
                                ? "..."
                                : encode(String.valueOf(value).strip().replaceAll(",\\s+", ","))));
            }
        });
        if (!query.isEmpty()) {
            lines.add(uriLine(properties.get(URI), query));
        }
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("These properties have no effect among Hibernate's: " + String.join(", ", names)
                        + ". Replace them with:" + System.lineSeparator() + String.join(System.lineSeparator(), lines));
    }

    /** Does not repeat a given URI, which may hold a secret. */
    private static String uriLine(@Nullable Object given, List<String> query) {
        String servers = query.stream()
                .filter(each -> each.startsWith(SERVERS))
                .findFirst()
                .orElse(null);
        String base = "concord:local";
        if (given != null) {
            base = "<your URI>";
        } else if (servers != null) {
            query.remove(servers);
            base = "concord://" + servers.substring(SERVERS.length());
        }
        String separator = String.valueOf(given).contains("?") ? "&" : "?";
        return URI + "=" + base + (query.isEmpty() ? "" : separator + String.join("&", query));
    }

    /** Returns what to do about an unknown key under {@code hibernate.cache.concord.}; empty unless it is a setting of the store. */
    static String adviceFor(String key) {
        if (key.equals("servers")) {
            return "; to use servers, set " + URI + "=concord://host:port,host:port";
        }
        return settingOf(key) == null ? "" : "; this setting of the store belongs in the query of " + URI;
    }

    /** Corrects the spelling of the keys whose loss gives each instance a private cache. Other unknown keys may be the application's own. */
    private static String corrected(String key) {
        return settingOf(key) != null
                ? key
                : SpellingSuggester.suggest(key, List.of("servers", "members"))
                        .filter(known -> Math.abs(known.length() - key.length()) <= 2)
                        .orElse(key);
    }

    /** Despite their declared type, Hibernate's properties may have any keys. */
    private static Map<String, Object> candidates(Map<?, ?> properties) {
        Map<String, Object> candidates = new TreeMap<>();
        properties.forEach((key, value) -> {
            if (key instanceof String name
                    && name.startsWith(PREFIX)
                    && value != null
                    && System.getProperty(name) == null) {
                candidates.put(name, value);
            }
        });
        return candidates;
    }

    private static @Nullable KnownSetting settingOf(String key) {
        boolean isOfCache = key.startsWith("caches.");
        return (isOfCache ? KnownSetting.ofCaches() : KnownSetting.ofNode())
                .stream()
                        .filter(each -> isOfCache ? key.endsWith("." + each.key()) : key.equals(each.key()))
                        .findFirst()
                        .orElse(null);
    }

    private static boolean isSet(ConcordSettings store, String key) {
        return store.origin(key)
                .filter(origin -> origin.source() != Origin.Source.DEFAULT)
                .isPresent();
    }

    /** Keeps the characters of addresses and paths readable. */
    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("%3A", ":")
                .replace("%2C", ",")
                .replace("%2F", "/");
    }
}
