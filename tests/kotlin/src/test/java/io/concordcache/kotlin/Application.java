package io.concordcache.kotlin;

import java.util.Objects;
import java.util.stream.Stream;
import org.aspectj.lang.JoinPoint;
import org.aspectj.lang.annotation.Aspect;
import org.aspectj.lang.annotation.Before;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Profile;
import org.springframework.util.ClassUtils;

/** A running Spring Boot application with the annotated methods, which tests share. */
final class Application implements AutoCloseable {
    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @EnableCaching(order = 0)
    @Import({InnerAspect.class, ReactiveMethods.InheritedMethods.class})
    static class Beans {}

    /** Runs behind the cache interceptor, and fails on a thread that does not know the invocation. */
    @Aspect
    static class InnerAspect {
        @Before("execution(* io.concordcache.kotlin.Suspending.*(..))")
        public void before(JoinPoint call) {
            Objects.requireNonNull(call.getSignature());
        }
    }

    /** Replaces Spring's interceptor with a subclass. */
    @Configuration(proxyBeanMethods = false)
    @Profile("own-interceptor")
    static class OwnInterceptor {
        @Bean
        @SuppressWarnings("serial")
        static CacheInterceptor cacheInterceptor(CacheOperationSource source) {
            CacheInterceptor own = new CacheInterceptor() {};
            own.setCacheOperationSource(source);
            return own;
        }
    }

    private final ConfigurableApplicationContext context;

    Application(String... properties) {
        context = new SpringApplicationBuilder(
                        Beans.class, OwnInterceptor.class, kotlinClass("KotlinCoroutines"), kotlinClass("KotlinValues"))
                .sources(
                        Stream.of(Operation.values()).map(ReactiveMethods::with).toArray(Class<?>[]::new))
                .properties(Stream.of("json", "json-optional", "json-flow", "json-suspending-flow")
                        .map(cache -> "concord.caches." + cache + ".marshaller=json")
                        .toArray(String[]::new))
                .properties("concord.caches.refreshed.refresh-after=20ms")
                .properties(properties)
                .run();
    }

    /** Kotlin is compiled after Java. */
    private static Class<?> kotlinClass(String name) {
        return ClassUtils.resolveClassName(Application.class.getPackageName() + "." + name, null);
    }

    <T> T bean(Class<T> type) {
        return context.getBean(type);
    }

    Cache cache(String name) {
        return bean(CacheManager.class).getCache(name);
    }

    @Override
    public void close() {
        context.close();
    }
}
