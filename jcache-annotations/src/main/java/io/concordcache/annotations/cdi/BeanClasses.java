package io.concordcache.annotations.cdi;

import java.util.List;

/** The classes that the extensions add to an application. */
final class BeanClasses {
    private BeanClasses() {}

    static List<Class<?>> all() {
        return JtaPresence.hasJta()
                ? List.of(
                        CacheInterceptor.class,
                        CacheMethodsBean.class,
                        RequiredTransactionInterceptor.class,
                        NewTransactionInterceptor.class,
                        RequiredCommitInterceptor.class,
                        NewCommitInterceptor.class)
                : List.of(CacheInterceptor.class, CacheMethodsBean.class);
    }
}
