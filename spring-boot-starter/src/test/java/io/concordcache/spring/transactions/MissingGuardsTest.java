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
import java.util.function.Function;
import java.util.stream.Stream;
import javax.cache.annotation.CacheKey;
import javax.cache.annotation.CacheValue;
import javax.cache.configuration.MutableConfiguration;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.reactivestreams.Publisher;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.target.SingletonTargetSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheOperationInvoker.ThrowableWrapper;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.cache.jcache.interceptor.JCacheInterceptor;
import org.springframework.cache.jcache.interceptor.JCacheOperationSource;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.AdviceMode;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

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

    /** Calls Spring's aspects as a woven method does: it asks for their singletons, whose advice runs {@code execute}. */
    @Configuration(proxyBeanMethods = false)
    @EnableCaching(mode = AdviceMode.ASPECTJ)
    static class Woven {
        @Bean
        static BeanPostProcessor weaver() {
            return new BeanPostProcessor() {
                @Override
                public Object postProcessAfterInitialization(Object bean, String name) {
                    Object woven = bean instanceof Jsr107Methods ? new ProxyFactory(bean).getProxy() : bean;
                    if (woven instanceof SpringMethods || woven instanceof Jsr107Methods) {
                        ((Advised) woven).addAdvice(advice("AnnotationCacheAspect"));
                        ((Advised) woven).addAdvice(advice("JCacheCacheAspect"));
                    }
                    return woven;
                }
            };
        }

        private static MethodInterceptor advice(String aspect) {
            return call -> {
                CacheOperationInvoker body = () -> {
                    try {
                        return call.proceed();
                    } catch (Throwable e) {
                        throw new ThrowableWrapper(e);
                    }
                };
                Object singleton = Class.forName("org.springframework.cache.aspectj." + aspect)
                        .getMethod("aspectOf")
                        .invoke(null);
                try {
                    return ReflectionTestUtils.invokeMethod(
                            singleton, "execute", body, call.getThis(), call.getMethod(), call.getArguments());
                } catch (ThrowableWrapper e) {
                    throw e.getOriginal();
                }
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableTransactionManagement(proxyTargetClass = true)
    static class ClassProxies {}

    /** Spring looks for a cached publisher of this type otherwise than for a {@code Mono}. */
    static class Publishers {
        @Cacheable(cacheNames = "pages", key = "#p0")
        @CacheEvict(cacheNames = "prices", key = "#p0")
        public Publisher<String> loadAndEvict(String key, Publisher<String> work) {
            return work;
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
        return uncachedApplication(role)
                .withUserConfiguration(SpringRulesContract.Defaults.class)
                .withUserConfiguration(custom);
    }

    private ApplicationContextRunner uncachedApplication(StoreRole role) throws IOException {
        ConcordCacheManager store = StoreFixture.start(role, "limits.value=1MB", opened);
        store.createCache("prices", new MutableConfiguration<>());
        store.createCache("pages", new MutableConfiguration<>());
        return Boot.with("TransactionAutoConfiguration")
                .withAllowBeanDefinitionOverriding(true)
                .withBean(ConcordCacheManager.class, () -> store)
                .withUserConfiguration(SpringMethods.class, Jsr107Methods.class, ObservedTransactionManager.class);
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
    void theAspectsOfAspectJAreGuardedInEachContext() throws IOException {
        uncachedApplication(StoreRole.SINGLE_NODE)
                .withUserConfiguration(Woven.class)
                .run(MissingGuardsTest::assertIsGuarded);
        application(StoreRole.SINGLE_NODE)
                .run(parent -> new ApplicationContextRunner()
                        .withParent(parent)
                        .withUserConfiguration(
                                Woven.class, ClassProxies.class, SpringMethods.class, Jsr107Methods.class)
                        .run(MissingGuardsTest::assertIsGuarded));
        assertThat(warnings.messages()).isEmpty();
    }

    @Test
    void aCachedPublisherLocksItsEvictionBehindTheApplicationsOwnInterceptor() throws IOException {
        application(StoreRole.SINGLE_NODE, OwnInterceptor.class, Publishers.class)
                .run(context -> {
                    SpringMethods methods = context.getBean(SpringMethods.class);
                    for (Scheduler thread : List.of(Schedulers.immediate(), Schedulers.parallel())) {
                        String key = UUID.randomUUID().toString();
                        Function<Mono<String>, String> call = work -> Flux.defer(
                                        () -> context.getBean(Publishers.class).loadAndEvict(key, work.flux()))
                                .subscribeOn(thread)
                                .blockLast();
                        methods.get(key, () -> "old");
                        assertThatThrownBy(() -> call.apply(Mono.error(new SecurityException())))
                                .isInstanceOf(SecurityException.class);
                        assertThat(methods.get(key, () -> "new")).isEqualTo("new");

                        assertThat(Stream.of("loaded", "a miss").map(Mono::just).map(call))
                                .containsOnly("loaded");
                        assertThat(List.of(methods.get(key, () -> "newer"), methods.get(key, () -> "a miss")))
                                .containsOnly("newer");
                    }
                });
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
