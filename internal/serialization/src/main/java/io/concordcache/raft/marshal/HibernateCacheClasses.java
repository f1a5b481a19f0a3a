package io.concordcache.raft.marshal;

/** Recognizes the classes that hibernate-jcache stores in a cache. */
public final class HibernateCacheClasses {
    /** Takes the place of the class filter's advice, because allowing the classes of Hibernate's own cache entries would hide the problem. */
    public static final String HIBERNATE_JCACHE_ADVICE =
            "hibernate-jcache locks entries only within one JVM, so it gets no hits from a shared store,"
                    + " where they could be stale. Use Concord's region factory instead: add concord-hibernate-region, and set"
                    + " hibernate.cache.region.factory_class=concord (see docs/migration.md)";

    private HibernateCacheClasses() {}

    /** Returns whether a class is one of Hibernate's own cache keys or entries. The cache manager's one warning of hibernate-jcache covers them all. */
    public static boolean isOfHibernateCache(Class<?> type) {
        return type.getName().startsWith("org.hibernate.cache.");
    }
}
