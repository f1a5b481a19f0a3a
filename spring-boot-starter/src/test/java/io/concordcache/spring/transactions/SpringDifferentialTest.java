package io.concordcache.spring.transactions;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.Boot;
import io.concordcache.transactions.AnnotatedMethods;
import io.concordcache.transactions.differential.AnnotatedDifferentialContract;
import io.concordcache.transactions.differential.Application;
import io.concordcache.transactions.differential.Release;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** The differential test of annotated methods in Spring Boot, with both orders of the caching and the transaction advice. */
class SpringDifferentialTest extends AnnotatedDifferentialContract {
    @Override
    public Application start(Release release, ClassLoader loader, List<String> settings) {
        AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();
        context.setClassLoader(loader);
        TestPropertyValues.of(settings.stream().map(setting -> "concord." + setting))
                .and("spring.application.name=shop")
                .applyTo(context);
        context.register(
                SpringRulesContract.Defaults.class,
                SpringMethods.class,
                ResultKeys.class,
                ObservedTransactionManager.class);
        if (release.hasTransactionsOutside()) {
            context.register(SpringRulesContract.TransactionsOutside.class);
        }
        context.register(Configurations.getClasses(Boot.autoConfigurations("TransactionAutoConfiguration")));
        context.refresh();
        return new SpringApplication(context);
    }

    private record SpringApplication(AnnotationConfigApplicationContext context) implements Application {
        @Override
        public ConcordCacheManager manager() {
            return context.getBean(ConcordCacheManager.class);
        }

        @Override
        public AnnotatedMethods methods() {
            return context.getBean(SpringMethods.class);
        }

        @Override
        public Optional<ResultKeyMethods> resultKeyMethods() {
            return Optional.of(context.getBean(ResultKeys.class));
        }

        @Override
        public void inProgrammaticTransaction(Runnable body) {
            TransactionTemplate template = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
            template.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
            template.executeWithoutResult(_ -> body.run());
        }

        @Override
        public void close() {
            context.close();
        }
    }

    @CacheConfig(cacheNames = "prices")
    public static class ResultKeys implements Application.ResultKeyMethods {
        @Override
        @CachePut(key = "#result.key")
        public Object put(Supplier<Object> body) {
            return body.get();
        }

        @Override
        @CacheEvict(key = "#result.key")
        public Object evict(Supplier<Object> body) {
            return body.get();
        }

        @Override
        @Transactional
        @CachePut(key = "#result.key")
        public Object transactionalPut(Supplier<Object> body) {
            return body.get();
        }

        @Override
        @Transactional
        @CacheEvict(key = "#result.key")
        public Object transactionalEvict(Supplier<Object> body) {
            return body.get();
        }
    }
}
