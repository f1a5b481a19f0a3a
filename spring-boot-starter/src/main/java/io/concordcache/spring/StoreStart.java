package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.ConcordSettings;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.aot.AbstractAotProcessor;
import org.springframework.core.SpringProperties;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Has the store open while Spring makes the beans, since both take long. Begins as soon as Spring knows which beans there will be;
 * only if one of them customizes the settings it waits for that.
 */
final class StoreStart implements BeanFactoryPostProcessor, DisposableBean {
    private final ConfigurableEnvironment environment;
    private final Class<?> customizer;
    private final AtomicReference<@Nullable ConcordCacheManager> begun = new AtomicReference<>();
    private ClassLoader loader = StoreStart.class.getClassLoader();
    private @Nullable ConcordSettings early;

    /** @param customizer the type of beans that change settings */
    StoreStart(ConfigurableEnvironment environment, Class<?> customizer) {
        this.environment = environment;
        this.customizer = customizer;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        loader = Objects.requireNonNullElse(factory.getBeanClassLoader(), loader);
        // A build that prepares the application ahead of time makes no beans, and must not become a member of its
        // cluster.
        boolean isBuild = SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
        if (!isBuild && factory.getBeanNamesForType(customizer, true, false).length == 0) {
            ConcordSettings settings = read(unchanged -> {});
            begun.set(ConcordCachingProvider.opening(settings, loader));
            early = settings;
        }
    }

    private ConcordSettings read(Consumer<Properties> change) {
        return new ConcordProperties(environment).settings(loader, change);
    }

    /** The settings of the application, changed by its customizers. */
    ConcordSettings settings(Consumer<Properties> customizers) {
        ConcordSettings known = early;
        return known == null ? read(customizers) : known;
    }

    /** The manager, which the caller closes; its store may still be opening. */
    ConcordCacheManager manager(ConcordSettings settings) {
        ConcordCacheManager known = begun.getAndSet(null);
        return known == null ? ConcordCachingProvider.opening(settings, loader) : known;
    }

    /** Closes what nobody has asked for, as when another bean has failed. */
    @Override
    public void destroy() {
        ConcordCacheManager left = begun.getAndSet(null);
        if (left != null) {
            left.close();
        }
    }
}
