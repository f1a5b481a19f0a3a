package io.concordcache.raft.config;

import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Converts between a cache manager's URI as written and as {@code CacheManager.getURI()} returns it. Tools build MBean
 * names from the latter, in which some characters are separators or wildcards. One is Micrometer's
 * {@code JCacheMetrics}, whose failure would keep Spring Boot's Actuator from starting.
 */
public final class ManagerUri {
    private static final String ENCODED = ConcordUri.SCHEME + ":uri:";
    private static final Pattern UNFIT = Pattern.compile("[,=?*]");

    private ManagerUri() {}

    /**
     * Returns a form that is safe in MBean names: the URI itself if possible, else {@code concord:uri:} with the URI
     * percent-encoded.
     *
     * @param given the URI as written
     */
    public static URI encode(URI given) {
        String text = given.toString();
        if (!UNFIT.matcher(text).find()) {
            return given;
        }
        return URI.create(ENCODED
                + text.replace("%", "%25")
                        .replace(",", "%2C")
                        .replace("=", "%3D")
                        .replace("?", "%3F")
                        .replace("*", "%2A"));
    }

    /**
     * Returns the URI as it was written.
     *
     * @param either a URI in either form; any other is returned unchanged
     */
    public static URI decode(URI either) {
        String text = either.toString();
        if (!text.startsWith(ENCODED)) {
            return either;
        }
        try {
            // URLDecoder reads a plus as a space, but a URI does not.
            return URI.create(
                    URLDecoder.decode(text.substring(ENCODED.length()).replace("+", "%2B"), StandardCharsets.UTF_8));
        } catch (IllegalArgumentException e) {
            return either; // rejected later, when it is parsed
        }
    }
}
