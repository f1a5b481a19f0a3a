package io.concordcache.annotations;

/**
 * Receives the outcomes of one method's calls. Called on any thread; implementations must be fast and must not throw.
 */
public interface MethodMeter {
    /** A meter that records nothing. */
    MethodMeter NONE = new MethodMeter() {};

    /** Records that a result or an exception was served from the cache. */
    default void hit() {}

    /** Records that a result was not in the cache, or that {@code skipGet} skipped the lookup. */
    default void miss() {}

    /** Records that a result, value or exception was stored. */
    default void put() {}

    /** Records the removal of one entry or of all entries. */
    default void removal() {}

    /** Records that the method returned null, which a JSR-107 cache cannot store. */
    default void nullResult() {}

    /** Records a failed cache operation, which may also have failed the call. */
    default void error() {}

    /**
     * Records that a call proceeded without its cache because the store was unavailable or too full to create the
     * cache.
     */
    default void fallback() {}
}
