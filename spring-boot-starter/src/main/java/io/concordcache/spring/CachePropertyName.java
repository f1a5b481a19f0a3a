package io.concordcache.spring;

import io.concordcache.raft.config.KnownSetting;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The name of a property {@code concord.caches.NAME.SETTING}, parsed from the text in its source. Spring's own parser drops punctuation and
 * ignores case, which would confuse the names of caches.
 *
 * @param cache a name or a pattern, as it was written
 */
record CachePropertyName(String cache, KnownSetting setting) {
    private static final Pattern SEPARATOR = Pattern.compile("[.\\[]");
    private static final Pattern PREFIX = Pattern.compile("(?i)concord\\.caches(?:\\.?\\[(.+)]|\\.([^\\[].*))");

    /** Returns null if the name is not a cache setting. */
    static @Nullable CachePropertyName parse(String name) {
        Matcher separator = SEPARATOR.matcher(name);
        while (separator.find()) {
            int end = separator.start();
            Matcher start = PREFIX.matcher(name.substring(0, end));
            String rest = uniform(name.substring(end));
            for (KnownSetting setting : KnownSetting.ofCaches()) {
                if (start.matches() && uniform(setting.key()).equals(rest)) {
                    return new CachePropertyName(start.group(1) != null ? start.group(1) : start.group(2), setting);
                }
            }
        }
        return null;
    }

    /** Normalizes a name, so that all its spellings are equal. */
    static String uniform(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N}*]", "");
    }

    /** Returns the key without the prefix {@code concord.}. */
    String key() {
        return "caches." + cache + "." + setting.key();
    }
}
