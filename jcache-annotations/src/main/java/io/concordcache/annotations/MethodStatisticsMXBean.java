package io.concordcache.annotations;

/**
 * The statistics of one method since its first call, registered in the domain {@code io.concordcache.annotations}.
 * Thread-safe.
 */
public interface MethodStatisticsMXBean {
    /** Returns the method as {@code package.Class.method(package.Type)}. */
    String getMethod();

    /** Returns the name of the method's cache. */
    String getCacheName();

    /** Returns the number of calls served from the cache, including cached exceptions. */
    long getHits();

    /** Returns the number of {@code @CacheResult} calls not served from the cache. */
    long getMisses();

    /** Returns the number of results, values and exceptions stored. */
    long getPuts();

    /** Returns the number of removals; removing all entries counts as one. */
    long getRemovals();

    /** Returns the number of null results, which are not cached. */
    long getNullResults();

    /** Returns the number of failed cache operations. */
    long getErrors();

    /**
     * Returns the number of calls that proceeded without their cache because the store was unavailable or too full to
     * create the cache.
     */
    default long getFallbacks() {
        return 0;
    }
}
