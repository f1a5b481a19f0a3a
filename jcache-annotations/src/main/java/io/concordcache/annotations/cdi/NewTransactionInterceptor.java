package io.concordcache.annotations.cdi;

import jakarta.annotation.Priority;
import jakarta.inject.Inject;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import jakarta.transaction.Transactional;
import java.io.Serializable;
import org.jspecify.annotations.Nullable;

/** Internal: reports the start of a {@code REQUIRES_NEW} transaction, just inside the container's interceptor. */
@Transactional(Transactional.TxType.REQUIRES_NEW)
@Interceptor
@Priority(Interceptor.Priority.PLATFORM_BEFORE + 201)
public class NewTransactionInterceptor implements Serializable {
    private static final long serialVersionUID = 1;

    private final CacheMethodsBean methods;

    @Inject
    public NewTransactionInterceptor(CacheMethodsBean methods) {
        this.methods = methods;
    }

    @AroundInvoke
    public @Nullable Object call(InvocationContext context) throws Exception {
        methods.joinTransaction();
        return context.proceed();
    }
}
