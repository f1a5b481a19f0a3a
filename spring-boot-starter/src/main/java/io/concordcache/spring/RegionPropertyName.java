package io.concordcache.spring;

import io.concordcache.hibernate.config.SettingNames;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a property {@code concord.hibernate.REGION.SETTING}, parsed from the text in its source, as a {@link CachePropertyName} is.
 *
 * @param region a name or a kind, as it was written
 */
record RegionPropertyName(String region, String setting) {
    private static final Pattern NAME = Pattern.compile("(?i)concord\\.hibernate\\.(.+)\\.([^.]+)");

    /** Returns null if the name is not a region's setting. */
    static @Nullable RegionPropertyName parse(String name) {
        Matcher parts = NAME.matcher(name.replaceAll("\\.?\\[", ".").replace("]", ""));
        if (!parts.matches()) {
            return null;
        }
        return SettingNames.PER_REGION.stream()
                .filter(setting -> CachePropertyName.uniform(setting).equals(CachePropertyName.uniform(parts.group(2))))
                .findFirst()
                .map(setting -> new RegionPropertyName(parts.group(1), setting))
                .orElse(null);
    }

    /** Returns the key without the prefix {@code concord.hibernate.}. */
    String key() {
        return region + "." + setting;
    }
}
