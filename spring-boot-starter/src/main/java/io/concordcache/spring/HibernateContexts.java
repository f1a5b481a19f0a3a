package io.concordcache.spring;

import io.concordcache.hibernate.compat.BootInternals;
import io.concordcache.hibernate.config.ApplicationProperties;
import io.concordcache.raft.log.Log;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.util.ClassUtils;

/**
 * Applies {@code concord.hibernate.enabled} to session factories that the application builds itself, which Spring
 * Boot's customizers do not reach, and the {@link JCacheSubstitution} to all. Such a factory belongs to the context that its thread is starting, or else to the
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
    public void addTo(Map<String, Object> properties) {
        List<ConfigurableApplicationContext> contexts = candidates();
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

    /** Records the context for {@link #replaceJCache}, because Spring Boot may build the factory on another thread. */
    static void identify(ConfigurableApplicationContext context, Map<String, Object> properties) {
        if (ClassUtils.isPresent(BootInternals.JCACHE, context.getClassLoader())) {
            properties.put(OWNER, new Owner(context));
        }
    }

    @Override
    public void replaceJCache(Map<String, Object> properties, JCacheFactory factory) {
        List<ConfigurableApplicationContext> contexts =
                properties.get(OWNER) instanceof Owner owner ? List.of(owner.context) : candidates();
        JCacheTarget target =
                contexts.stream().anyMatch(HibernateContexts::hasStarter) ? JCacheTarget.of(properties, factory) : null;
        if (target != null) {
            new JCacheSubstitution(properties, factory.type(), target).apply(contexts);
        }
    }

    private static boolean hasStarter(ConfigurableApplicationContext context) {
        return context.getEnvironment().getProperty("concord.enabled", Boolean.class, true);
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
        return context.containsBean(CUSTOMIZER)
                && context.getEnvironment().getProperty("concord.hibernate.enabled", Boolean.class, false);
    }

    private static void warn(String reason) {
        Log.of(HibernateContexts.class)
                .warn(
                        "concord.hibernate.enabled is not applied to a session factory, because {}. Set its property"
                                + " hibernate.cache.concord.uri, or hibernate.cache.concord.store to the cache manager",
                        reason);
    }
}
