package io.concordcache.jcache;

import io.concordcache.raft.marshal.HibernateCacheClasses;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.LoggerFactory;

/** Warns once if {@code hibernate-jcache} keeps its regions in a cache manager. Thread-safe. */
final class HibernateJCacheDetector {
    private static final String FACTORY = "org.hibernate.cache.jcache.internal.JCacheRegionFactory";

    /** Hibernate looks up its regions at startup, so later lookups need not pay for a stack walk. */
    private static final int MAX_LOOKUPS = 5_000;

    /** Leaves room for proxies around the manager. */
    private static final int MAX_FRAMES = 16;

    private final AtomicInteger remaining = new AtomicInteger(isOnClassPath() ? MAX_LOOKUPS : 0);

    private static boolean isOnClassPath() {
        ClassLoader loader = Objects.requireNonNullElse(
                Thread.currentThread().getContextClassLoader(), HibernateJCacheDetector.class.getClassLoader());
        return loader.getResource(FACTORY.replace('.', '/') + ".class") != null;
    }

    /** Checks who is looking up a cache. */
    void onLookup() {
        if (remaining.get() <= 0) {
            return;
        }
        boolean isHibernate = StackWalker.getInstance()
                .walk(frames -> frames.limit(MAX_FRAMES)
                        .anyMatch(frame -> frame.getClassName().equals(FACTORY)));
        if (!isHibernate) {
            remaining.decrementAndGet();
        } else if (remaining.getAndSet(0) > 0) {
            LoggerFactory.getLogger(HibernateJCacheDetector.class).warn(HibernateCacheClasses.HIBERNATE_JCACHE_ADVICE);
        }
    }
}
