package io.concordcache.spring;

import java.util.concurrent.Callable;

/** Runs code with another context class loader. */
final class ContextLoaders {
    private ContextLoaders() {}

    static <T> T call(ClassLoader loader, Callable<T> code) throws Exception {
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        Thread.currentThread().setContextClassLoader(loader);
        try {
            return code.call();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }
}
