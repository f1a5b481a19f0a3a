package io.concordcache.annotations.cdi;

import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.Instance;
import jakarta.enterprise.inject.build.compatible.spi.BeanInfo;
import jakarta.enterprise.inject.build.compatible.spi.BuildCompatibleExtension;
import jakarta.enterprise.inject.build.compatible.spi.Parameters;
import jakarta.enterprise.inject.build.compatible.spi.Registration;
import jakarta.enterprise.inject.build.compatible.spi.SkipIfPortableExtensionPresent;
import jakarta.enterprise.inject.build.compatible.spi.Synthesis;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanCreator;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticBeanDisposer;
import jakarta.enterprise.inject.build.compatible.spi.SyntheticComponents;
import jakarta.inject.Singleton;
import javax.cache.CacheManager;

/** The counterpart of {@link DefaultManagerExtension} for CDI Lite containers, which call all its members. Runs at build time. */
@SkipIfPortableExtensionPresent(DefaultManagerExtension.class)
public class DefaultManagerLiteExtension implements BuildCompatibleExtension {
    private boolean hasOwn;

    public DefaultManagerLiteExtension() {}

    @Registration(types = CacheManager.class)
    public void find(BeanInfo bean) {
        hasOwn |= bean.qualifiers().stream()
                .anyMatch(qualifier -> qualifier.name().equals(Default.class.getName()));
    }

    @Synthesis
    public void addBeans(SyntheticComponents components) {
        if (hasOwn) {
            return;
        }
        // Singletons are destroyed after application-scoped beans, which may use caches until then.
        components
                .addBean(DefaultManagerHolder.class)
                .type(DefaultManagerHolder.class)
                .type(Object.class)
                .scope(Singleton.class)
                .createWith(HolderLifecycle.class)
                .disposeWith(HolderLifecycle.class);
        components
                .addBean(CacheManager.class)
                .type(CacheManager.class)
                .type(Object.class)
                .scope(ApplicationScoped.class)
                .createWith(ManagerCreator.class);
    }

    /** Creates and closes the holder at run time. */
    public static final class HolderLifecycle
            implements SyntheticBeanCreator<DefaultManagerHolder>, SyntheticBeanDisposer<DefaultManagerHolder> {
        public HolderLifecycle() {}

        @Override
        public DefaultManagerHolder create(Instance<Object> beans, Parameters parameters) {
            return new DefaultManagerHolder();
        }

        @Override
        public void dispose(DefaultManagerHolder holder, Instance<Object> beans, Parameters parameters) {
            holder.close();
        }
    }

    /** Opens the manager at its first use. */
    public static final class ManagerCreator implements SyntheticBeanCreator<CacheManager> {
        public ManagerCreator() {}

        @Override
        public CacheManager create(Instance<Object> beans, Parameters parameters) {
            return beans.select(DefaultManagerHolder.class).get().get();
        }
    }
}
