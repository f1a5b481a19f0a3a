package io.concordcache.annotations.cdi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.annotations.MethodKey;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.MicroProfileApplication;
import jakarta.annotation.PreDestroy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.se.SeContainer;
import jakarta.enterprise.inject.spi.AfterBeanDiscovery;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.inject.Inject;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Map;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.annotation.CacheResult;
import org.jboss.weld.environment.se.Weld;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** An application needs neither a producer nor code that creates its caches. */
class DefaultManagerTest {
    private static volatile boolean wasOpenAtDestruction;

    /** The class path has two providers. A new class loader makes JCache look for them again. */
    @BeforeEach
    void selectConcord() {
        System.setProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER, ConcordCachingProvider.class.getName());
        Caching.setDefaultClassLoader(new ClassLoader(getClass().getClassLoader()) {});
        wasOpenAtDestruction = false;
    }

    @AfterEach
    void restore() {
        Caching.getCachingProvider().close();
        Caching.setDefaultClassLoader(null);
        System.clearProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER);
    }

    @ApplicationScoped
    public static class Quotes {
        @Inject
        CacheManager manager;

        private int calls;

        @CacheResult(cacheName = "default-manager")
        public String quote(String item) {
            return item + ++calls;
        }

        public Object cached(String item) {
            return manager.getCache("default-manager").get(MethodKey.of(item));
        }

        @PreDestroy
        void destroy() {
            wasOpenAtDestruction = !manager.isClosed();
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"WELD", "OPENWEBBEANS", "ARC"})
    void theDefaultManagerIsInjectedAndClosedLast(Container container) {
        CacheManager manager;
        try (SeContainer started = container.start(Quotes.class)) {
            Quotes quotes = started.select(Quotes.class).get();
            assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea")).isEqualTo(quotes.cached("tea"));
            manager = Caching.getCachingProvider().getCacheManager();
            manager.destroyCache("default-manager");
        }
        assertThat(wasOpenAtDestruction).isTrue();
        assertThat(manager.isClosed()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(names = {"WELD", "OPENWEBBEANS", "ARC"})
    void aProducerWins(Container container) {
        try (CacheManager own = Managers.fresh()) {
            Managers.use(own);
            assertUses(own, container.start(Quotes.class, Managers.class));
        }
    }

    public static class Adding implements Extension {
        void add(@Observes AfterBeanDiscovery event) {
            event.addBean().types(CacheManager.class).createWith(context -> Managers.current());
        }
    }

    @Test
    void theBeanOfAnotherExtensionWins() {
        try (CacheManager own = Managers.fresh()) {
            Managers.use(own);
            assertUses(
                    own,
                    new Weld("adding")
                            .disableDiscovery()
                            .addBeanClasses(Quotes.class)
                            .addExtensions(new CacheAnnotationsExtension(), new DefaultManagerExtension(), new Adding())
                            .initialize());
        }
    }

    /** Weld returns its proxy in place of the instance, so {@code unwrap} on the proxy fails. */
    @Test
    void theManualsFormUnwrapsAnInjectedManager() {
        try (SeContainer started = Container.WELD.start(Quotes.class)) {
            CacheManager manager = started.select(CacheManager.class).get();
            ConcordCacheManager concord = manager.getCachingProvider()
                    .getCacheManager(manager.getURI(), manager.getClassLoader())
                    .unwrap(ConcordCacheManager.class);
            assertThat(concord.getProperties())
                    .isEqualTo(manager.getProperties())
                    .isNotEmpty();
        }
    }

    @Test
    void aDefaultManagerThatTheApplicationOpenedStaysOpen() {
        assertUses(Caching.getCachingProvider().getCacheManager(), Container.WELD.start(Quotes.class));
    }

    @Test
    void methodsRunIfNoServerRespondsAtTheFirstCall() throws IOException {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getByName("127.0.0.1"));
                SeContainer started = Container.WELD.start(Quotes.class)) {
            System.setProperty("concord.servers", "127.0.0.1:" + silent.getLocalPort());
            System.setProperty("concord.operation-timeout", "300ms");
            Quotes quotes = started.select(Quotes.class).get();
            assertThat(quotes.quote("tea")).isEqualTo("tea1");
            assertThat(quotes.quote("tea")).isEqualTo("tea2");
        } finally {
            System.clearProperty("concord.servers");
            System.clearProperty("concord.operation-timeout");
        }
    }

    private static void assertUses(CacheManager own, SeContainer started) {
        try (started) {
            Quotes quotes = started.select(Quotes.class).get();
            assertThat(quotes.quote("tea")).isEqualTo(quotes.cached("tea"));
        }
        assertThat(own.getCache("default-manager").get(MethodKey.of("tea"))).isEqualTo("tea1");
        own.destroyCache("default-manager");
    }

    @Test
    void microProfileConfigSetsTheAnnotationSettings() {
        for (boolean isVariable : new boolean[] {false, true}) {
            try (MicroProfileApplication application = isVariable
                            ? new MicroProfileApplication(
                                    Map.of(), Map.of("JCACHE_ANNOTATIONS_CREATE_CACHES", "none"), Map.of())
                            : new MicroProfileApplication(Map.of("jcache.annotations.create-caches", "none"));
                    SeContainer started = Container.WELD.start(Quotes.class)) {
                assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(application);
                assertThatThrownBy(() -> started.select(Quotes.class).get().quote("tea"))
                        .hasMessageContaining("default-manager");
            }
        }
    }

    @Test
    void aContainerMayAlsoScanTheClassesOfTheExtension() {
        try (SeContainer started =
                Container.OPENWEBBEANS.start(Quotes.class, CacheMethodsBean.class, CacheInterceptor.class)) {
            Quotes quotes = started.select(Quotes.class).get();
            assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea"));
        }
    }
}
