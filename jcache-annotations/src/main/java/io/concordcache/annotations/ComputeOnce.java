package io.concordcache.annotations;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Prevents cache stampedes on a {@code @CacheResult} method: of the concurrent calls that miss the same key, one runs
 * the method and the others wait for its result. Without this annotation each call runs the method, as JSR-107
 * specifies.
 *
 * <p>Waiting calls receive the cached result, or the exception of the call that ran the method. A call that is still
 * waiting at the deadline runs the method itself.
 *
 * <p>In this example, concurrent misses for one item call the service once in the whole cluster:
 *
 * <pre>
 * &#64;CacheResult
 * &#64;ComputeOnce(scope = ComputeOnce.Scope.CLUSTER)
 * public Quote quoteOnce(String item) {
 *     return askTheSlowService(item);
 * }
 * </pre>
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface ComputeOnce {
    /** Returns the scope within which calls wait for each other. */
    Scope scope() default Scope.JVM;

    /**
     * Returns the maximum wait in milliseconds, which must be positive and should exceed the method's longest run time.
     * After it, waiting calls run the method too, and with {@link Scope#CLUSTER} the lock of a crashed process expires.
     */
    long deadlineMillis() default 30_000;

    /** The scope within which calls wait for each other. */
    enum Scope {
        /** The threads of this process (more precisely, of this container). */
        JVM,
        /**
         * All processes that use the cache. One call per process competes for a lock, which is an entry for the key in
         * the cache {@code NAME.locks-DEADLINE}. The lock is acquired with {@code putIfAbsent} and released with
         * {@code remove}, or expires at the deadline. This works with any provider, and is as exclusive across
         * processes as the provider's {@code putIfAbsent}. Waiting calls poll every 5 to 50 ms. Not supported for
         * asynchronous methods.
         */
        CLUSTER
    }
}
