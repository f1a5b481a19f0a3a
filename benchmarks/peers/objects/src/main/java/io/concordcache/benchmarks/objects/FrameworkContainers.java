package io.concordcache.benchmarks.objects;

import io.concordcache.annotations.cdi.CacheAnnotationsExtension;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.cache.CachingPostProcessor;
import io.concordcache.spring.session.ConcordSession;
import io.concordcache.spring.session.ConcordSessionAutoConfiguration;
import io.concordcache.spring.session.ConcordSessionRepository;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
import javax.cache.CacheManager;
import javax.cache.annotation.CacheResult;
import javax.cache.configuration.MutableConfiguration;
import org.jboss.weld.environment.se.Weld;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.web.servlet.context.AnnotationConfigServletWebApplicationContext;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Configuration;

/** A CDI container and a Spring context that share one cache manager. */
final class FrameworkContainers {
    private static final String ATTRIBUTE = "value";
    private static @Nullable CacheManager starting;

    final BiFunction<String, Integer, Object> cacheResult;
    final BiFunction<String, Integer, Object> cacheable;
    private final ConcordSessionRepository sessions;

    /** Produces the cache manager for the container that is starting. */
    @ApplicationScoped
    public static class Caches {
        @Produces
        @Singleton
        CacheManager manager() {
            return Objects.requireNonNull(starting, "no container is starting");
        }
    }

    /** A CDI bean with a cached method. */
    @ApplicationScoped
    public static class CdiService {
        @CacheResult(cacheName = "cdi")
        public Object find(String shape, int id) {
            return Shape.valueOf(shape).value.apply(id);
        }
    }

    /** A Spring bean with a cached method. */
    public static class SpringService {
        @Cacheable("spring")
        public Object find(String shape, int id) {
            return Shape.valueOf(shape).value.apply(id);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    static class Caching {}

    FrameworkContainers(String name, CacheManager manager) {
        manager.createCache("cdi", new MutableConfiguration<>());
        manager.createCache("spring", new MutableConfiguration<>());
        cacheResult = startCdi(name, manager)::find;

        AnnotationConfigServletWebApplicationContext context = new AnnotationConfigServletWebApplicationContext();
        context.registerBean(ConcordCacheManager.class, () -> manager.unwrap(ConcordCacheManager.class));
        context.registerBean(JCacheCacheManager.class, () -> new JCacheCacheManager(manager));
        context.registerBean(
                CachingPostProcessor.class,
                () -> new CachingPostProcessor(context.getBeanFactory(), context.getEnvironment()));
        context.register(Caching.class, SpringService.class, ConcordSessionAutoConfiguration.class);
        context.refresh();
        cacheable = context.getBean(SpringService.class)::find;
        sessions = context.getBean(ConcordSessionRepository.class);
    }

    private static CdiService startCdi(String name, CacheManager manager) {
        starting = manager;
        CdiService service = new Weld(name)
                .disableDiscovery()
                .addBeanClasses(CdiService.class, Caches.class)
                .addExtensions(new CacheAnnotationsExtension())
                .initialize()
                .select(CdiService.class)
                .get();
        var _ = service.find(Shape.STRING.name(), 0); // forces the manager to be resolved now
        return service;
    }

    /** Creates a session per value, and returns a function that finds a session and reads its attribute. */
    IntFunction<@Nullable Object> session(Shape shape) {
        String[] ids = new String[HitMeasurement.KEYS];
        for (int i = 0; i < ids.length; i++) {
            ConcordSession session = sessions.createSession();
            session.setAttribute(ATTRIBUTE, shape.value.apply(i));
            sessions.save(session);
            ids[i] = session.getId();
        }
        return i -> Objects.requireNonNull(sessions.findById(ids[i]), "session not found")
                .getAttribute(ATTRIBUTE);
    }
}
