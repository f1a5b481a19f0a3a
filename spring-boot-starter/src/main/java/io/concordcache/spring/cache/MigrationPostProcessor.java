package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.compat.MigrationHistory;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.core.PriorityOrdered;

/** Discards the results of annotated methods if Flyway or Liquibase has migrated the database while its beans were created. Needs JDBC. Thread-safe. */
public final class MigrationPostProcessor implements BeanPostProcessor, PriorityOrdered, SmartInitializingSingleton {
    private final ListableBeanFactory beans;
    private final Queue<MigrationHistory> histories = new ConcurrentLinkedQueue<>();
    private final Set<ConcordCacheManager> managers = ConcurrentHashMap.newKeySet();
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
        Object provider = bean instanceof JCacheCacheManager spring ? spring.getCacheManager() : bean;
        if (provider instanceof ConcordCacheManager own) {
            managers.add(own);
        } else if (MigrationHistory.isTool(bean)
                && (!isStarted || (beans.containsBeanDefinition(name) && beans.isSingleton(name)))
                && beans.getBeanNamesForType(CacheManager.class, true, false).length > 0) {
            histories.add(new MigrationHistory(bean));
        }
        return bean;
    }

    /** With lazy initialization, the migrations run when the first bean needs the database. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (isStarted && MigrationHistory.mayHaveMigrated(bean)) {
            discardIfMigrated();
        }
        return bean;
    }

    @Override
    public void afterSingletonsInstantiated() {
        isStarted = true;
        discardIfMigrated();
    }

    private void discardIfMigrated() {
        managers.removeIf(ConcordCacheManager::isClosed);
        if (!managers.isEmpty() && histories.removeIf(MigrationHistory::hasChanged)) {
            LoggerFactory.getLogger(MigrationPostProcessor.class)
                    .info("The database has been migrated, so cached methods ignore their earlier results");
            managers.forEach(AnnotationSupport::discardResults);
        }
    }
}
