package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;

import fish.payara.cdi.jsr107.CacheResultInterceptor;
import fish.payara.cdi.jsr107.JSR107Producer;
import io.concordcache.annotations.cdi.DefaultManagerTest.Quotes;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.log.LogLines;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.util.Nonbinding;
import jakarta.interceptor.AroundInvoke;
import jakarta.interceptor.Interceptor;
import jakarta.interceptor.InvocationContext;
import java.lang.annotation.Annotation;
import java.util.List;
import java.util.stream.StreamSupport;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.annotation.CachePut;
import javax.cache.annotation.CacheResult;
import javax.cache.spi.CachingProvider;
import org.jboss.weld.environment.se.Weld;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The annotations in a container that has a JCache provider, a cache manager bean and interceptors of its own. */
class ContainerJCacheTest {
    /** A new class loader makes JCache look for the providers again. The class path has two. */
    @BeforeEach
    void forgetProviders() {
        Caching.setDefaultClassLoader(new ClassLoader(getClass().getClassLoader()) {});
    }

    @AfterEach
    void restore() {
        Caching.getCachingProviders().forEach(CachingProvider::close);
        Caching.setDefaultClassLoader(null);
        System.clearProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER);
    }

    public static class Bindings implements Extension {
        void add(@Observes BeforeBeanDiscovery event) {
            for (Class<? extends Annotation> binding : List.of(CachePut.class, CacheResult.class)) {
                event.configureInterceptorBinding(binding)
                        .methods()
                        .forEach(member -> member.add(Nonbinding.Literal.INSTANCE));
            }
        }
    }

    @CachePut
    @Interceptor
    @Priority(Interceptor.Priority.APPLICATION)
    public static class OtherLibrary {
        @AroundInvoke
        Object call(InvocationContext context) throws Exception {
            return context.proceed();
        }
    }

    private static SeContainer start(Class<?>... beans) {
        return new Weld("own-jcache")
                .disableDiscovery()
                .addBeanClasses(Quotes.class)
                .addBeanClasses(beans)
                .addExtensions(new Bindings(), new CacheAnnotationsExtension(), new DefaultManagerExtension())
                .initialize();
    }

    /** Returns the provider of the manager in which the annotations store. */
    private static CachingProvider assertCaches(SeContainer started) {
        Quotes quotes = started.select(Quotes.class).get();
        assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea")).isEqualTo("tea1");
        CacheManager manager = started.select(CacheManager.class).get();
        assertThat(manager.getCache("default-manager")).hasSize(1);
        manager.destroyCache("default-manager");
        return manager.getCachingProvider();
    }

    @Test
    void anotherLibrarysInterceptorIsNamedOnceAndNotValidated() {
        try (LogLines log = new LogLines("io.concordcache.annotations");
                SeContainer started = start(OtherLibrary.class)) {
            assertCaches(started);
            assertThat(log.warnings()).singleElement().asString().contains(OtherLibrary.class.getName(), "@CachePut");
        }
    }

    @Test
    void concordReplacesPayarasInterceptorsAndManagerButNothingElse() {
        try (LogLines log = new LogLines("io.concordcache.annotations");
                SeContainer started = start(CacheResultInterceptor.class, JSR107Producer.class)) {
            assertThat(assertCaches(started)).isInstanceOf(ConcordCachingProvider.class);
            assertThat(started.select(StringBuilder.class).get()).hasToString("other");
            assertThat(log.warnings()).isEmpty();
        }
    }

    @Test
    void theApplicationsProducerIsNotAmbiguousBesidePayaras() {
        try (CacheManager own = Managers.fresh()) {
            Managers.use(own);
            try (SeContainer started = start(JSR107Producer.class, Managers.class)) {
                assertThat(started.select(Quotes.class).get().quote("tea")).isEqualTo("tea1");
                assertThat(own.getCache("default-manager")).hasSize(1);
            }
        }
    }

    @Test
    void aProviderThatTheApplicationNamesIsUsed() {
        String other = StreamSupport.stream(Caching.getCachingProviders().spliterator(), false)
                .filter(provider -> !(provider instanceof ConcordCachingProvider))
                .findFirst()
                .orElseThrow()
                .getClass()
                .getName();
        forgetProviders();
        System.setProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER, other);
        Caching.getCachingProvider(ConcordCachingProvider.class.getName()); // JCache now knows two again
        try (SeContainer started = start(CacheResultInterceptor.class, JSR107Producer.class)) {
            assertThat(assertCaches(started).getClass().getName()).isEqualTo(other);
        }
    }

    @Test
    void payarasManagerStaysIfTheApplicationNamesItsProvider() {
        try (CacheManager ofPayara = Managers.fresh()) {
            JSR107Producer.managers = () -> ofPayara;
            System.setProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER, "com.hazelcast.cache.HazelcastCachingProvider");
            try (SeContainer started = start(CacheResultInterceptor.class, JSR107Producer.class)) {
                assertThat(started.select(Quotes.class).get().quote("tea")).isEqualTo("tea1");
                assertThat(ofPayara.getCache("default-manager")).hasSize(1);
            } finally {
                System.clearProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER);
            }
        }
    }
}
