package io.concordcache.annotations.cdi;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts the calls of annotated methods. Its priority is {@code LIBRARY_BEFORE} (1000), so it runs inside platform
 * interceptors such as transactions (200) and security, and outside application and fault tolerance interceptors.
 */
@CacheIntercepted
@Interceptor
@Priority(Interceptor.Priority.LIBRARY_BEFORE)
public class CacheInterceptor implements Serializable {
    private static final long serialVersionUID = 1;

    private final CacheMethodsBean methods;

    /** Called by the container. */
    @Inject
    public CacheInterceptor(CacheMethodsBean methods) {
        this.methods = methods;
    }

    /** Invokes the method, or returns its cached result. Called by the container. */
    @AroundInvoke
    public @Nullable Object call(InvocationContext context) throws Exception {
        return methods.call(context);
    }
}
