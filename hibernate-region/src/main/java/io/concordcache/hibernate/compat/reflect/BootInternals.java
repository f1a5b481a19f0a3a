package io.concordcache.hibernate.compat.reflect;

import java.util.List;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.hibernate.boot.internal.SessionFactoryOptionsBuilder;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.registry.selector.spi.StrategySelectionException;
import org.hibernate.boot.registry.selector.spi.StrategySelector;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.internal.SessionFactoryServiceRegistryFactoryImpl;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.SessionFactoryServiceRegistryFactory;
import org.jspecify.annotations.Nullable;

/** The internal classes that the selection of the region factory needs. */
public final class BootInternals {
    /** The name of the region factory that caches nothing. */
    public static final String NO_CACHE = "org.hibernate.cache.internal.NoCachingRegionFactory";

    /** The name of the region factory of {@code hibernate-jcache}. */
    public static final String JCACHE = "org.hibernate.cache.jcache.internal.JCacheRegionFactory";

    private BootInternals() {}

    /** Returns the class that a name, class or instance denotes, if it is or extends {@link #JCACHE}; otherwise null. */
    public static @Nullable Class<?> jcacheFactory(Object setting, ServiceRegistry services) {
        Class<?> type = setting instanceof Class<?> given ? given : setting.getClass();
        if (setting instanceof CharSequence name) {
            try {
                type = services.requireService(StrategySelector.class)
                        .selectStrategyImplementor(RegionFactory.class, name.toString());
            } catch (StrategySelectionException e) {
                return null; // Hibernate reports it
            }
        }
        boolean isJCache = Stream.<Class<?>>iterate(type, Objects::nonNull, Class::getSuperclass)
                .anyMatch(each -> each.getName().equals(JCACHE));
        return isJCache ? type : null;
    }

    public static void disableReferenceEntries(SessionFactoryOptions options) {
        ((SessionFactoryOptionsBuilder) options).allowDirectReferenceCacheEntries(false);
    }

    public static void enableQueryCache(SessionFactoryOptions options) {
        ((SessionFactoryOptionsBuilder) options).enableQueryCacheSupport(true);
    }

    public static SessionFactoryServiceRegistryFactory standardRegistryFactory(ServiceRegistryImplementor registry) {
        return new SessionFactoryServiceRegistryFactoryImpl(registry);
    }

    /** Returns the class names of a service's providers, without instantiating them; none if its interface is absent. */
    public static List<String> providersOf(String service, ServiceRegistry services) {
        return services.requireService(ClassLoaderService.class).workWithClassLoader(loader -> {
            try {
                return ServiceLoader.load(Class.forName(service, false, loader), loader).stream()
                        .map(provider -> provider.type().getName())
                        .toList();
            } catch (ClassNotFoundException e) {
                return List.of();
            }
        });
    }
}
