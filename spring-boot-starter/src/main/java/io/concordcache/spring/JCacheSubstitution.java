package io.concordcache.spring;

import static io.concordcache.spring.SharedStores.isClustered;
import static io.concordcache.spring.SharedStores.starterSettings;

import io.concordcache.hibernate.ConcordRegionFactory;
import io.concordcache.hibernate.config.ReplacedCaches;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.cache.ReplicaSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.ApplicationContext;

/**
 * Replaces {@code hibernate-jcache} with Concord's region factory in one session factory of a clustered application. The former would keep a private
 * store in each JVM, or share values that have no mapping tag and are locked only within one JVM.
 */
final class JCacheSubstitution {
    private static final Logger LOG = LoggerFactory.getLogger(JCacheSubstitution.class);

    private final Map<String, Object> properties;
    private final Class<?> replaced;
    private final JCacheTarget target;
    private boolean isCircular;

    JCacheSubstitution(Map<String, Object> properties, Class<?> replaced, JCacheTarget target) {
        this.properties = properties;
        this.replaced = replaced;
        this.target = target;
    }

    /** @param contexts those to which the session factory may belong */
    void apply(List<? extends ApplicationContext> contexts) {
        ConcordCacheManager application = contexts.size() == 1 ? clusteredManager(contexts.get(0)) : null;
        if (application == null && !isClustered(target.settings())) {
            if (isCircular || contexts.stream().anyMatch(context -> isClustered(starterSettings(context)))) {
                LOG.warn(
                        "hibernate-jcache gives a session factory a private store, whose entries become stale in a cluster, and the application's cache"
                                + " manager cannot be determined. Set the factory's properties {}=concord and {}",
                        HibernateStoreProperties.FACTORY,
                        HibernateStoreProperties.STORE_URI);
            }
            return;
        }
        properties.put(HibernateStoreProperties.FACTORY, ConcordRegionFactory.class.getName());
        properties.replace("hibernate.cache.use_reference_entries", "false"); // instances cannot be shared
        if (!HibernateStoreProperties.namesStore(properties)) {
            selectStore(application);
        }
        if (contexts.size() == 1) {
            HibernateStoreProperties.addReplicaLag(
                    properties, ReplicaSettings.of(contexts.get(0).getEnvironment()));
        }
        properties.put(
                ReplacedCaches.PROPERTY,
                new ReplacedJCaches(
                        target.manager(),
                        present(target.manager(), application),
                        present(target.settings(), application == null ? null : application.settings())));
        LOG.warn(
                "Concord's region factory replaces {}, because hibernate-jcache is not correct in a cluster. Each region takes only the bounds and TTL of"
                        + " the JCache cache of its name{}. To finish the migration, set concord.hibernate.enabled=true, move those limits to"
                        + " hibernate.cache.concord.REGION.*, and remove {} and hibernate.javax.cache.*",
                replaced.getName(),
                isCircular
                        ? ", and may lack those that a JCacheManagerCustomizer sets, because the cache manager depends on the session factory"
                        : "",
                HibernateStoreProperties.FACTORY);
    }

    /** Keeps a cluster that the application has named for Hibernate. */
    private void selectStore(@Nullable ConcordCacheManager application) {
        ConcordSettings named = target.settings();
        boolean isOtherCluster = named != null
                && isClustered(named)
                && (application == null
                        || !named.node().equals(application.settings().node()));
        ConcordCacheManager manager = isOtherCluster ? target.manager() : application;
        if (manager == null) {
            properties.put(HibernateStoreProperties.STORE_URI, String.valueOf(target.uri()));
        } else {
            properties.put(HibernateStoreProperties.STORE, manager);
            HibernateStoreProperties.addClassFilter(properties, manager.settings());
        }
    }

    /** Returns a manager on the application's store, or null unless that is in a cluster. */
    private @Nullable ConcordCacheManager clusteredManager(ApplicationContext context) {
        ConcordSettings settings = starterSettings(context);
        if (settings != null && !isClustered(settings)) {
            return null;
        }
        // Opened first, because a bean that fails on a circular dependency closes its store.
        ConcordCacheManager spare = settings == null
                ? null
                : context.getBean(EarlyStoreStarter.class).spareManager(settings);
        try {
            ConcordCacheManager bean = SharedStores.managerBean(context);
            return bean != null ? bean : spare;
        } catch (BeansException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            isCircular = true;
            return spare;
        }
    }

    private static <T> List<T> present(@Nullable T first, @Nullable T second) {
        return Stream.concat(Stream.ofNullable(first), Stream.ofNullable(second))
                .distinct()
                .toList();
    }
}
