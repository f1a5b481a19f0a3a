package io.concordcache.hibernate.compat;

import io.concordcache.hibernate.compat.reflect.Coupling;
import io.concordcache.hibernate.compat.reflect.Proxies;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.hibernate.cache.spi.CacheImplementor;
import org.hibernate.cache.spi.access.CachedDomainDataAccess;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.hibernate.metamodel.spi.MappingMetamodelImplementor;
import org.hibernate.persister.entity.EntityPersister;
import org.jspecify.annotations.Nullable;

/**
 * Extends the application's evictions to the query results that hold the same rows, and JPA's {@code evictAll} to all regions. It decorates the
 * factory's {@code Cache}, because no region learns of the eviction of an entity that only query results hold. Thread-safe.
 */
public final class EvictionDecorator implements Proxies.Advice {
    /** Receives the application's evictions. */
    public interface Listener {
        /** Follows an eviction from the tables with these names in SQL, or from all if that is null. */
        void afterEviction(@Nullable Set<String> tables);
    }

    private final SessionFactoryImplementor factory;
    private final Consumer<String> outdate;
    private final Listener listener;

    private EvictionDecorator(SessionFactoryImplementor factory, Consumer<String> outdate, Listener listener) {
        this.listener = listener;
        this.factory = factory;
        this.outdate = outdate;
    }

    /**
     * Decorates the factory's cache, unless that has been done.
     *
     * @param outdate outdates the results that read a table, given by its name in SQL
     */
    public static void install(SessionFactoryImplementor factory, Consumer<String> outdate, Listener listener) {
        if (!Proxies.isProxy(factory.getCache())) {
            Proxies.decorate(
                    Coupling.FACTORY_CACHE.member(), factory, new EvictionDecorator(factory, outdate, listener));
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // identity is meant
    public @Nullable Object around(String method, Object[] arguments, Proxies.Invocation invocation) throws Throwable {
        CacheImplementor cache = (CacheImplementor) invocation.target();
        if (method.equals("evictAll") || method.equals("evictAllRegions")) {
            cache.evictAllRegions();
            listener.afterEviction(null);
            return null;
        }
        Object result = invocation.proceed();
        switch (method) {
            case "evict", "evictEntityData", "evictCollectionData", "evictRegion" -> {
                if (invocation.arguments() == null) {
                    cache.evictQueryRegions();
                    listener.afterEviction(null);
                } else {
                    Set<String> tables = tablesOf(method, arguments[0]);
                    tables.forEach(outdate);
                    listener.afterEviction(tables);
                }
            }
            case "unwrap" -> {
                if (result == cache && ((Class<?>) arguments[0]).isInterface()) {
                    return factory.getCache();
                }
            }
            default -> {}
        }
        return result;
    }

    private Set<String> tablesOf(String method, Object subject) {
        MappingMetamodelImplementor model = factory.getMappingMetamodel();
        String name = subject instanceof Class<?> type ? type.getName() : subject.toString();
        Set<String> tables = new TreeSet<>();
        switch (method) {
            case "evictCollectionData" ->
                add(model.getCollectionDescriptor(name).getCollectionSpaces(), tables);
            case "evictRegion" -> {
                model.forEachEntityDescriptor(entity -> {
                    if (isIn(name, entity.getCacheAccessStrategy())) {
                        add(entity.getQuerySpaces(), tables);
                    }
                });
                model.forEachCollectionDescriptor(collection -> {
                    if (isIn(name, collection.getCacheAccessStrategy())) {
                        add(collection.getCollectionSpaces(), tables);
                    }
                });
            }
            default -> {
                EntityPersister root = model.getEntityDescriptor(
                        model.getEntityDescriptor(name).getRootEntityName());
                root.getSubclassEntityNames()
                        .forEach(each -> add(model.getEntityDescriptor(each).getQuerySpaces(), tables));
            }
        }
        return tables;
    }

    private static boolean isIn(String region, @Nullable CachedDomainDataAccess access) {
        return access != null && access.getRegion().getName().equals(region);
    }

    private static void add(Object[] spaces, Set<String> tables) {
        Stream.of(spaces).map(String::valueOf).forEach(tables::add);
    }
}
