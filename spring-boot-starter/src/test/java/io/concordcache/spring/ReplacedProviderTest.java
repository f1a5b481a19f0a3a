package io.concordcache.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.benmanes.caffeine.cache.CacheLoader;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.github.benmanes.caffeine.cache.CaffeineSpec;
import com.github.benmanes.caffeine.cache.Expiry;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.spring.contract.StarterWarnings;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.concurrent.ConcurrentMapCache;
import org.springframework.cache.concurrent.ConcurrentMapCacheManager;
import org.springframework.cache.support.SimpleCacheManager;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** The starter is added to an application that has configured Spring Boot's Caffeine caches. */
@Timeout(120)
@Tag("each-version")
class ReplacedProviderTest {
    static final long ETERNAL = io.concordcache.raft.core.value.Expiry.ETERNAL.millis();

    private static final String SPEC = "spring.cache.caffeine.spec=";

    private final ApplicationContextRunner application = Boot.with().withUserConfiguration(Quotes.Application.class);

    private static void assertHit(ApplicationContext context) {
        Quotes quotes = context.getBean(Quotes.class);
        quotes.quote("tea");
        quotes.quote("tea");
        assertThat(quotes.asked()).isOne();
    }

    static void assertLimits(ApplicationContext context, String cache, long maxEntries, long ttlMillis) {
        CacheDefinition definition =
                context.getBean(ConcordCacheManager.class).store().cache(cache).definition();
        assertThat(definition.maxEntries()).isEqualTo(maxEntries);
        assertThat(definition.expiry().onCreation().millis()).isEqualTo(ttlMillis);
    }

    static void assertAdopted(ApplicationContextRunner application, long maxEntries, long ttlMillis) {
        try (StarterWarnings warnings = new StarterWarnings()) {
            application.run(context -> {
                assertHit(context);
                assertLimits(context, "quotes", maxEntries, ttlMillis);
                context.getBean(CacheManager.class).getCache("quotes").clear();
            });
            assertThat(warnings.messages()).isEmpty();
        }
    }

    static void assertKept(ApplicationContextRunner application, String manager, String reason) {
        try (StarterWarnings warnings = new StarterWarnings()) {
            application.run(context -> {
                CacheManager kept = context.getBean(CacheManager.class);
                assertThat(kept.getClass().getSimpleName()).isEqualTo(manager);
                assertThat(kept.getCacheNames()).isEmpty();
            });
            assertThat(warnings.messages()).singleElement().asString().contains(reason, "spring.cache.type=jcache");
        }
    }

    /** Adds a customizer bean of a type whose package differs between Spring Boot 3 and 4. */
    @SuppressWarnings("unchecked")
    static <T> ApplicationContextRunner withCustomizer(
            ApplicationContextRunner application, String name, Consumer<T> action) {
        ClassLoader loader = Boot.class.getClassLoader();
        Class<Object> type = (Class<Object>) ClassUtils.resolveClassName(
                "org.springframework.boot." + (Boot.is4() ? "cache.autoconfigure." : "autoconfigure.cache.") + name,
                loader);
        return application.withBean(
                type,
                () -> Proxy.newProxyInstance(loader, new Class<?>[] {type}, (proxy, method, args) -> {
                    if (method.getDeclaringClass() == Object.class) {
                        return method.invoke(action, args);
                    }
                    action.accept((T) args[0]);
                    return null;
                }));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "maximumSize=500,expireAfterWrite=10m      | a=b                                     | 500   | 600000",
                "expireAfterWrite=2h,expireAfterAccess=90s | spring.cache.cache-names=quotes         | 10000 | 90000",
                "maximumSize=500,expireAfterWrite=10m      | concord.caches.default.max-entries=7    | 7     | 600000",
                "maximumSize=500,expireAfterWrite=10m      | concord.caches.quotes.time-to-live=1h   | 500   | 3600000"
            })
    void aSpecificationIsAdoptedUnlessConcordHasItsOwnSetting(String spec, String other, long entries, long ttl) {
        assertAdopted(application.withPropertyValues(SPEC + spec, other), entries, ttl);
    }

    @Test
    void beansAreAdopted() {
        assertAdopted(
                application.withBean(Caffeine.class, () -> Caffeine.newBuilder().expireAfterWrite(Duration.ofDays(1))),
                10_000,
                86_400_000);
        assertAdopted(application.withBean(CaffeineSpec.class, () -> CaffeineSpec.parse("maximumSize=3")), 3, ETERNAL);
    }

    /** After ahead-of-time processing, an application has the bean definitions, but not the properties that were added with them. */
    @Test
    void theBeanDefinitionsSuffice() {
        assertAdopted(
                application
                        .withPropertyValues(SPEC + "maximumSize=3")
                        .withInitializer(
                                context -> context.addBeanFactoryPostProcessor(_ -> assertThat(context.getEnvironment()
                                                .getPropertySources()
                                                .remove("cacheProviderBeforeConcord"))
                                        .isNotNull())),
                3,
                ETERNAL);
    }

    @Test
    void aCustomizerSetsTheLimitsOfOneCache() {
        withCustomizer(application.withPropertyValues(SPEC + "maximumSize=5"), "CacheManagerCustomizer", any -> {
                    if (any instanceof CaffeineCacheManager caffeine) {
                        caffeine.registerCustomCache(
                                "quotes",
                                Caffeine.newBuilder()
                                        .expireAfterWrite(Duration.ofMinutes(1))
                                        .build());
                    }
                })
                .run(context -> {
                    assertHit(context);
                    context.getBean(CacheManager.class).getCache("other").put(1, 1);
                    context.getBean(ConcordCacheManager.class).createCache("carts", new MutableConfiguration<>());
                    assertLimits(context, "quotes", 10_000, 60_000);
                    assertLimits(context, "other", 5, ETERNAL);
                    assertLimits(context, "carts", 10_000, ETERNAL);
                });
    }

    @Test
    void anExistingCacheFollowsTheSpecificationAndThenConcordsSetting(@TempDir Path directory) {
        ApplicationContextRunner durable =
                application.withPropertyValues("concord.durability=disk", "concord.directory=" + directory);
        durable.run(context -> context.getBean(Quotes.class).quote("rice"));
        durable.withPropertyValues(SPEC + "expireAfterWrite=10m").run(context -> {
            assertHit(context);
            assertLimits(context, "quotes", 10_000, 600_000);
        });
        durable.withPropertyValues("concord.caches.default.time-to-live=1m").run(context -> {
            context.getBean(Quotes.class).quote("tea");
            assertLimits(context, "quotes", 10_000, 60_000);
        });
    }

    @Test
    void caffeineStaysIfConcordHasNoEquivalent() {
        assertKeepsCaffeine(application.withPropertyValues(SPEC + "maximumSize=0"), "max-entries");
        assertKeepsCaffeine(application.withPropertyValues(SPEC + "expireAfterWrite=0s"), "time-to-live");
        assertKeepsCaffeine(application.withBean(CacheLoader.class, () -> key -> key), "loader");
        assertKeepsCaffeine(
                application.withBean(
                        Caffeine.class,
                        () -> Caffeine.newBuilder().maximumWeight(9).weigher((key, value) -> 1)),
                "weight");
        assertKeepsCaffeine(
                application.withBean(
                        Caffeine.class,
                        () -> Caffeine.newBuilder().expireAfter(Expiry.creating((key, value) -> Duration.ofDays(1)))),
                "each entry");
        assertKeepsCaffeine(
                application.withBean(
                        Caffeine.class, () -> Caffeine.newBuilder().removalListener((key, value, cause) -> {})),
                "listener");
    }

    private static void assertKeepsCaffeine(ApplicationContextRunner application, String reason) {
        assertKept(application, "CaffeineCacheManager", reason);
    }

    @Test
    void theApplicationsOwnChoiceStands() {
        ApplicationContextRunner caffeine = application.withPropertyValues(SPEC + "maximumSize=0");
        assertAdopted(caffeine.withPropertyValues("spring.cache.type=jcache"), 10_000, ETERNAL);
        try (StarterWarnings warnings = new StarterWarnings()) {
            caffeine.withPropertyValues("spring.cache.type=caffeine")
                    .run(context -> assertThat(context).hasSingleBean(CaffeineCacheManager.class));
            caffeine.withBean(ConcurrentMapCacheManager.class)
                    .run(context -> assertThat(context).hasSingleBean(CacheManager.class));
            caffeine.withBean(ConcurrentMapCache.class, "quotes")
                    .run(context -> assertThat(context).hasSingleBean(SimpleCacheManager.class));
            assertThat(warnings.messages()).isEmpty();
        }
    }
}
