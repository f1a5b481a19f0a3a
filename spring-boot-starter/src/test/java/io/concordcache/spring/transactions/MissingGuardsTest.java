package io.concordcache.spring.transactions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.member.StoreRole;
import io.concordcache.spring.Boot;
import io.concordcache.spring.contract.StarterWarnings;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.StoreFixture;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Unusual set-ups are guarded, or else are reported and still publish no uncommitted value. */
@Tag("slow")
class MissingGuardsTest {
    @Configuration(proxyBeanMethods = false)
    static class OwnInterceptor {
        @Bean
        @SuppressWarnings("serial")
        static CacheInterceptor cacheInterceptor(CacheOperationSource source) {
            CacheInterceptor own = new CacheInterceptor() {};
            own.setCacheOperationSource(source);
            return own;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnJCacheInterceptor {
        @Bean
        @SuppressWarnings("serial")
        static JCacheInterceptor jCacheInterceptor(JCacheOperationSource source) {
            JCacheInterceptor own = new JCacheInterceptor() {};
            own.setCacheOperationSource(source);
            return own;
        }
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnManager {
        @Bean
        JCacheCacheManager ownManager(ConcordCacheManager concord) {
            return new JCacheCacheManager(concord) {};
        }
    }

    record Decorating(ObjectProvider<CacheManager> managers) implements CachingConfigurer {
        @Override
        public CacheResolver cacheResolver() {
            return context -> List.of(ProxyFactory.getProxy(
                    Cache.class, new SingletonTargetSource(managers.getObject().getCache("prices"))));
        }
    }

    static class Jsr107Methods {
        @javax.cache.annotation.CachePut(cacheName = "prices")
        public void put(@CacheKey String key, @CacheValue String value, Runnable body) {
            body.run();
        }
    }

    private final StarterWarnings warnings = new StarterWarnings();
    private final Deque<AutoCloseable> opened = new ArrayDeque<>(List.of(warnings));

    @AfterEach
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    private ApplicationContextRunner application(StoreRole role, Class<?>... custom) throws IOException {
        ConcordCacheManager store = StoreFixture.start(role, "limits.value=1MB", opened);
        store.createCache("prices", new MutableConfiguration<>());
        return Boot.with("TransactionAutoConfiguration")
                .withAllowBeanDefinitionOverriding(true)
                .withBean(ConcordCacheManager.class, () -> store)
                .withUserConfiguration(
                        SpringRulesContract.Defaults.class,
                        SpringMethods.class,
                        Jsr107Methods.class,
                        ObservedTransactionManager.class)
                .withUserConfiguration(custom);
    }

    private static void assertOnlyDirectPutsSurviveARollback(ApplicationContext context) {
        SpringMethods methods = context.getBean(SpringMethods.class);
        Cache prices = context.getBean(CacheManager.class).getCache("prices");
        methods.newTransaction(() -> {
            methods.get("load", () -> "uncommitted");
            methods.put("put", "uncommitted", () -> prices.put("direct", 1));
            context.getBean(Jsr107Methods.class)
                    .put("JSR-107", "uncommitted", () -> prices.put("direct in JSR-107", 1));
            methods.setRollbackOnly();
        });
        assertThat(List.of("load", "put", "JSR-107", "direct", "direct in JSR-107"))
                .filteredOn(key -> prices.get(key) != null)
                .containsExactly("direct", "direct in JSR-107");
    }

    private static void assertIsGuarded(ApplicationContext context) {
        SpringMethods methods = context.getBean(SpringMethods.class);
        for (BiConsumer<Object, Runnable> eviction :
                List.<BiConsumer<Object, Runnable>>of(methods::evict, methods::evictUnlessForbidden)) {
            String key = UUID.randomUUID().toString();
            methods.get(key, () -> "old");
            Runnable failing = () -> {
                throw new IllegalStateException("the key has " + methods.get(key, () -> "no entry"));
            };
            assertThatThrownBy(() -> eviction.accept(key, failing)).hasMessage("the key has no entry");
            assertThat(methods.get(key, () -> "new")).isEqualTo("new");
            assertThat(methods.get(key, () -> "a miss")).isEqualTo("new");
        }
        assertOnlyDirectPutsSurviveARollback(context);
    }

    @Test
    void theDefaultsPassTheStartupCheck() throws IOException {
        application(StoreRole.SINGLE_NODE).run(MissingGuardsTest::assertOnlyDirectPutsSurviveARollback);
        assertThat(warnings.messages()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = {OwnInterceptor.class, OwnJCacheInterceptor.class, OwnManager.class, Decorating.class})
    void theApplicationsOwnPartsAreGuarded(Class<?> own) throws IOException {
        application(StoreRole.SINGLE_NODE, own).run(MissingGuardsTest::assertIsGuarded);

        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    void theInterceptorsOfAChildContextAreGuarded() throws IOException {
        application(StoreRole.SINGLE_NODE)
                .run(parent -> new ApplicationContextRunner()
                        .withParent(parent)
                        .withUserConfiguration(
                                SpringRulesContract.Defaults.class,
                                SpringRulesContract.TransactionsOutside.class,
                                SpringMethods.class)
                        .run(MissingGuardsTest::assertIsGuarded));
        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    void anotherProviderIsLeftAlone() throws IOException {
        application(StoreRole.SINGLE_NODE, OwnInterceptor.class)
                .withPropertyValues("spring.cache.type=simple")
                .run(context -> assertThat(context.getBean(SpringMethods.class).get("key", () -> 1))
                        .isEqualTo(1));
        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    void anInterceptorThatIsNoBeanIsReportedAtItsFirstPut() throws IOException {
        application(StoreRole.SINGLE_NODE).run(context -> {
            CacheInterceptor own = new CacheInterceptor();
            own.setCacheOperationSource(context.getBean(CacheOperationSource.class));
            own.setCacheManager(context.getBean(CacheManager.class));
            own.afterSingletonsInstantiated();
            ProxyFactory factory = new ProxyFactory(new SpringMethods());
            factory.addAdvice(own);
            SpringMethods methods = context.getBean(SpringMethods.class);
            methods.newTransaction(
                    () -> ((AnnotatedMethods) factory.getProxy()).put("key", "uncommitted", methods::setRollbackOnly));
            assertThat(methods.get("key", () -> "miss")).isEqualTo("miss");
        });
        assertThat(warnings.messages()).singleElement().asString().contains("Make the interceptor a bean");
    }
}
