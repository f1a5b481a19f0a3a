package io.concordcache.spring.cache;

import io.concordcache.jcache.AnnotationSupport;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.compat.MigrationHistory;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import javax.sql.DataSource;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.cache.CacheManager;
import org.springframework.cache.jcache.JCacheCacheManager;
import org.springframework.context.ApplicationListener;
import org.springframework.core.PriorityOrdered;

/**
 * Discards the results of annotated methods if Flyway or Liquibase has migrated the database. It checks that after the beans were created,
 * after the application's runners, and then periodically. Needs JDBC. Thread-safe.
 */
public final class MigrationPostProcessor
        implements BeanPostProcessor,
                PriorityOrdered,
                SmartInitializingSingleton,
                ApplicationListener<ApplicationReadyEvent>,
                DisposableBean {
    private final ListableBeanFactory beans;
    private final Queue<MigrationHistory> histories = new ConcurrentLinkedQueue<>();
    private final Set<ConcordCacheManager> managers = ConcurrentHashMap.newKeySet();
    private final MigrationPoller poller = new MigrationPoller(this::poll);
    private volatile boolean isStarted;
    private volatile boolean hasDataSource;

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
        if (bean instanceof DataSource) {
            hasDataSource = true;
        }
        Object provider = bean instanceof JCacheCacheManager spring ? spring.getCacheManager() : bean;
        if (provider instanceof ConcordCacheManager own) {
            managers.add(own);
        } else if (MigrationHistory.isTool(bean)
                && (!isStarted || (beans.containsBeanDefinition(name) && beans.isSingleton(name)))
                && hasSpringCaches()) {
            histories.add(MigrationHistory.ofTool(bean));
        }
        return bean;
    }

    private boolean hasSpringCaches() {
        return beans.getBeanNamesForType(CacheManager.class, true, false).length > 0;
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

    @Override
    public void onApplicationEvent(ApplicationReadyEvent event) {
        discardIfMigrated();
    }

    @Override
    public void destroy() {
        poller.stop();
    }

    private void discardIfMigrated() {
        managers.removeIf(ConcordCacheManager::isClosed);
        if (histories.isEmpty()
                && managers.stream().anyMatch(manager -> hasDataSource || AnnotationSupport.outlivesInstance(manager))
                && hasSpringCaches()) { // a separate job may run the tool
            histories.add(MigrationHistory.in(
                    () -> beans.getBeanProvider(DataSource.class).getIfUnique()));
        }
        if (!managers.isEmpty()) {
            for (MigrationHistory history : histories) {
                MigrationHistory.Reading now = history.read();
                managers.forEach(manager -> discardIfMigrated(manager, now));
                if (history.mayChange()) {
                    poller.start();
                }
            }
        }
    }

    /** All instances notice the same migration, and one discard is enough. */
    private void poll() {
        managers.removeIf(ConcordCacheManager::isClosed);
        for (MigrationHistory history : histories) {
            if (history.readIfChanged() instanceof MigrationHistory.Reading now) {
                managers.stream()
                        .filter(manager -> !AnnotationSupport.outlivesInstance(manager)
                                || !AnnotationSupport.hasRecordedMigrations(manager, now.tables()))
                        .forEach(manager -> discardIfMigrated(manager, now));
            }
        }
    }

    private static void discardIfMigrated(ConcordCacheManager manager, MigrationHistory.Reading now) {
        boolean isDiscarded = AnnotationSupport.outlivesInstance(manager)
                && AnnotationSupport.discardResultsIfMigrated(manager, now.tables());
        if (!isDiscarded && now.hasChanged()) {
            AnnotationSupport.discardResults(manager);
        }
        if (isDiscarded || now.hasChanged()) {
            LoggerFactory.getLogger(MigrationPostProcessor.class)
                    .info("The database may have been migrated, so cached methods ignore their earlier results");
        }
    }
}
