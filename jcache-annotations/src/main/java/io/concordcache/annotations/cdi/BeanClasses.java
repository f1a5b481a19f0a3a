package io.concordcache.annotations.cdi;

import java.util.List;

/** The classes that the extensions add to an application. */
final class BeanClasses {
    private BeanClasses() {}

    static List<Class<?>> all() {
        return hasJta()
                ? List.of(
                        CacheInterceptor.class,
                        CacheMethodsBean.class,
                        RequiredTransactionInterceptor.class,
                        NewTransactionInterceptor.class,
                        RequiredCommitInterceptor.class,
                        NewCommitInterceptor.class)
                : List.of(CacheInterceptor.class, CacheMethodsBean.class);
    }

    static boolean hasJta() {
        try {
            Class.forName("jakarta.transaction.Transactional", false, BeanClasses.class.getClassLoader());
            return true;
        } catch (ClassNotFoundException e) {
            return false;
        }
    }
}
