package io.concordcache.spring;

import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.jcache.ConcordCachingProvider;
import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.SettingsLoader;
import java.util.List;
import java.util.Objects;
import java.util.Properties;
import java.util.concurrent.CopyOnWriteArrayList;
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
 * Starts the store while Spring creates the beans, because both are slow. It starts as soon as the bean definitions are
 * known, unless a bean customizes the settings.
 */
final class EarlyStoreStarter implements BeanFactoryPostProcessor, DisposableBean {
    static final String BEAN = "concordStoreStart";

    private final ConfigurableEnvironment environment;
    private final Class<?> customizer;
    private final AtomicReference<@Nullable ConcordCacheManager> begun = new AtomicReference<>();
    private final List<ConcordCacheManager> spares = new CopyOnWriteArrayList<>();
    private ClassLoader loader = EarlyStoreStarter.class.getClassLoader();
    private @Nullable ConcordSettings early;
    private boolean isSlice;

    /** @param customizer the type of beans that change settings */
    EarlyStoreStarter(ConfigurableEnvironment environment, Class<?> customizer) {
        this.environment = environment;
        this.customizer = customizer;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
        loader = Objects.requireNonNullElse(factory.getBeanClassLoader(), loader);
        isSlice = factory.getBeanNamesForType(SliceSettings.class, true, false).length > 0;
        // Ahead-of-time processing creates no beans, and must not join the application's cluster.
        boolean isBuild = SpringProperties.getFlag(AbstractAotProcessor.AOT_PROCESSING);
        if (!isBuild && factory.getBeanNamesForType(customizer, true, false).length == 0) {
            ConcordSettings settings = read(unchanged -> {});
            begun.set(ConcordCachingProvider.opening(settings, loader));
            early = settings;
        }
    }

    private ConcordSettings read(Consumer<Properties> change) {
        ConcordProperties properties = new ConcordProperties(environment);
        if (isSlice) {
            return new SliceSettings().read(properties, loader, change);
        }
        ConcordSettings settings = properties.settings(loader, change);
        SettingsLoader.warnOfUnreadFiles(properties.file(), loader, settings);
        return settings;
    }

    /** Returns the application's settings, after its customizers have run. */
    ConcordSettings settings(Consumer<Properties> customizers) {
        ConcordSettings known = early;
        return known == null ? read(customizers) : known;
    }

    /** Returns the manager, which the caller must close. Its store may still be starting. */
    ConcordCacheManager manager(ConcordSettings settings) {
        ConcordCacheManager known = begun.getAndSet(null);
        return known == null ? ConcordCachingProvider.opening(settings, loader) : known;
    }

    /** Returns another manager on a store that is not private. It depends on no bean, and closes with the context. Blocks until the store is ready. */
    ConcordCacheManager spareManager(ConcordSettings settings) {
        ConcordCacheManager spare = ConcordCachingProvider.open(settings, loader);
        spares.add(spare);
        return spare;
    }

    /** The same without waiting for the store. */
    ConcordCacheManager openingSpareManager(ConcordSettings settings) {
        ConcordCacheManager spare = ConcordCachingProvider.opening(settings, loader);
        spares.add(spare);
        return spare;
    }

    /** Closes the spare managers, and one that was never handed out, as after the failure of another bean. */
    @Override
    public void destroy() {
        spares.forEach(ConcordCacheManager::close);
        ConcordCacheManager left = begun.getAndSet(null);
        if (left != null) {
            left.close();
        }
    }
}
