package io.concordcache.jcache.management;

import java.lang.management.ManagementFactory;
import java.lang.ref.Cleaner;
import java.net.URI;
import java.util.function.Supplier;
import javax.cache.CacheException;
import javax.cache.configuration.CompleteConfiguration;
import javax.cache.configuration.MutableConfiguration;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;

/**
 * Registers the MXBeans of one cache with the platform MBean server, under the names that JSR-107 specifies. A cache of
 * the same name in another application has its own beans. The beans do not keep the cache reachable, and are
 * unregistered when an unclosed cache is garbage collected.
 */
public final class CacheBeans {
    /** Cleans up after objects that were garbage collected without being closed. */
    private static final Cleaner CLEANER = Cleaner.create();

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final JmxRegistration statisticsBean;
    private final JmxRegistration configurationBean;
    private final Cleaner.Cleanable beans;
    private volatile Supplier<? extends CompleteConfiguration<?, ?>> configuration = MutableConfiguration::new;

    /** A field, because the bean references it weakly. */
    @SuppressWarnings("UnnecessaryLambda")
    private final Supplier<CompleteConfiguration<?, ?>> beanSource = () -> configuration.get();

    public CacheBeans(URI manager, String cacheName) {
        JmxRegistration first = new JmxRegistration(server, name("CacheStatistics", manager, cacheName));
        JmxRegistration second = new JmxRegistration(server, name("CacheConfiguration", manager, cacheName));
        statisticsBean = first;
        configurationBean = second;
        beans = registerCleanup(this, () -> {
            first.withdraw();
            second.withdraw();
        });
    }

    /**
     * Registers an action that runs once the object is unreachable, or when the result's {@code clean} is called.
     *
     * @param end must not reference the object; runs on a shared thread, so it must not block
     */
    public static Cleaner.Cleanable registerCleanup(Object forgotten, Runnable end) {
        return CLEANER.register(forgotten, end);
    }

    private static ObjectName name(String type, URI manager, String cacheName) {
        String name =
                "javax.cache:type=" + type + ",CacheManager=" + safe(manager.toString()) + ",Cache=" + safe(cacheName);
        try {
            return new ObjectName(name);
        } catch (JMException e) {
            throw new CacheException("invalid MBean name: " + name, e);
        }
    }

    private static String safe(String text) {
        return text.replaceAll("[,:=\n*?\"]", ".");
    }

    /** Registers or unregisters the statistics MXBean. */
    public void setStatisticsRegistered(boolean on, CacheStatistics counts) {
        if (on) {
            statisticsBean.publish(new StatisticsBean(counts));
        } else {
            statisticsBean.withdraw();
        }
    }

    /** Registers or unregisters the configuration MXBean. */
    public void setConfigurationRegistered(boolean on, Supplier<? extends CompleteConfiguration<?, ?>> current) {
        if (on) {
            configuration = current;
            configurationBean.publish(new ConfigurationBean(beanSource));
        } else {
            configurationBean.withdraw();
        }
    }

    /** Unregisters both beans when the cache closes. */
    public void unregisterAll() {
        beans.clean();
    }
}
