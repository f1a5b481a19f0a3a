package io.concordcache.hibernate.config;

import java.util.Objects;

/** Finds the class loader that identifies the current thread's application. Usable without Hibernate on the class path. */
public final class ApplicationLoader {
    private ApplicationLoader() {}

    public static ClassLoader current() {
        return Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), ApplicationLoader.class.getClassLoader());
    }
}
