package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static io.concordcache.spring.contract.Waits.onAnotherThread;
import static io.concordcache.spring.contract.Waits.result;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import java.lang.reflect.Method;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import javax.cache.configuration.MutableConfiguration;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.AnnotationCacheOperationSource;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationInvoker;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.annotation.Bean;
import org.springframework.transaction.support.TransactionTemplate;

/** The application's own decorators, cache managers and interceptors still run, and let no load overwrite an eviction. */
@Tag("slow")
@Timeout(60)
class OwnInfrastructureTest {
    private static final List<String> TRACE = new CopyOnWriteArrayList<>();

    private static <T> T proxy(Class<T> type, T target, MethodInterceptor advice) {
        ProxyFactory factory = new ProxyFactory(type, advice);
        factory.setTarget(target);
        return type.cast(factory.getProxy());
    }

    private static CacheManager decorated(CacheManager manager, MethodInterceptor advice) {
        return proxy(CacheManager.class, manager, call -> {
            Object result = call.proceed();
            return result instanceof Cache cache ? proxy(Cache.class, cache, advice) : result;
        });
    }

    private static CacheManager traced(CacheManager manager) {
        return decorated(manager, call -> {
            TRACE.add(call.getMethod().getName());
            return call.proceed();
        });
    }

    static class DecoratedManager implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return bean instanceof CacheManager manager ? traced(manager) : bean;
        }
    }

    static class ManagerThatIsNoBean {
        @Bean
        static CacheManager cacheManager(ConcordCacheManager concord) {
            Stream.of("values", "results").forEach(name -> concord.createCache(name, new MutableConfiguration<>()));
            JCacheCacheManager manager = new JCacheCacheManager(concord);
            manager.setTransactionAware(true);
            return traced(manager);
        }

        @Bean
        static ConcordCacheManager jcache() {
            return new ConcordCachingProvider()
                    .getCacheManager(URI.create("concord:local?durability=memory"), null)
                    .unwrap(ConcordCacheManager.class);
        }
    }

    /** Prefixes the keys and wraps the values. */
    static class RewritingDecorator implements BeanPostProcessor {
        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            return !(bean instanceof CacheManager manager)
                    ? bean
                    : decorated(manager, call -> {
                        Object[] arguments = call.getArguments();
                        if (arguments.length > 0) {
                            arguments[0] = "tenant:" + arguments[0];
                        }
                        if (call.getMethod().getName().equals("put")) {
                            arguments[1] = new ArrayList<>(List.of(arguments[1]));
                        }
                        Object result = call.proceed();
                        return result instanceof Cache.ValueWrapper hit
                                ? (Cache.ValueWrapper) () -> ((List<?>) hit.get()).getFirst()
                                : result;
                    });
        }
    }

    static class OwnInterceptor {
        @Bean
        @SuppressWarnings("serial")
        static CacheInterceptor cacheInterceptor(CacheOperationSource source) {
            CacheInterceptor own = new CacheInterceptor() {
                @Override
                protected void doPut(Cache cache, Object key, Object value) {
                    TRACE.add("put");
                    super.doPut(cache, key, value);
                }
            };
            own.setCacheOperationSource(source);
            return own;
        }
    }

    /** The application's own aspect, which calls Spring's handling without an advisor. */
    static class Aspect extends CacheAspectSupport {
        Aspect() {
            setCacheOperationSource(new AnnotationCacheOperationSource());
        }

        Object around(String key, CacheOperationInvoker body) throws NoSuchMethodException {
            Method method = CachedMethods.class.getMethod("value", String.class, Supplier.class);
            return execute(body, new CachedMethods(), method, new Object[] {key, null});
        }
    }

    @BeforeEach
    void clearTrace() {
        TRACE.clear();
    }

    private static String loadDuringAnEviction(Application application, Style style, String key) {
        return result(style.read(application.methods(), key, () -> {
            onAnotherThread(() -> application.evict(style, key));
            return completedFuture("old");
        }));
    }

    private static void assertReloadsOnce(Application application, Style style, String key) {
        assertThat(application.read(style, key, "new")).as("%s", style).isEqualTo("new");
        assertThat(application.read(style, key, "a miss")).as("%s", style).isEqualTo("new");
    }

    @ParameterizedTest
    @ValueSource(classes = {DecoratedManager.class, ManagerThatIsNoBean.class, OwnInterceptor.class})
    void noLoadOverwritesAnEviction(Class<?> setUp) {
        try (StarterWarnings warnings = new StarterWarnings();
                Application application = new Application(List.of(), setUp)) {
            TransactionTemplate transactions = application.bean(TransactionTemplate.class);
            for (Style style : Style.values()) {
                if (style.isAsynchronous() && setUp == ManagerThatIsNoBean.class) {
                    continue; // Spring's own adapter of JCache does not support it
                }
                String key = newKey();
                assertThat(loadDuringAnEviction(application, style, key)).isEqualTo("old");
                assertReloadsOnce(application, style, key);

                application.evict(style, key);
                transactions.execute(_ -> loadDuringAnEviction(application, style, key));
                transactions.execute(_ -> application.read(style, key, "committed"));
                assertThat(application.read(style, key, "a miss"))
                        .as("%s", style)
                        .isEqualTo("committed");

                assertThatThrownBy(() -> result(
                                style.evict(application.methods(), key, Source.failing(new IllegalStateException()))))
                        .isInstanceOf(IllegalStateException.class);
                assertReloadsOnce(application, style, key);

                application.put(style, key, "put");
                assertThat(application.read(style, key, "a miss"))
                        .as("%s", style)
                        .isEqualTo("put");
            }
            application.methods().value("null", () -> null);
            assertThat(application.methods().value("null", () -> "a miss")).isNull();

            assertThat(TRACE).contains("put");
            assertThat(warnings.messages()).isEmpty();
        }
    }

    @Test
    void aDecoratorMayChangeKeysAndValues() {
        try (Application application = new Application(List.of(), RewritingDecorator.class)) {
            loadDuringAnEviction(application, Style.VALUE, "key");

            assertReloadsOnce(application, Style.VALUE, "key");
            assertThat(application
                            .bean(ConcordCacheManager.class)
                            .getCache("values")
                            .get("tenant:key"))
                    .isEqualTo(List.of("new"));
        }
    }

    @Test
    void anAspectGuardsItsLoads() throws NoSuchMethodException {
        try (Application application = new Application(List.of(), Aspect.class)) {
            Aspect aspect = application.bean(Aspect.class);
            aspect.around("key", () -> {
                application.evict(Style.VALUE, "key");
                return "old";
            });

            assertThat(aspect.around("key", () -> "new")).isEqualTo("new");
            assertThat(aspect.around("key", () -> "a miss")).isEqualTo("new");
        }
    }
}
