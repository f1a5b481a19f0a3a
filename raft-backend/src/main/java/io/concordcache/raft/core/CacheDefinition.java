package io.concordcache.raft.core;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What all replicas know of a cache.
 *
 * @param name unique among the caches that exist
 * @param expiry the standard expiry policy, {@link ExpiryRule#ETERNAL} when expiry is decided by the callers
 * @param maxEntries bound on the number of entries, {@link #UNBOUNDED} for none
 * @param maxBytes bound on the bytes of keys and values together, {@link #UNBOUNDED} for none
 * @param attributes what callers must agree on, opaque here (key type, value type, …)
 */
public record CacheDefinition(
        String name, ExpiryRule expiry, long maxEntries, long maxBytes, SortedMap<String, String> attributes) {
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private static final String FLAGS = "flags";
    private static final String SESSIONS = "spring-sessions";
    private static final String REGION_PREFIX = "hibernate:";

    public CacheDefinition {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a cache needs a name");
        }
        if (maxEntries < 1 || maxBytes < 1) {
            throw new IllegalArgumentException(
                    "the bounds of a cache must be positive: " + maxEntries + " entries, " + maxBytes + " bytes");
        }
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** A cache without expiry, bounds or attributes. */
    public static CacheDefinition named(String name) {
        return new CacheDefinition(name, ExpiryRule.ETERNAL, UNBOUNDED, UNBOUNDED, new TreeMap<>());
    }

    public boolean isBounded() {
        return maxEntries != UNBOUNDED || maxBytes != UNBOUNDED;
    }

    /**
     * Whether entries may be evicted to stay within {@code memory.max}. The default flag cache and the session caches never are, even
     * with bounds: 0.2.0 gave them the default bounds when code created one of them by name.
     */
    public boolean isEvictableForBudget() {
        return isBounded() && !isReserved(name);
    }

    /** Whether this is the name of the default flag cache or of a session cache, whose entries are the only copy. Not null. */
    public static boolean isReserved(String name) {
        return name.equals(FLAGS) || name.equals(SESSIONS) || name.startsWith(SESSIONS + "-");
    }

    /** The name of the cache that holds a Hibernate region. Not null. */
    public static String nameOfRegion(String qualifiedRegionName) {
        return REGION_PREFIX + qualifiedRegionName;
    }

    /** Whether this is the name of a cache that holds a Hibernate region. Not null. */
    public static boolean isRegion(String name) {
        return name.startsWith(REGION_PREFIX);
    }

    /** Whether this is the name of a cache that holds Hibernate's update timestamps, which never expire. Not null. */
    public static boolean isTimestampsRegion(String name) {
        return isRegion(name) && name.endsWith("default-update-timestamps-region");
    }
}
