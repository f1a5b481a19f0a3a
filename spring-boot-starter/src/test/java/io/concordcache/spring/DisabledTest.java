package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCachingProvider;
import jakarta.persistence.EntityManagerFactory;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import javax.cache.Caching;
import org.hibernate.cache.spi.RegionFactory;
import org.hibernate.engine.spi.SessionFactoryImplementor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;

/** {@code concord.enabled=false} where Concord has the only JCache provider and the only region factory. */
@Tag("slow")
@Timeout(120)
@Tag("each-version")
class DisabledTest {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching
    static class Application {}

    private final SpringApplicationBuilder application = new SpringApplicationBuilder(Application.class)
            .web(WebApplicationType.NONE)
            .registerShutdownHook(false)
            .properties(
                    "spring.main.banner-mode=off",
                    "spring.datasource.url=jdbc:h2:mem:" + UUID.randomUUID(),
                    "concord.enabled=false",
                    "concord.hibernate.enabled=true");

    @Test
    void createsNoConcordBeanThreadOrCache() {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        try (ConfigurableApplicationContext context = application.run()) {
            assertThat(context.getBean(CacheManager.class)).isInstanceOf(CaffeineCacheManager.class);
            assertThat(context.getBeanNamesForType(javax.cache.CacheManager.class))
                    .isEmpty();
            RegionFactory regions = context.getBean(EntityManagerFactory.class)
                    .unwrap(SessionFactoryImplementor.class)
                    .getServiceRegistry()
                    .requireService(RegionFactory.class);
            assertThat(regions.getClass().getSimpleName()).isEqualTo("NoCachingRegionFactory");
            List<String> beans = Arrays.stream(context.getBeanDefinitionNames())
                    .map(name -> name + " " + context.getType(name))
                    .filter(bean -> !bean.contains(DisabledTest.class.getName()))
                    .toList();
            assertThat(beans).noneMatch(bean -> bean.contains("concord"));
            assertThat(Thread.getAllStackTraces().keySet())
                    .filteredOn(thread -> !before.contains(thread))
                    .noneMatch(thread -> thread.getName().contains("concord"));
        }
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(loader);
        assertThat(Caching.getCachingProvider()).isInstanceOf(ConcordCachingProvider.class);
    }

    @Test
    void aFailedStartRestoresTheClassLoader() {
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        assertThatThrownBy(() -> application
                        .properties("spring.autoconfigure.exclude=java.lang.String")
                        .run())
                .hasStackTraceContaining("could not be excluded");
        assertThat(Thread.currentThread().getContextClassLoader()).isSameAs(loader);
    }
}
