package io.concordcache.spring;

import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.compat.DataSourceProxies;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.aop.scope.ScopedObject;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.SmartInstantiationAwareBeanPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.PriorityOrdered;
import org.springframework.jdbc.datasource.DelegatingDataSource;

/** Observes the connections of each data source bean, so that its writes invalidate the second-level cache. Thread-safe. */
final class DataSourcePostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                PriorityOrdered,
                ApplicationListener<ContextRefreshedEvent>,
                DisposableBean {
    static final String BEAN = "concordDataSources";

    private static final Logger LOG = LoggerFactory.getLogger(DataSourcePostProcessor.class);

    private final ConfigurableApplicationContext context;
    private final ApplicationObserver observer = new ApplicationObserver(this::commonProperties);

    /** Includes those of other contexts, whose data sources this one uses. */
    private final Set<ApplicationObserver> observers = new CopyOnWriteArraySet<>(Set.of(observer));

    /** The beans that were observed before their initialization, because of a circular reference. */
    private final Set<String> early = ConcurrentHashMap.newKeySet();

    DataSourcePostProcessor(ConfigurableApplicationContext context) {
        this.context = context;
    }

    Set<ApplicationObserver> observers() {
        return observers;
    }

    /** Before tracing libraries add their wrappers. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Object getEarlyBeanReference(Object bean, String name) {
        if (bean instanceof DataSource source && !(bean instanceof DelegatingDataSource)) {
            early.add(name);
            return observe(source, declaredType(name), name);
        }
        return bean;
    }

    /** The target of a scoped proxy is a bean itself. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        return bean instanceof DataSource source && !(bean instanceof ScopedObject) && !early.remove(name)
                ? observe(source, declaredType(name), name)
                : bean;
    }

    private Class<?> declaredType(String name) {
        ConfigurableListableBeanFactory beans = context.getBeanFactory();
        if (beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name) instanceof RootBeanDefinition bean) {
            if (bean.getResolvedFactoryMethod() instanceof Method factory) {
                return factory.getReturnType();
            }
            if (bean.hasBeanClass()) {
                return bean.getBeanClass();
            }
        }
        return DataSource.class;
    }

    private DataSource observe(DataSource source, Class<?> declared, String name) {
        ApplicationObserver known = DataSourceProxies.observerOf(source);
        if (known != null) {
            observers.add(known);
            return source;
        }
        // A transaction manager commits below Spring's proxies.
        if (source instanceof DelegatingDataSource outer && outer.getTargetDataSource() instanceof DataSource target) {
            outer.setTargetDataSource(observe(target, DataSource.class, name));
            return source;
        }
        DataSource proxy = DataSourceProxies.of(source, declared, observer);
        if (proxy == null) {
            LOG.warn(
                    "The second-level cache cannot observe the writes through the bean '{}', because {} allows no proxy. If it leads to Hibernate's"
                            + " database, declare the bean with the type DataSource",
                    name,
                    declared.getName());
            return source;
        }
        observer.addDataSource();
        return proxy;
    }

    /** Does not wait for the store. */
    private Map<String, Object> commonProperties() {
        Map<String, Object> properties = new HashMap<>(HibernateStoreProperties.ofJpa(context.getEnvironment()));
        HibernateStoreProperties.addSettings(properties, context.getEnvironment());
        if (!HibernateStoreProperties.namesStore(properties)) {
            ConcordSettings settings = SharedStores.starterSettings(context);
            ConcordCacheManager shared = settings != null && SharedStores.isClustered(settings)
                    ? context.getBean(EarlyStoreStarter.class).openingSpareManager(settings)
                    : SharedStores.manager(context);
            if (shared != null) {
                properties.put(HibernateStoreProperties.STORE, shared);
            }
        }
        return properties;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (context.equals(event.getApplicationContext())) {
            if (context.getBeanNamesForType(EntityManagerFactory.class, true, false).length == 0) {
                observer.afterFactory();
            }
            observer.afterStartup();
        }
    }

    @Override
    public void destroy() {
        observer.close();
    }
}
