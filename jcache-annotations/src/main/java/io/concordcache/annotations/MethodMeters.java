package io.concordcache.annotations;

import javax.cache.annotation.CacheMethodDetails;

/** Creates a meter for each method. A CDI bean of this type replaces the built-in counters. */
@FunctionalInterface
public interface MethodMeters {
    /**
     * Returns the meter for a method, never null. Called on the thread of the method's first call, once for each target
     * class.
     */
    MethodMeter meterOf(CacheMethodDetails<?> method);
}
