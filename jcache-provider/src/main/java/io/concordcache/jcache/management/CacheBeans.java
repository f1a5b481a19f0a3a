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
 * The MXBeans of one cache in the platform's MBean server, under the names that JSR-107 13 asks for. They belong to this
 * object: a cache of the same name in another application has its own. They do not keep the cache in memory, and end with it
 * if it is never closed.
 */
public final class CacheBeans {
    /** Ends what belongs to objects that were forgotten without being closed. */
    private static final Cleaner FORGOTTEN = Cleaner.create();

    private final MBeanServer server = ManagementFactory.getPlatformMBeanServer();
    private final JmxRegistration statisticsBean;
    private final JmxRegistration configurationBean;
    private final Cleaner.Cleanable beans;
    private volatile Supplier<? extends CompleteConfiguration<?, ?>> configuration = MutableConfiguration::new;

    public CacheBeans(URI manager, String cacheName) {
        JmxRegistration first = new JmxRegistration(server, name("CacheStatistics", manager, cacheName));
        JmxRegistration second = new JmxRegistration(server, name("CacheConfiguration", manager, cacheName));
        statisticsBean = first;
        configurationBean = second;
        beans = whenForgotten(this, () -> {
            first.hide();
            second.hide();
        });
    }

    /**
     * Runs it when an object has been forgotten, or when the result is told to.
     *
     * @param end must not know the object; runs on a thread that others wait for, so it must not block
     */
    public static Cleaner.Cleanable whenForgotten(Object forgotten, Runnable end) {
        return FORGOTTEN.register(forgotten, end);
    }

    private static ObjectName name(String type, URI manager, String cacheName) {
        String name =
                "javax.cache:type=" + type + ",CacheManager=" + safe(manager.toString()) + ",Cache=" + safe(cacheName);
        try {
            return new ObjectName(name);
        } catch (JMException e) {
            throw new CacheException("no MBean can be named " + name, e);
        }
    }

    private static String safe(String text) {
        return text.replaceAll("[,:=\n*?\"]", ".");
    }

    /** Shows or hides the statistics. */
    public void showStatistics(boolean on, CacheStatistics counts) {
        if (on) {
            statisticsBean.show(new StatisticsBean(counts));
        } else {
            statisticsBean.hide();
        }
    }

    /** Shows or hides the configuration. */
    public void showConfiguration(boolean on, Supplier<? extends CompleteConfiguration<?, ?>> current) {
        if (on) {
            configuration = current;
            configurationBean.show(new ConfigurationBean(this));
        } else {
            configurationBean.hide();
        }
    }

    CompleteConfiguration<?, ?> configuration() {
        return configuration.get();
    }

    /** Hides both; the cache is closed. */
    public void hideAll() {
        beans.clean();
    }
}
