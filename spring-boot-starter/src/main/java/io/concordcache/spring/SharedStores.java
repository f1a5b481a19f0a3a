package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.ConfigurationException;
import io.concordcache.raft.config.SettingsLoader;
import io.concordcache.raft.settings.MemberSettings;
import java.util.Objects;
import java.util.function.Supplier;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanCurrentlyInCreationException;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ConfigurableApplicationContext;

/** Finds the store that an application shares with its other instances. */
final class SharedStores {
    private SharedStores() {}

    /** Returns a manager on that store; null if there is none, or if it depends on a bean that is being created. Blocks until the store is ready. */
    static @Nullable ConcordCacheManager manager(ApplicationContext context) {
        return unlessCircular(() -> {
            ConcordSettings settings = starterSettings(context);
            if (settings == null) {
                return managerBean(context);
            }
            // Not the bean, whose customizers may need the caller.
            return isClustered(settings)
                    ? context.getBean(EarlyStoreStarter.class).spareManager(settings)
                    : null;
        });
    }

    /** Returns whether the application is configured for such a store, even if the starter does not open it. */
    static boolean isConfigured(ConfigurableApplicationContext context) {
        ConcordSettings settings = unlessCircular(() -> starterSettings(context));
        if (settings != null) {
            return isClustered(settings);
        }
        boolean isTestSlice = StarterSwitches.isEnabled(context.getEnvironment())
                && context.getBeanNamesForType(ConcordCachingAutoConfiguration.class, true, false).length == 0;
        return !isTestSlice
                && (new ConcordProperties(context.getEnvironment()).namesCluster()
                        || unlessCircular(() -> managerBean(context)) != null);
    }

    /** Returns whether the default URI is a single node. Variables and system properties can make it a member or a client, without Spring. */
    static boolean isDefaultPrivate(ApplicationContext context) {
        ClassLoader loader = Objects.requireNonNull(context.getClassLoader());
        try {
            return !isClustered(SettingsLoader.ofThisProcess()
                    .withMicroProfileConfig(loader)
                    .load(null, loader, null));
        } catch (ConfigurationException e) {
            return false; // opening that store reports it
        }
    }

    /** Returns the manager bean, or null unless its store is shared. */
    static @Nullable ConcordCacheManager managerBean(ApplicationContext context) {
        ConcordCacheManager bean =
                JCacheTarget.unwrap(context.getBeanProvider(CacheManager.class).getIfUnique());
        return bean != null && isClustered(bean.settings()) ? bean : null;
    }

    private static <T> @Nullable T unlessCircular(Supplier<@Nullable T> lookup) {
        try {
            return lookup.get();
        } catch (BeansException e) {
            if (!e.contains(BeanCurrentlyInCreationException.class)) {
                throw e;
            }
            return null;
        }
    }

    /** Returns null unless the starter opens the application's store. */
    static @Nullable ConcordSettings starterSettings(ApplicationContext context) {
        return context.containsBean(EarlyStoreStarter.BEAN) ? context.getBean(ConcordSettings.class) : null;
    }

    /** A node that serves clients counts, because they share its regions. */
    static boolean isClustered(@Nullable ConcordSettings settings) {
        return settings != null
                && !(settings.node() instanceof MemberSettings member
                        && member.cluster() == null
                        && member.listen() == null);
    }
}
