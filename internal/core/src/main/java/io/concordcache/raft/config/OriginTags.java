package io.concordcache.raft.config;

import org.jspecify.annotations.Nullable;

/**
 * The tags at the end of a stored origin, as in {@code application (URI) (by name) (set by shop)}. Release 0.3.0 writes
 * none, and ignores them because they are in parentheses.
 */
final class OriginTags {
    private static final String BY_NAME = " (by name)";
    private static final String SET_BY = " (set by ";

    private OriginTags() {}

    /** Tags a setting that names one cache. */
    static String byName(String origin) {
        return origin + BY_NAME;
    }

    static boolean isByName(@Nullable String origin) {
        return origin != null && origin.contains(BY_NAME);
    }

    /** Adds the last tag. */
    static String setBy(String origin, String application) {
        return origin + SET_BY + MessageText.line(application) + ")";
    }

    /** Returns the application that set the value; null if unknown. */
    static @Nullable String application(@Nullable String origin) {
        if (origin == null || !origin.contains(SET_BY) || !origin.endsWith(")")) {
            return null;
        }
        return origin.substring(origin.indexOf(SET_BY) + SET_BY.length(), origin.length() - 1);
    }
}
