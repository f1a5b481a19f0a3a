package io.concordcache.raft.config;

import java.util.Locale;
import java.util.regex.Pattern;

/**
 * Recognizes the environment variables and system properties that only the Spring Boot starter reads. A store that Hibernate or the
 * JCache provider opens in the same process must not reject them as unknown settings.
 */
final class StarterPropertyNames {
    /** Matches a name in lower case without punctuation, because Spring accepts several spellings. */
    private static final Pattern OWN =
            Pattern.compile("concord(hibernate.+|annotations.+|enabled|replicalag|sessionnamespace)");

    private static final Pattern PUNCTUATION = Pattern.compile("[._-]");
    private static final Pattern CACHE_VARIABLE = Pattern.compile("CONCORD_CACHES_(?!DEFAULT_).+");

    private StarterPropertyNames() {}

    static boolean isProperty(String name) {
        return OWN.matcher(PUNCTUATION.matcher(name).replaceAll("").toLowerCase(Locale.ROOT))
                .matches();
    }

    /** Only the starter lets a variable name a cache. */
    static boolean isVariable(String name) {
        return isProperty(name) || CACHE_VARIABLE.matcher(name).matches();
    }
}
