package io.concordcache.spring.contract;

import static io.concordcache.spring.contract.Application.newKey;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.Serializable;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.support.SimpleValueWrapper;

/** Locks, type checks and hits behind a decorator that prefixes the keys and wraps the values. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RewritingDecoratorTest {
    private final Application application = new Application(List.of(), Decorator.class, TypedMethods.class);
    private final TypedMethods typed = application.bean(TypedMethods.class);

    record Box(Object content) implements Serializable {}

    static class Decorator implements BeanPostProcessor {
        private static Object proxy(Class<?> type, Object target, MethodInterceptor advice) {
            ProxyFactory factory = new ProxyFactory(type, advice);
            factory.setTarget(target);
            return factory.getProxy();
        }

        private static Object unwrap(Object result) {
            return switch (result) {
                case Cache.ValueWrapper hit -> new SimpleValueWrapper(unwrap(hit.get()));
                case CompletableFuture<?> future -> future.thenApply(Decorator::unwrap);
                case Box box -> box.content();
                case null, default -> result;
            };
        }

        @Override
        public Object postProcessAfterInitialization(Object bean, String name) {
            MethodInterceptor rewrite = call -> {
                Object[] arguments = call.getArguments();
                if (arguments.length > 0) {
                    arguments[0] = "tenant:" + arguments[0];
                }
                if (arguments.length > 1) {
                    arguments[1] = switch (arguments[1]) {
                        case Callable<?> loader -> (Callable<?>) () -> new Box(loader.call());
                        case Supplier<?> loader ->
                            (Supplier<?>) () -> ((CompletableFuture<?>) loader.get()).thenApply(Box::new);
                        case null, default -> new Box(arguments[1]);
                    };
                }
                return unwrap(call.proceed());
            };
            return bean instanceof CacheManager
                    ? proxy(CacheManager.class, bean, call -> {
                        Object result = call.proceed();
                        return result instanceof Cache ? proxy(Cache.class, result, rewrite) : result;
                    })
                    : bean;
        }
    }

    static class TypedMethods {
        @Cacheable(cacheNames = "values", key = "#key")
        public Integer number(String key, int row) {
            return row;
        }

        @Cacheable(cacheNames = "values", key = "#key", sync = true)
        public Integer syncNumber(String key, int row) {
            return row;
        }

        @Cacheable(cacheNames = "values", key = "#key")
        public CompletableFuture<Integer> futureNumber(String key, int row) {
            return completedFuture(row);
        }

        @Cacheable(cacheNames = "values", key = "#key", sync = true)
        public CompletableFuture<Integer> syncFutureNumber(String key, int row) {
            return completedFuture(row);
        }

        @Cacheable(cacheNames = "loaded", key = "#key", sync = true)
        public Integer load(String key, int row) {
            return row;
        }

        @Cacheable(cacheNames = "loadedLater", key = "#key", sync = true)
        public CompletableFuture<Integer> loadLater(String key, int row) {
            return completedFuture(row);
        }
    }

    @AfterAll
    void stop() {
        application.close();
    }

    @Test
    void aMethodThatThrowsLeavesNoOldValue() {
        for (Style style : Style.values()) {
            String key = newKey();
            application.read(style, key, "old");
            assertThatThrownBy(() -> Waits.result(
                            style.evict(application.methods(), key, Source.failing(new IllegalStateException()))))
                    .isInstanceOf(IllegalStateException.class);

            assertThat(List.of(application.read(style, key, "new"), application.read(style, key, "a miss")))
                    .as("%s", style)
                    .containsOnly("new");
        }
    }

    @Test
    void aValueOfAnotherTypeIsAMiss() {
        String key = newKey();
        assertThat(List.of(typed.number(key, 1), typed.number(key, 2))).containsOnly(1);
        application.put(Style.VALUE, key, "text");

        assertThat(List.of(
                        typed.number(key, 3),
                        typed.syncNumber(key, 3),
                        typed.futureNumber(key, 3).join(),
                        typed.syncFutureNumber(key, 3).join()))
                .containsOnly(3);
    }

    @Test
    void theValuesOfWrappedLoadersAreHit() {
        assertThat(List.of(typed.load("key", 1), typed.load("key", 2))).containsOnly(1);
        assertThat(List.of(
                        typed.loadLater("key", 1).join(),
                        typed.loadLater("key", 2).join()))
                .containsOnly(1);
    }
}
