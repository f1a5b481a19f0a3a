package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.member.FreePorts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.cache.expiry.CreatedExpiryPolicy;
import javax.cache.expiry.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

@Timeout(120)
@Tag("each-version")
class CachesTest {
    private final ApplicationContextRunner application = Boot.with().withUserConfiguration(Quotes.Application.class);

    private static ConcordCacheManager concord(AssertableApplicationContext context) {
        return context.getBean(ConcordCacheManager.class);
    }

    @Test
    void theDependencyIsEnough() {
        application.run(context -> {
            assertThat(context).hasSingleBean(CacheManager.class);
            Quotes quotes = context.getBean(Quotes.class);
            assertThat(quotes.quote("tea")).isEqualTo(quotes.quote("tea"));
            assertThat(quotes.asked()).isEqualTo(1);
            Cache<Object, Object> cache = concord(context).getCache("quotes");
            assertThat(cache.get("tea")).isEqualTo(quotes.quote("tea"));
            assertThat(context.getBean(CacheManager.class).getCacheNames()).containsExactly("quotes");
            // Only Spring's manager creates caches on demand.
            assertThat(concord(context).<Object, Object>getCache("others")).isNull();
        });
    }

    @Test
    void onlyListedCachesAreCreated() {
        application
                .withPropertyValues("spring.cache.cache-names=quotes,carts", "concord.caches.carts.max-entries=7")
                .run(context -> {
                    CacheManager spring = context.getBean(CacheManager.class);
                    assertThat(spring.getCacheNames()).containsExactlyInAnyOrder("quotes", "carts");
                    assertThat(spring.getCache("others")).isNull();
                    assertThat(context.getBean(Quotes.class).quote("tea").item())
                            .isEqualTo("tea");
                });
    }

    @Test
    void theStoreClosesWithTheContext() {
        ConcordCacheManager[] manager = new ConcordCacheManager[1];
        application.run(context -> {
            manager[0] = concord(context);
            assertThat(manager[0].isClosed()).isFalse();
        });
        assertThat(manager[0].isClosed()).isTrue();
    }

    @Test
    void contextsInOneJvmAreIsolated() {
        application.run(first -> {
            first.getBean(Quotes.class).quote("tea");
            application.withPropertyValues("concord.cluster.name=second").run(second -> {
                second.getBean(Quotes.class).quote("tea");
                assertThat(second.getBean(Quotes.class).asked()).isEqualTo(1);
            });
            assertThat(first.getBean(Quotes.class).quote("tea").item()).isEqualTo("tea");
            assertThat(first.getBean(Quotes.class).asked()).isEqualTo(1);
        });
    }

    @Test
    @SuppressWarnings("unchecked") // a class knows no type arguments
    void aCacheCreatedByAnotherInstanceIsConfiguredLocally(@TempDir Path directory) {
        ApplicationContextRunner durable =
                application.withPropertyValues("concord.durability=disk", "concord.directory=" + directory);
        durable.run(first -> {
            first.getBean(Quotes.class).quote("tea");
            concord(first)
                    .createCache(
                            "typed", new MutableConfiguration<String, String>().setTypes(String.class, String.class));
            durable.run(second -> {
                second.getBean(Quotes.class).quote("tea");
                CompleteConfiguration<?, ?> configuration =
                        concord(second).getCache("quotes").getConfiguration(CompleteConfiguration.class);
                assertThat(configuration.isStatisticsEnabled()).isTrue();
                assertThat(second.getBean(CacheManager.class).getCache("typed")).isNotNull();
            });
        });
    }

    @Test
    void contextsWithOneDirectoryShareTheStore(@TempDir Path directory) {
        ApplicationContextRunner durable =
                application.withPropertyValues("concord.durability=disk", "concord.directory=" + directory);
        durable.run(first -> {
            first.getBean(Quotes.class).quote("tea");
            durable.run(second -> {
                second.getBean(Quotes.class).quote("tea");
                assertThat(second.getBean(Quotes.class).asked()).isZero();
            });
            assertThat(first.getBean(Quotes.class).quote("tea").item()).isEqualTo("tea");
        });
        durable.run(later -> {
            later.getBean(Quotes.class).quote("tea");
            assertThat(later.getBean(Quotes.class).asked()).isZero();
        });
    }

    /** Fails as soon as a bean that needs the store is injected. */
    @Configuration(proxyBeanMethods = false)
    static class Broken {
        @Bean
        Object broken(CacheManager spring, ConcordCacheManager manager) {
            throw new IllegalStateException(spring + " and " + manager + " are there, and this is broken");
        }
    }

    @Test
    @Timeout(60) // members wait for each other for two minutes
    void beansDoNotWaitForTheStoreAndAFailedStartExitsImmediately() throws IOException {
        List<String> members = FreePorts.addresses(3);
        application
                .withUserConfiguration(Broken.class)
                .withPropertyValues("concord.members=" + String.join(",", members), "concord.member=" + members.get(0))
                .run(context -> assertThat(context)
                        .getFailure()
                        .rootCause()
                        .hasMessageEndingWith("are there, and this is broken"));
    }

    /** The application has its own. */
    @Configuration(proxyBeanMethods = false)
    static class OwnJCacheManager {
        @Bean
        ConcordCacheManager mine() {
            return ConcordCachingProvider.open(
                    new SettingsLoader(Map.of(), Map.of()).load(null, getClass().getClassLoader(), null),
                    getClass().getClassLoader());
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnSpringManager {
        @Bean
        CacheManager mine() {
            return new ConcurrentMapCacheManager();
        }
    }

    @Test
    void applicationBeansTakePrecedence() {
        application
                .withUserConfiguration(OwnJCacheManager.class)
                .withPropertyValues("concord.nonsense=1") // nobody reads it
                .run(context -> {
                    assertThat(context).hasSingleBean(ConcordCacheManager.class).hasBean("mine");
                    assertThat(context.getBean(JCacheCacheManager.class).getCacheManager())
                            .isSameAs(concord(context));
                });
        application.withUserConfiguration(OwnSpringManager.class).run(context -> {
            assertThat(context).hasSingleBean(CacheManager.class).hasSingleBean(ConcordCacheManager.class);
            assertThat(context.getBean(CacheManager.class)).isInstanceOf(ConcurrentMapCacheManager.class);
        });
    }

    @Test
    void springPropertiesApply() {
        application
                .withPropertyValues("spring.cache.type=simple")
                .run(context ->
                        assertThat(context.getBean(CacheManager.class)).isInstanceOf(ConcurrentMapCacheManager.class));
        application
                .withPropertyValues("concord.enabled=false", "spring.cache.type=simple")
                .run(context -> assertThat(context).doesNotHaveBean(javax.cache.CacheManager.class));
        application
                .withPropertyValues(
                        "spring.cache.jcache.provider=" + ConcordCachingProvider.class.getName(),
                        "spring.cache.jcache.config=classpath:concord-test.yaml")
                .run(context ->
                        assertThat(concord(context).describeSettings()).contains("caches.quotes.max-entries = 123  ("));
    }

    /** One bean for Spring Boot 3 and 4. */
    @Configuration(proxyBeanMethods = false)
    static class Customized {
        static void customize(Properties settings) {
            settings.setProperty("concord.cluster.name", "customized");
        }

        static void customize(javax.cache.CacheManager manager) {
            manager.createCache("special", new MutableConfiguration<>());
        }

        @Bean
        MutableConfiguration<?, ?> newCaches() {
            return new MutableConfiguration<>()
                    .setExpiryPolicyFactory(CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.HOURS, 1)));
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Customized3 extends Customized {
        @Bean
        org.springframework.boot.autoconfigure.cache.JCachePropertiesCustomizer ofProperties() {
            return Customized::customize;
        }

        @Bean
        org.springframework.boot.autoconfigure.cache.JCacheManagerCustomizer ofManager() {
            return Customized::customize;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class Customized4 extends Customized {
        @Bean
        org.springframework.boot.cache.autoconfigure.JCachePropertiesCustomizer ofProperties() {
            return Customized::customize;
        }

        @Bean
        org.springframework.boot.cache.autoconfigure.JCacheManagerCustomizer ofManager() {
            return Customized::customize;
        }
    }

    @Test
    @SuppressWarnings("unchecked") // a class knows no type arguments
    void appliesSpringBootCustomizers() {
        application
                .withUserConfiguration(Boot.is4() ? Customized4.class : Customized3.class)
                .run(context -> {
                    assertThat(concord(context).describeSettings()).contains("cluster.name = customized");
                    assertThat(concord(context).getCacheNames()).containsExactly("special");
                    context.getBean(Quotes.class).quote("tea");
                    Cache<Object, Object> cache =
                            Objects.requireNonNull(concord(context).getCache("quotes"));
                    CompleteConfiguration<?, ?> configuration = cache.getConfiguration(CompleteConfiguration.class);
                    assertThat(configuration.getExpiryPolicyFactory())
                            .isEqualTo(CreatedExpiryPolicy.factoryOf(new Duration(TimeUnit.HOURS, 1)));
                });
    }

    @Test
    void serversAreNamedByAProperty(@TempDir Path directory) throws Exception {
        try (Server server = new Server(directory)) {
            ApplicationContextRunner client = application.withPropertyValues("concord.servers=" + server.address());
            client.run(first -> {
                first.getBean(Quotes.class).quote("tea");
                client.run(second -> {
                    second.getBean(Quotes.class).quote("tea");
                    assertThat(second.getBean(Quotes.class).asked()).isZero();
                    assertThat(concord(second).store().metrics().member()).isNull();
                });
            });
        }
    }
}
