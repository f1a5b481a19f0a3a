package io.concordcache.jcache;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.marshal.HibernateCacheClasses;
import io.concordcache.raft.settings.MemberSettings;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Recognizes the lookups by which {@code hibernate-jcache} keeps its regions in a cache manager, and warns once. Thread-safe. */
final class HibernateJCacheDetector {
    private static final String FACTORY = "org.hibernate.cache.jcache.internal.JCacheRegionFactory";

    /** Hibernate looks up its regions at startup, so later lookups need not pay for a stack walk. */
    private static final int MAX_LOOKUPS = 5_000;

    /** Leaves room for proxies around the manager. */
    private static final int MAX_FRAMES = 16;

    private final AtomicInteger remaining = new AtomicInteger(isOnClassPath() ? MAX_LOOKUPS : 0);
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final boolean isShared;

    HibernateJCacheDetector(ConcordSettings settings) {
        isShared = !(settings.node() instanceof MemberSettings member
                && member.cluster() == null
                && member.listen() == null);
    }

    private static boolean isOnClassPath() {
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), HibernateJCacheDetector.class.getClassLoader());
        return loader.getResource(FACTORY.replace('.', '/') + ".class") != null;
    }

    /** Returns the cache as its caller may use it. Is also told of a lookup that has found none. */
    <K, V> @Nullable Cache<K, V> onLookup(@Nullable Cache<K, V> cache) {
        return isCaller() && isShared && cache != null ? InvalidatingRegion.of(cache) : cache;
    }

    private boolean isCaller() {
        if (remaining.get() <= 0) {
            return false;
        }
        boolean isHibernate = StackWalker.getInstance()
                .walk(frames -> frames.limit(MAX_FRAMES)
                        .anyMatch(frame -> frame.getClassName().equals(FACTORY)));
        if (!isHibernate) {
            remaining.decrementAndGet();
        } else if (!hasWarned.getAndSet(true)) {
            LoggerFactory.getLogger(HibernateJCacheDetector.class).warn(HibernateCacheClasses.HIBERNATE_JCACHE_ADVICE);
        }
        return isHibernate;
    }
}
