package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.compat.MigrationHistory;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.core.PriorityOrdered;

/** Discards the results of annotated methods if Flyway or Liquibase has migrated the database during the startup. Thread-safe. */
public final class MigrationPostProcessor implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final Queue<MigrationHistory> histories = new ConcurrentLinkedQueue<>();
    private final Queue<ConcordCacheManager> managers = new ConcurrentLinkedQueue<>();
    private volatile boolean isStarted;

    public MigrationPostProcessor(ListableBeanFactory beans) {
        this.beans = beans;
    }

    /** Before other post-processors, whose creation may need the database. */
    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE;
    }

    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (isStarted) {
            return bean;
        }
        if (bean instanceof JCacheCacheManager spring && spring.getCacheManager() instanceof ConcordCacheManager own) {
            managers.add(own);
        } else if (MigrationHistory.isTool(bean)
                && beans.getBeanNamesForType(CacheManager.class, true, false).length > 0) {
            histories.add(new MigrationHistory(bean));
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        isStarted = true;
        if (!managers.isEmpty() && histories.stream().anyMatch(MigrationHistory::hasChanged)) {
            LoggerFactory.getLogger(MigrationPostProcessor.class)
                    .info("The database has been migrated, so cached methods ignore their earlier results");
            managers.forEach(AnnotationSupport::discardResults);
        }
        histories.clear();
    }
}
