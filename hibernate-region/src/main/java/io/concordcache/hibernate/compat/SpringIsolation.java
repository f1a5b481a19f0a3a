package io.concordcache.hibernate.compat;

import java.lang.reflect.Member;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.registry.classloading.spi.ClassLoadingException;
import org.jspecify.annotations.Nullable;

/** Reads the isolation level of this thread's Spring transaction, which costs no round trip. Thread-safe. */
public final class SpringIsolation {
    private static final String MANAGER = "org.springframework.transaction.support.TransactionSynchronizationManager";

    private final @Nullable Member level;
    private final @Nullable Member readOnly;

    public SpringIsolation(ClassLoaderService classes) {
        level = find(classes, "getCurrentTransactionIsolationLevel/0");
        readOnly = find(classes, "isCurrentTransactionReadOnly/0");
    }

    private static @Nullable Member find(ClassLoaderService classes, String signature) {
        try {
            return Members.require(classes.classForName(MANAGER), signature);
        } catch (ClassLoadingException | IllegalStateException withoutSpring) {
            return null;
        }
    }

    /** Returns null for the default level, and without Spring. */
    public @Nullable Integer level() {
        return level == null ? null : (Integer) Members.get(level, level.getDeclaringClass());
    }

    public boolean isReadOnly() {
        return readOnly != null && Boolean.TRUE.equals(Members.get(readOnly, readOnly.getDeclaringClass()));
    }
}
