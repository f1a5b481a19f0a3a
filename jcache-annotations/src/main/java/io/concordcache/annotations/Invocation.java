package io.concordcache.annotations;

import org.jspecify.annotations.Nullable;

/** The continuation of an intercepted call. */
@FunctionalInterface
public interface Invocation {
    /** Runs the method and returns its result, which may be null. Propagates the method's exception. */
    @Nullable
    Object proceed() throws Exception;
}
