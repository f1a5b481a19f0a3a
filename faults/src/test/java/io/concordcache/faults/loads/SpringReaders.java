package io.concordcache.faults.loads;

import io.concordcache.faults.loads.LoadPath.Context;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntToLongFunction;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.autoconfigure.jdbc.DataSourceAutoConfiguration;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.AbstractPlatformTransactionManager;
import org.springframework.transaction.support.DefaultTransactionStatus;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/** The readers that call Spring's {@code @Cacheable} and write through {@code @CacheEvict}, on the JCache manager of the process. */
final class SpringReaders {
    private static final Executor BACKGROUND = Executors.newCachedThreadPool();
    /** Between an eviction and its commit, and between a transaction's snapshot and its cached read. */
    private static final long TRANSACTION_MILLIS = 10;

    private static @Nullable SpringRepository repository;

    private SpringReaders() {}

    /** A method of the repository. */
    interface Method<T> {
        T call(SpringRepository repository, int row, Supplier<T> body);
    }

    static RowReader<?> of(Context context, Method<Long> method) {
        SpringRepository bean = repository(context.manager());
        return reader(
                context, row -> method.call(bean, row, () -> context.loader().apply(row)), evicting(context));
    }

    static RowReader<?> ofFuture(Context context, Method<CompletableFuture<Long>> method) {
        SpringRepository bean = repository(context.manager());
        return reader(
                context, row -> method.call(bean, row, () -> load(context, row)).join(), evicting(context));
    }

    /** Calls and results are on event loops. */
    static RowReader<?> ofMono(Context context) {
        SpringRepository bean = repository(context.manager());
        return reader(
                context,
                row -> onEventLoop(() ->
                        bean.mono(row, Mono.fromFuture(() -> load(context, row)).publishOn(Schedulers.parallel()))),
                row -> {
                    long version = context.rows().increment(row);
                    return onEventLoop(() -> bean.evictMono(row, Mono.just(version)));
                });
    }

    /** A reader caches from the snapshot of its transaction. A writer evicts first, and its change is visible only at the end. */
    static RowReader<?> inTransactions(Context context) {
        SpringRepository bean = repository(context.manager());
        return reader(
                context,
                row -> bean.inTransaction(() -> {
                    long snapshot = context.rows().version(row);
                    pause(TRANSACTION_MILLIS / 5);
                    return bean.transactional(
                            row, () -> Math.min(snapshot, context.loader().apply(row)));
                }),
                row -> bean.inTransaction(() -> {
                    bean.evict(context.name(), row, () -> 0);
                    pause(TRANSACTION_MILLIS);
                    return context.rows().increment(row);
                }));
    }

    private static IntToLongFunction evicting(Context context) {
        SpringRepository bean = repository(context.manager());
        return row -> bean.evict(context.name(), row, () -> context.rows().increment(row));
    }

    private static CompletableFuture<Long> load(Context context, int row) {
        return CompletableFuture.supplyAsync(() -> context.loader().apply(row), BACKGROUND);
    }

    private static long onEventLoop(Supplier<Mono<Long>> call) {
        return Mono.defer(call).subscribeOn(Schedulers.parallel()).toFuture().join();
    }

    private static void pause(long maxMillis) {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(TimeUnit.MILLISECONDS.toNanos(maxMillis)));
    }

    private static RowReader<Object> reader(Context context, IntToLongFunction read, IntToLongFunction update) {
        Cache<Object, Object> cache = context.manager().getCache(context.name());
        if (cache == null) {
            cache = context.manager().createCache(context.name(), new MutableConfiguration<>());
        }
        return new RowReader<>(
                cache, Integer::valueOf, rows -> Map.of(rows.get(0), read.applyAsLong(rows.get(0))), update);
    }

    /** Starts the one Spring application of this process at the first call. */
    private static synchronized SpringRepository repository(CacheManager manager) {
        if (repository == null) {
            AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
            context.getBeanFactory().registerSingleton("jCacheManager", manager);
            context.register(Beans.class);
            context.refresh();
            repository = context.getBean(SpringRepository.class);
        }
        return repository;
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration(exclude = DataSourceAutoConfiguration.class)
    @EnableCaching
    @Import({SpringRepository.class, Transactions.class})
    static class Beans {
        @Bean
        CacheResolver firstArgument(org.springframework.cache.CacheManager manager) {
            return call -> List.of(Objects.requireNonNull(manager.getCache((String) call.getArgs()[0])));
        }
    }

    /** Transactions without a resource: a row lock of a stopped process would stall the writers of all others. */
    static final class Transactions extends AbstractPlatformTransactionManager {
        @Override
        protected Object doGetTransaction() {
            return new Object();
        }

        @Override
        protected void doBegin(Object transaction, TransactionDefinition definition) {}

        @Override
        protected void doCommit(DefaultTransactionStatus status) {}

        @Override
        protected void doRollback(DefaultTransactionStatus status) {}
    }
}
