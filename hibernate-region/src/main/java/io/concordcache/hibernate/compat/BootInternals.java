package io.concordcache.hibernate.compat;

import java.util.List;
import java.util.ServiceLoader;
import org.hibernate.boot.internal.SessionFactoryOptionsBuilder;
import org.hibernate.boot.registry.classloading.spi.ClassLoaderService;
import org.hibernate.boot.spi.SessionFactoryOptions;
import org.hibernate.service.ServiceRegistry;
import org.hibernate.service.internal.SessionFactoryServiceRegistryFactoryImpl;
import org.hibernate.service.spi.ServiceRegistryImplementor;
import org.hibernate.service.spi.SessionFactoryServiceRegistryFactory;

/** The internal classes that the selection of the region factory needs. */
public final class BootInternals {
    /** The name of the region factory that caches nothing. */
    public static final String NO_CACHE = "org.hibernate.cache.internal.NoCachingRegionFactory";

    private BootInternals() {}

    public static void disableReferenceEntries(SessionFactoryOptions options) {
        ((SessionFactoryOptionsBuilder) options).allowDirectReferenceCacheEntries(false);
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
