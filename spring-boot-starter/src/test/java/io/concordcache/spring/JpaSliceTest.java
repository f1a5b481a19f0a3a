package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import jakarta.persistence.EntityManagerFactory;
import java.lang.annotation.Annotation;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import javax.sql.DataSource;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.annotation.AnnotationDescription;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestContext;
import org.springframework.test.context.TestContextManager;
import org.springframework.test.context.TestPropertySource;

/** Starts the contexts of tests with {@code @DataJpaTest}. */
@Timeout(120)
@Tag("each-version")
@Tag("slow")
class JpaSliceTest {
    private static final String ENABLED = "concord.hibernate.enabled=true";

    static class Application {
        @Bean
        PersistenceManagedTypes types() {
            return PersistenceManagedTypes.of(Customers.Customer.class.getName());
        }
    }

    @ContextConfiguration(classes = Application.class)
    @TestPropertySource(
            properties = {
                "spring.main.banner-mode=off",
                "spring.data.jpa.repositories.enabled=false",
                "spring.jpa.hibernate.ddl-auto=none",
                "spring.jpa.properties.hibernate.generate_statistics=true"
            })
    public static class Slice {}

    @ImportAutoConfiguration(ConcordAutoConfiguration.class)
    public static class SliceWithConfiguredStore extends Slice {}

    @EnableCaching
    static class Quotes {
        private int calls;

        @Cacheable("quotes")
        public String quote(String item) {
            return item + ++calls;
        }
    }

    @ContextConfiguration(classes = Quotes.class)
    public static class CachingSlice extends Slice {}

    @ImportAutoConfiguration(ConcordAutoConfiguration.class)
    public static class CachingSliceWithConfiguredStore extends CachingSlice {}

    /** Returns {@code @AutoConfigureCache(cacheProvider = JCACHE)}, which each {@link CachingSlice} gets. */
    @SuppressWarnings({"unchecked", "rawtypes"}) // the enum's package depends on the version of Spring Boot
    private static AnnotationDescription jcache() throws ReflectiveOperationException {
        Class<? extends Annotation> annotation = Class.forName("org.springframework.boot."
                        + (Boot.is4() ? "cache.test.autoconfigure" : "test.autoconfigure.core") + ".AutoConfigureCache")
                .asSubclass(Annotation.class);
        Class provider = annotation.getMethod("cacheProvider").getReturnType();
        return AnnotationDescription.Builder.ofType(annotation)
                .define("cacheProvider", Enum.valueOf(provider, "JCACHE"))
                .build();
    }

    /** Generates the test class, because the annotation's package depends on the version of Spring Boot. */
    private static void run(Class<?> base, Consumer<ApplicationContext> check, String... properties) throws Exception {
        String name = "org.springframework.boot."
                + (Boot.is4() ? "data.jpa.test.autoconfigure" : "test.autoconfigure.orm.jpa") + ".DataJpaTest";
        Class<?> test = new ByteBuddy()
                .subclass(base)
                .annotateType(
                        AnnotationDescription.Builder.ofType(Class.forName(name).asSubclass(Annotation.class))
                                .defineArray("properties", properties)
                                .define("showSql", false)
                                .build())
                .annotateType(CachingSlice.class.isAssignableFrom(base) ? List.of(jcache()) : List.of())
                .make()
                .load(base.getClassLoader(), ClassLoadingStrategy.Default.WRAPPER_PERSISTENT)
                .getLoaded();
        ContextLoaders.call(test.getClassLoader(), () -> {
            TestContext context = new TestContextManager(test).getTestContext();
            try {
                check.accept(context.getApplicationContext());
                return context;
            } finally {
                context.markApplicationContextDirty(null);
            }
        });
    }

    private static long hits(ApplicationContext context) {
        Customers.populate(context.getBean(DataSource.class), "Ada");
        Customers customers = new Customers(context.getBean(EntityManagerFactory.class));
        assertThat(customers.name()).isEqualTo(customers.name());
        return customers.statistics().getSecondLevelCacheHitCount();
    }

    @Test
    void theSliceCachesInAPrivateStoreUnlessItImportsTheConfiguredOne(@TempDir Path directory) throws Exception {
        try (Server server = new Server(directory)) {
            String servers = "concord.servers=" + server.address();
            run(
                    Slice.class,
                    context -> {
                        assertThat(hits(context)).isEqualTo(1);
                        assertThat(context.getBean(ConcordCacheManager.class)
                                        .store()
                                        .caches())
                                .anyMatch(cache -> cache.definition().maxEntries() == 77);
                    },
                    ENABLED,
                    servers,
                    "concord.caches.default.max-entries=77");
            assertThat(server.store().caches()).isEmpty();

            run(
                    SliceWithConfiguredStore.class,
                    context -> assertThat(hits(context)).isEqualTo(1),
                    ENABLED,
                    Customers.NO_READ_TIMEOUT,
                    servers);
            assertThat(server.store().caches()).isNotEmpty();
        }
    }

    @Test
    void aSliceThatAsksForJCacheGetsSpringsCachesInTheSameStore(@TempDir Path directory) throws Exception {
        Consumer<ApplicationContext> caches = context -> {
            Quotes quotes = context.getBean(Quotes.class);
            assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea"));
            assertThat(context.getBean(ConcordCacheManager.class)
                            .store()
                            .cache("quotes")
                            .definition()
                            .maxEntries())
                    .isEqualTo(77);
        };
        try (Server server = new Server(directory)) {
            String servers = "concord.servers=" + server.address();
            String bound = "concord.caches.quotes.max-entries=77";
            run(CachingSlice.class, caches, servers, bound);
            run(
                    CachingSlice.class,
                    caches.andThen(context -> assertThat(hits(context)).isEqualTo(1)),
                    servers,
                    bound,
                    ENABLED);
            assertThat(server.store().caches()).isEmpty();

            run(CachingSliceWithConfiguredStore.class, caches, servers, bound);
            assertThat(server.store().cache("quotes")).isNotNull();
        }
    }

    @Test
    void withoutBothSettingsTheSliceHasNoStore() throws Exception {
        Consumer<ApplicationContext> isUncached = context -> {
            assertThat(hits(context)).isZero();
            assertThat(context.getBeanDefinitionNames())
                    .noneMatch(name -> name.startsWith("concord") && !name.equals(DataSourcePostProcessor.BEAN));
        };
        run(Slice.class, isUncached);
        run(Slice.class, isUncached, ENABLED, "concord.enabled=false");
    }
}
