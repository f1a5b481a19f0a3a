package io.concordcache.spring.migration;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import javax.cache.CacheManager;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** An application that names neither a JCache provider nor a region factory, because it had only one of each. */
@Tag("slow")
@Timeout(120)
class OtherCachesTest {
    @Test
    void disabledSpringAndHibernateUseEhcache() {
        try (ConfigurableApplicationContext context = Shop.with()
                .properties("concord.enabled=false", "spring.cache.cache-names=" + Shop.USERS)
                .run()) {
            assertThat(Shop.regionFactory(context)).isEqualTo("JCacheRegionFactory");
            assertThat(context.getBean(CacheManager.class).getClass().getName()).startsWith("org.ehcache.");
            assertThat(Shop.cachesMethods(context)).isTrue();
            assertThat(Shop.cachesEntities(context)).isTrue();
        }
    }

    @Test
    void enabledHibernateKeepsEhcacheUntilItIsSwitched() {
        try (ConfigurableApplicationContext context = Shop.with().run()) {
            assertThat(Shop.regionFactory(context)).isEqualTo("JCacheRegionFactory");
            assertThat(Shop.cachesMethods(context)).isTrue();
            assertThat(Shop.cachesEntities(context)).isTrue();
            assertThat(context.getBean(ConcordCacheManager.class).store().caches())
                    .extracting(cache -> cache.definition().name())
                    .containsExactly(Shop.USERS);
        }
    }

    @Test
    void springKeepsEhcacheIfItsFileHasTheLimits(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("ehcache.xml"), "<config xmlns='http://www.ehcache.org/v3'/>");
        try (ConfigurableApplicationContext context = Shop.with()
                .properties("spring.cache.jcache.config=" + file.toUri(), "spring.cache.cache-names=" + Shop.USERS)
                .run()) {
            assertThat(context.getBean(CacheManager.class).getClass().getName()).startsWith("org.ehcache.");
            assertThat(Shop.cachesMethods(context)).isTrue();
        }
    }

    @Test
    void aNamedRegionFactoryKeepsItsProvider() {
        try (ConfigurableApplicationContext context = Shop.with()
                .properties("spring.jpa.properties.hibernate.cache.region.factory_class=jcache")
                .run()) {
            assertThat(Shop.cachesEntities(context)).isTrue();
        }
    }
}
