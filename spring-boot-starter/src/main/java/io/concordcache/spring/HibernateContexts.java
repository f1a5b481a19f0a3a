package io.concordcache.spring;

import io.concordcache.hibernate.config.ApplicationProperties;
import io.concordcache.hibernate.jdbc.ApplicationObserver;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.spring.cache.ReplicaSettings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Applies {@code concord.hibernate.*}, a shared store and the {@link JCacheSubstitution} to session factories, including those that the application
 * builds itself, which Spring Boot's customizers do not reach. Such a factory belongs to the context that its thread is starting, or else to the
 * only active one. Contexts without Concord are tracked too, so that they never get another's store. Thread-safe; not
 * API.
 */
public final class HibernateContexts
        implements ApplicationProperties, ApplicationContextInitializer<ConfigurableApplicationContext> {
    /** The name of the bean that applies the setting. */
    static final String CUSTOMIZER = "concordHibernateCache";

    /** The Hibernate property that holds the {@link Owner} of a session factory that Spring Boot builds. */
    private static final String OWNER = "io.concordcache.spring.context";

    private record Owner(ConfigurableApplicationContext context) {}

    /** The thread that is starting each context; null once it has started. Guarded by itself. */
    private static final Map<ConfigurableApplicationContext, @Nullable Thread> CONTEXTS = new WeakHashMap<>();

    /** For Spring and {@code ServiceLoader}. */
    public HibernateContexts() {}

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        synchronized (CONTEXTS) {
            CONTEXTS.put(context, Thread.currentThread());
        }
        context.addApplicationListener(new StartupListener(context));
    }

    private record StartupListener(ConfigurableApplicationContext context)
            implements ApplicationListener<ContextRefreshedEvent> {
        @Override
        public void onApplicationEvent(ContextRefreshedEvent event) {
            if (context.equals(event.getApplicationContext())) {
                synchronized (CONTEXTS) {
                    CONTEXTS.put(context, null);
                }
            }
        }
    }

    @Override
    public void addDefaults(Map<String, Object> properties) {
        List<ConfigurableApplicationContext> contexts = contextsOf(properties);
        addObservers(contexts, properties);
        if (contexts.size() != 1 || disablingSwitch(contexts.get(0)) != null) {
            return;
        }
        ConfigurableApplicationContext context = contexts.get(0);
        HibernateStoreProperties.addSettings(properties, context.getEnvironment());
        if (StarterSwitches.enablesHibernate(context.getEnvironment())
                && !context.containsBean(CUSTOMIZER)
                && !properties.containsKey(HibernateStoreProperties.FACTORY)
                && !HibernateStoreProperties.namesStore(properties)) {
            warn("the application has no bean of the type ConcordCacheManager");
        }
    }

    /** A factory that hears another context's connections only invalidates more, so it gets the observers of all candidates and their parents. */
    private static void addObservers(List<ConfigurableApplicationContext> contexts, Map<String, Object> properties) {
        Set<ApplicationObserver> observers = new LinkedHashSet<>();
        for (ConfigurableApplicationContext context : contexts) {
            for (ApplicationContext each = context;
                    each instanceof ConfigurableApplicationContext level;
                    each = each.getParent()) {
                if (level.isActive()
                        && level.getBeanFactory().getSingleton(DataSourcePostProcessor.BEAN)
                                instanceof DataSourcePostProcessor sources) {
                    observers.addAll(sources.observers());
                }
            }
        }
        if (!observers.isEmpty()) {
            properties.putIfAbsent(JdbcObserver.PROPERTY, List.copyOf(observers));
        }
    }

    @Override
    public void complete(Map<String, Object> properties) {
        List<ConfigurableApplicationContext> contexts = contextsOf(properties);
        if (contexts.size() != 1) {
            if (contexts.stream()
                    .anyMatch(each -> !new ConcordProperties(each.getEnvironment())
                            .hibernateSettings()
                            .isEmpty())) {
                LoggerFactory.getLogger(HibernateContexts.class)
                        .warn(
                                "concord.hibernate.* is not applied to a session factory, because it may belong to any of several application"
                                        + " contexts. Set its properties hibernate.cache.concord.*");
            }
            return;
        }
        ConfigurableApplicationContext context = contexts.get(0);
        HibernateStoreProperties.addSettings(
                properties, context.getEnvironment()); // Concord runs, whatever the switches say
        if (HibernateStoreProperties.namesStore(properties) || disablingSwitch(context) != null || isEnabled(context)) {
            return;
        }
        ConcordCacheManager shared = SharedStores.manager(context);
        if (shared != null) {
            properties.put(HibernateStoreProperties.STORE, shared);
            HibernateStoreProperties.addClassFilter(properties, shared.settings());
            HibernateStoreProperties.addReplicaLag(properties, ReplicaSettings.of(context.getEnvironment()));
        }
    }

    @Override
    public void checkDefaultStore(Map<String, Object> properties) {
        contextsOf(properties).stream()
                .filter(context -> SharedStores.isConfigured(context) && SharedStores.isDefaultPrivate(context))
                .findFirst()
                .ifPresent(HibernateContexts::warnOfPrivateStore);
    }

    private static void warnOfPrivateStore(ConfigurableApplicationContext context) {
        String disabling = disablingSwitch(context);
        LoggerFactory.getLogger(HibernateContexts.class)
                .warn(
                        "Hibernate's second-level cache is private to this instance, and becomes stale when another instance commits. It does not"
                                + " use the application's cluster, because {}",
                        disabling != null
                                ? disabling + "=false. Set that to true, or disable the cache by removing "
                                        + HibernateStoreProperties.FACTORY
                                : "the starter cannot pass a store to this session factory. Set its property "
                                        + HibernateStoreProperties.STORE_URI + ", or " + HibernateStoreProperties.STORE
                                        + " to the cache manager");
    }

    private static @Nullable String disablingSwitch(ConfigurableApplicationContext context) {
        return StarterSwitches.disablingHibernate(context.getEnvironment());
    }

    @Override
    public void addTo(Map<String, Object> properties) {
        List<ConfigurableApplicationContext> contexts = contextsOf(properties);
        if (contexts.stream().noneMatch(HibernateContexts::isEnabled)) {
            return;
        }
        if (contexts.size() > 1) {
            warn("it may belong to any of several application contexts");
            return;
        }
        try {
            contexts.get(0).getBean(CUSTOMIZER, ApplicationProperties.class).addTo(properties);
        } catch (BeansException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            warn("the cache manager depends on it");
        }
    }

    /** Records the context, because Spring Boot may build the factory on another thread. */
    static void identify(ConfigurableApplicationContext context, Map<String, Object> properties) {
        properties.put(OWNER, new Owner(context));
    }

    /** Returns the contexts to which a session factory may belong. */
    private static List<ConfigurableApplicationContext> contextsOf(Map<String, Object> properties) {
        return properties.get(OWNER) instanceof Owner owner ? List.of(owner.context) : candidates();
    }

    @Override
    public void replaceJCache(Map<String, Object> properties, JCacheFactory factory) {
        List<ConfigurableApplicationContext> contexts = contextsOf(properties);
        JCacheTarget target =
                contexts.stream().anyMatch(HibernateContexts::hasStarter) ? JCacheTarget.of(properties, factory) : null;
        if (target != null) {
            new JCacheSubstitution(properties, factory.type(), target).apply(contexts);
        }
    }

    private static boolean hasStarter(ConfigurableApplicationContext context) {
        return StarterSwitches.isEnabled(context.getEnvironment());
    }

    private static List<ConfigurableApplicationContext> candidates() {
        synchronized (CONTEXTS) {
            List<ConfigurableApplicationContext> active = CONTEXTS.keySet().stream()
                    .filter(ConfigurableApplicationContext::isActive)
                    .toList();
            List<ConfigurableApplicationContext> starting = active.stream()
                    .filter(context -> Thread.currentThread().equals(CONTEXTS.get(context)))
                    .toList();
            return starting.isEmpty() ? active : starting;
        }
    }

    private static boolean isEnabled(ConfigurableApplicationContext context) {
        return context.containsBean(CUSTOMIZER) && StarterSwitches.enablesHibernate(context.getEnvironment());
    }

    private static void warn(String reason) {
        LoggerFactory.getLogger(HibernateContexts.class)
                .warn(
                        "concord.hibernate.enabled is not applied to a session factory, because {}. Set its property"
                                + " hibernate.cache.concord.uri, or hibernate.cache.concord.store to the cache manager",
                        reason);
    }
}
