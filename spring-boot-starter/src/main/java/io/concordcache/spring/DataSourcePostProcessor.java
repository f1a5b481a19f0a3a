package io.concordcache.spring;

import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.spring.compat.DataSourceProxies;
import jakarta.persistence.EntityManagerFactory;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import javax.sql.DataSource;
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
import org.springframework.util.ClassUtils;

/** Observes the connections of each data source bean, so that its writes invalidate the second-level cache. Thread-safe. */
final class DataSourcePostProcessor
        implements SmartInstantiationAwareBeanPostProcessor,
                PriorityOrdered,
                ApplicationListener<ContextRefreshedEvent>,
                DisposableBean {
    static final String BEAN = "concordDataSources";

    private final ConfigurableApplicationContext context;
    private final ApplicationObserver observer;

    /** Whether the properties select Concord as the second-level cache. Otherwise, only code can. */
    private final boolean isSelected;

    /** Includes those of other contexts, whose data sources this one uses. */
    private final Set<ApplicationObserver> observers = new CopyOnWriteArraySet<>();

    /** The beans that were observed before their initialization, because of a circular reference. */
    private final Set<String> early = ConcurrentHashMap.newKeySet();

    DataSourcePostProcessor(ConfigurableApplicationContext context) {
        this.context = context;
        isSelected = StarterSwitches.selectsHibernateCache(context.getEnvironment(), context.getClassLoader());
        observer = isSelected ? new ApplicationObserver(this::commonProperties) : ApplicationObserver.onStandby();
        observers.add(observer);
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
                // Spring Boot declares Oracle UCP with a class that allows no proxy. Applications use its interface.
                return factory.getDeclaringClass().getName().startsWith("org.springframework.boot.")
                        ? DataSource.class
                        : factory.getReturnType();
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
        // An application that may not use the cache at all must still be able to cast the bean.
        Class<?> needed = isSelected || source instanceof Proxy ? declared : ClassUtils.getUserClass(source);
        DataSource proxy = DataSourceProxies.of(source, needed, observer);
        if (proxy == null) {
            addUnobserved(name, needed);
            return source;
        }
        observer.addDataSource();
        return proxy;
    }

    private void addUnobserved(String name, Class<?> declared) {
        observer.addUnobservedSource(
                "The second-level cache serves no reads, because it cannot observe the writes through the bean '" + name
                        + "': " + declared.getName()
                        + " allows no proxy. Declare the bean in a @Bean method with the return type DataSource"
                        + (isSelected ? "" : ", and set concord.hibernate.enabled=true"));
    }

    /** Another instance may write through a lazy bean before this one creates it. */
    private void addUnobservedLazyBeans() {
        for (String name : context.getBeanNamesForType(DataSource.class, true, false)) {
            if (DataSourceProxies.isUnobservable(declaredType(name))) {
                addUnobserved(name, declaredType(name));
            }
        }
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
            addUnobservedLazyBeans();
            observer.afterStartup();
        }
    }

    @Override
    public void destroy() {
        observer.close();
    }
}
