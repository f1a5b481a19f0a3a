package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Waits.eventually;
import static io.concordcache.spring.contract.Waits.result;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.spring.Boot;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** A running Spring Boot application with {@link CachedMethods}, transactions and metrics, which tests share. */
final class Application implements AutoCloseable {
    private static final String[] AUTO_CONFIGURATIONS = {
        "MetricsAutoConfiguration",
        "CompositeMeterRegistryAutoConfiguration",
        "SimpleMetricsExportAutoConfiguration",
        "CacheMetricsAutoConfiguration",
        "DataSourceAutoConfiguration",
        "DataSourceTransactionManagerAutoConfiguration",
        "TransactionAutoConfiguration",
        "TransactionManagerCustomizationAutoConfiguration"
    };
    private static final AtomicLong KEYS = new AtomicLong();

    @Configuration(proxyBeanMethods = false)
    @EnableCaching
    @Import(CachedMethods.class)
    static class Beans {
        @Bean
        CacheResolver firstArgument(CacheManager manager) {
            return call -> List.of(Objects.requireNonNull(manager.getCache((String) call.getArgs()[0])));
        }
    }

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
    private final CachedMethods methods;

    /** Returns when the application has started. */
    Application(List<String> properties, Class<?>... configurations) {
        TestPropertyValues.of(properties)
                .and("spring.datasource.hikari.minimum-idle=1")
                .applyTo(context);
        context.register(Beans.class);
        Arrays.stream(configurations).forEach(context::register);
        context.register(Configurations.getClasses(Boot.autoConfigurations(AUTO_CONFIGURATIONS)));
        context.refresh();
        methods = bean(CachedMethods.class);
    }

    static String newKey() {
        return "key-" + KEYS.incrementAndGet();
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    CachedMethods methods() {
        return methods;
    }

    Cache cache(String name) {
        return Objects.requireNonNull(bean(CacheManager.class).getCache(name), name);
    }

    CacheStore store() {
        return bean(ConcordCacheManager.class).store();
    }

    /** Calls a cached method whose body returns {@code loaded}, and waits for the result. */
    String read(Style style, String key, String loaded) {
        return read(style, key, Source.of(loaded));
    }

    String read(Style style, String key, Source source) {
        return result(style.read(methods, key, source));
    }

    String put(Style style, String key, String value) {
        return result(style.put(methods, key, Source.of(value)));
    }

    String evict(Style style, String key) {
        return result(style.evict(methods, key, Source.of("evicted")));
    }

    /** The sum of the meters with this name and these tags; 0 if there is none. */
    double meter(String name, String... tags) {
        return bean(MeterRegistry.class).find(name).tags(tags).meters().stream()
                .mapToDouble(meter -> meter.measure().iterator().next().getValue())
                .sum();
    }

    double fallbacks() {
        return meter("concord.cache.fallbacks");
    }

    /** Reads until the node has noticed that it has no quorum. */
    void awaitOutage() {
        eventually(() -> {
            var _ = catchThrowable(() -> store().checkLinearizableRead(store().operationTimeout()));
            assertThat(store().outage()).as("outage").isNotNull();
        });
    }

    /** Waits until a method of this style has a hit. */
    void awaitHit(Style style) {
        eventually(() -> {
            String key = newKey();
            read(style, key, "first");
            assertThat(read(style, key, "second"))
                    .as("second call of %s", style)
                    .isEqualTo("first");
        });
    }

    @Override
    public void close() {
        context.close();
    }
}
