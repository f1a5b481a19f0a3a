package io.concordcache.spring.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.spring.MigrationPage;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import javax.cache.CacheManager;
import org.ehcache.config.builders.CacheConfigurationBuilder;
import org.ehcache.config.builders.ExpiryPolicyBuilder;
import org.ehcache.config.builders.ResourcePoolsBuilder;
import org.ehcache.jsr107.Eh107Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.boot.autoconfigure.cache.JCacheManagerCustomizer;
import org.springframework.boot.autoconfigure.orm.jpa.HibernatePropertiesCustomizer;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Follows the steps of docs/migration.md, with the properties that the page shows. */
@Tag("slow")
@Timeout(120)
class EhcacheMigrationTest {
    private static final Duration HOUR = Duration.ofHours(1);

    /** The application's configuration before the migration. */
    @Configuration(proxyBeanMethods = false)
    static class EhcacheSetup {
        @Bean
        JCacheManagerCustomizer caches() {
            var bounded = CacheConfigurationBuilder.newCacheConfigurationBuilder(
                            Object.class, Object.class, ResourcePoolsBuilder.heap(1_000))
                    .withExpiry(ExpiryPolicyBuilder.timeToLiveExpiration(HOUR));
            return manager -> List.of(Shop.USERS, "products")
                    .forEach(name ->
                            manager.createCache(name, Eh107Configuration.fromEhcacheCacheConfiguration(bounded)));
        }

        @Bean
        HibernatePropertiesCustomizer sharedManager(CacheManager manager) {
            return properties -> properties.put("hibernate.javax.cache.cache_manager", manager);
        }
    }

    /** The lines of the blocks of properties in the section, numbered from 0. */
    private static String[] documented(int block) throws IOException {
        return MigrationPage.properties("From Spring Boot with Ehcache", block);
    }

    private static SpringApplicationBuilder application(Class<?>... configurations) {
        return Shop.with(configurations)
                .properties("spring.jpa.properties.hibernate.cache.use_second_level_cache=true");
    }

    @Test
    void theFirstStepChangesNothing() throws IOException {
        try (ConfigurableApplicationContext context =
                application(EhcacheSetup.class).properties(documented(0)).run()) {
            assertThat(Shop.regionFactory(context)).isEqualTo("JCacheRegionFactory");
            assertThat(Shop.cachesMethods(context)).isTrue();
            assertThat(Shop.cachesEntities(context)).isTrue();
            assertThat(context.getBean(CacheManager.class).getCache("products")).hasSize(1);
        }
    }

    @Test
    void theOldConfigurationClassIsRejectedAsDocumented() {
        assertThatThrownBy(() -> application(EhcacheSetup.class).run().close())
                .hasStackTraceContaining("store by reference is not supported");
    }

    @Test
    void afterTheSwitchBothCachesKeepTheirBoundsAndExpiry() throws IOException {
        try (ConfigurableApplicationContext context = application()
                .properties(documented(0))
                .properties(documented(1))
                .properties(documented(2))
                .run()) {
            assertThat(Shop.regionFactory(context)).isEqualTo("ConcordRegionFactory");
            ConcordCacheManager manager = context.getBean(ConcordCacheManager.class);
            for (String name : List.of(Shop.USERS, "hibernate:products")) {
                CacheDefinition cache =
                        Objects.requireNonNull(manager.store().cache(name)).definition();
                assertThat(cache.maxEntries()).as(name).isEqualTo(1_000);
                assertThat(cache.expiry().onCreation()).as(name).isEqualTo(Expiry.after(HOUR.toMillis()));
            }
            assertThat(Shop.cachesMethods(context)).isTrue();
            assertThat(Shop.cachesEntities(context)).isTrue();
        }
    }
}
