package io.concordcache.hibernate.config;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.KnownSetting;
import io.concordcache.raft.config.Origin;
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

    private MisplacedSettings() {}

    /**
     * Returns a warning with the lines that replace them, unless they also reach the store, as system properties do.
     *
     * @param properties those of a session factory that names no store
     * @param store the settings of the default store
     */
    public static Optional<String> find(Map<String, Object> properties, ConcordSettings store) {
        List<String> names = new ArrayList<>();
        List<String> query = new ArrayList<>();
        List<String> lines = new ArrayList<>();
        candidates(properties).forEach((name, value) -> {
            String key = name.substring(PREFIX.length());
            String own = key.startsWith(HIBERNATE) ? key.substring(HIBERNATE.length()) : "";
            KnownSetting setting = settingOf(key);
            if ((SettingNames.GLOBAL.contains(own) || SettingNames.PER_REGION.contains(own))
                    && !properties.containsKey(RegionSettings.PREFIX + own)) {
                names.add(name);
                lines.add(RegionSettings.PREFIX + own + "=" + (own.equals(SettingNames.URI_KEY) ? "..." : value));
            } else if (setting != null && !isSet(store, key)) {
                names.add(name);
                query.add(encode(key) + "="
                        + (setting.isSecret()
                                ? "..."
                                : encode(String.valueOf(value).strip())));
            }
        });
        if (!query.isEmpty()) {
            lines.add(RegionSettings.PREFIX + "uri=concord:local?" + String.join("&", query));
        }
        return names.isEmpty()
                ? Optional.empty()
                : Optional.of("These properties have no effect among Hibernate's: " + String.join(", ", names)
                        + ". Replace them with:" + System.lineSeparator() + String.join(System.lineSeparator(), lines));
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
