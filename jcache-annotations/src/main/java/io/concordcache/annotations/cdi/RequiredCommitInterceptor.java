package io.concordcache.annotations.cdi;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Transactional;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/** Internal: reports a failed commit of a {@code REQUIRED} transaction, just outside the container's interceptor. */
@Transactional(Transactional.TxType.REQUIRED)
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 199)
public class RequiredCommitInterceptor implements Serializable {
    private static final long serialVersionUID = 1;

    private final CacheMethodsBean methods;

    @Inject
    public RequiredCommitInterceptor(CacheMethodsBean methods) {
        this.methods = methods;
    }

    @AroundInvoke
    public @Nullable Object call(InvocationContext context) throws Exception {
        return methods.observeCommit(context::proceed);
    }
}
