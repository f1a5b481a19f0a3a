package io.concordcache.raft.core.value;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The replicated configuration of a cache. Immutable; no component may be null.
 *
 * @param name unique among existing caches; not empty
 * @param expiry the standard expiry policy; {@link ExpiryRule#ETERNAL} if callers choose the TTL
 * @param maxEntries the maximum number of entries, or {@link #UNBOUNDED}; positive
 * @param maxBytes the maximum total size of keys and values, or {@link #UNBOUNDED}; positive
 * @param attributes metadata that callers must agree on, such as key and value types; opaque to the store
 */
public record CacheDefinition(
        String name, ExpiryRule expiry, long maxEntries, long maxBytes, SortedMap<String, String> attributes) {
    public static final long UNBOUNDED = Long.MAX_VALUE;

    private static final String PARTITIONED = "partitioned";
    private static final String FLAGS = "flags";
    private static final String SESSIONS = "spring-sessions";
    private static final String REGION_PREFIX = "hibernate:";

    public CacheDefinition {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("cache name must not be empty");
        }
        if (maxEntries < 1 || maxBytes < 1) {
            throw new IllegalArgumentException(
                    "the bounds of a cache must be positive: " + maxEntries + " entries, " + maxBytes + " bytes");
        }
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    /** Returns a definition without expiry, bounds or attributes. */
    public static CacheDefinition named(String name) {
        return new CacheDefinition(name, ExpiryRule.ETERNAL, UNBOUNDED, UNBOUNDED, new TreeMap<>());
    }

    /** Returns whether the entries are spread over the shards. It is fixed when the cache is created. */
    public boolean isPartitioned() {
        return attributes.containsKey(PARTITIONED);
    }

    /** Returns a copy that is partitioned, or not. */
    public CacheDefinition withPartitioned(boolean partitioned) {
        TreeMap<String, String> changed = new TreeMap<>(attributes);
        changed.compute(PARTITIONED, (attribute, before) -> partitioned ? "true" : null);
        return new CacheDefinition(name, expiry, maxEntries, maxBytes, changed);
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

    /**
     * Returns whether the name is that of the default flag cache or of a session cache, whose entries cannot be
     * reloaded.
     */
    public static boolean isReserved(String name) {
        return isFlags(name) || isSessions(name);
    }

    static boolean isSessions(String name) {
        return name.equals(SESSIONS) || name.startsWith(SESSIONS + "-");
    }

    /** Returns false if annotated methods cannot use a cache of this name. */
    public static boolean mayHoldResults(String name) {
        return !isRegion(name) && !isReserved(name);
    }

    /** Returns whether the name is that of the default flag cache. */
    public static boolean isFlags(String name) {
        return name.equals(FLAGS);
    }

    /** Returns the name of the cache that holds a Hibernate region. */
    public static String nameOfRegion(String qualifiedRegionName) {
        return REGION_PREFIX + qualifiedRegionName;
    }

    /** Returns whether the name is that of a cache that holds a Hibernate region. */
    public static boolean isRegion(String name) {
        return name.startsWith(REGION_PREFIX);
    }

    /** Returns whether the name is that of a cache that holds Hibernate's update timestamps, which never expire. */
    public static boolean isTimestampsRegion(String name) {
        return isRegion(name) && name.endsWith("default-update-timestamps-region");
    }
}
