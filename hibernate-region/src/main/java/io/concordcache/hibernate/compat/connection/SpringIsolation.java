package io.concordcache.hibernate.compat.connection;

import io.concordcache.hibernate.compat.reflect.Members;
import io.concordcache.hibernate.compat.reflect.SpringCoupling;
import java.lang.reflect.Member;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.jspecify.annotations.Nullable;

/** Reads the isolation level of this thread's Spring transaction, which costs no round trip. Thread-safe. */
public final class SpringIsolation {
    private static final String FIND_BY_ID =
            "org.springframework.data.jpa.repository.support.SimpleJpaRepository.findById";

    private final @Nullable Member name;
    private final @Nullable Member level;
    private final @Nullable Member readOnly;

    public SpringIsolation(ClassLoaderService classes) {
        name = SpringCoupling.TRANSACTION_NAME.find(classes);
        level = SpringCoupling.ISOLATION_LEVEL.find(classes);
        readOnly = SpringCoupling.IS_READ_ONLY.find(classes);
    }

    /** Returns null for the default level, and without Spring. */
    public @Nullable Integer level() {
        return level == null ? null : (Integer) Members.get(level, level.getDeclaringClass());
    }

    /** Returns whether a Spring Data repository has begun the transaction just for its {@code findById}. */
    public boolean isSingleFind() {
        return name != null && FIND_BY_ID.equals(Members.get(name, name.getDeclaringClass()));
    }

    public boolean isReadOnly() {
        return readOnly != null && Boolean.TRUE.equals(Members.get(readOnly, readOnly.getDeclaringClass()));
    }
}
