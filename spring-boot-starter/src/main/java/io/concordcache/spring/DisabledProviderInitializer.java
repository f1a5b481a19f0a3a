package io.concordcache.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import java.io.IOException;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import javax.cache.Caching;
import javax.cache.spi.CachingProvider;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.BeanDefinitionRegistryPostProcessor;
import org.springframework.boot.context.event.ApplicationFailedEvent;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * With {@code concord.enabled=false}, makes Spring Boot choose its cache as if Concord's JCache provider were absent. Spring Boot uses
 * JCache if {@code ServiceLoader} finds exactly one provider, so Concord's would either be chosen or displace another. Not a bean.
 */
final class DisabledProviderInitializer implements ApplicationContextInitializer<ConfigurableApplicationContext> {
    private static final String PROVIDER = "spring.cache.jcache.provider";

    @Override
    public void initialize(ConfigurableApplicationContext context) {
        ProviderMask mask = new ProviderMask(context.getEnvironment());
        context.addBeanFactoryPostProcessor(mask);
        context.addApplicationListener(mask);
    }

    /** Returns the class names of the JCache providers other than Concord. */
    static List<String> otherProviders(ClassLoader loader) {
        return ServiceLoader.load(CachingProvider.class, loader).stream()
                .map(provider -> provider.type().getName())
                .filter(name -> !name.equals(ConcordCachingProvider.class.getName()))
                .toList();
    }

    /** Hides the provider while Spring Boot evaluates its conditions. */
    private static final class ProviderMask
            implements BeanDefinitionRegistryPostProcessor, ApplicationListener<ApplicationFailedEvent> {
        private final ConfigurableEnvironment environment;
        private @Nullable NoProvidersLoader installed;

        ProviderMask(ConfigurableEnvironment environment) {
            this.environment = environment;
        }

        @Override
        public void postProcessBeanDefinitionRegistry(BeanDefinitionRegistry registry) {
            if (StarterSwitches.isEnabled(environment)
                    || environment.containsProperty(PROVIDER)
                    || System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER) != null) {
                return;
            }
            List<String> others = otherProviders(Caching.getDefaultClassLoader());
            if (others.size() == 1) {
                environment
                        .getPropertySources()
                        .addLast(new MapPropertySource("onlyJCacheProvider", Map.of(PROVIDER, others.get(0))));
            } else if (others.isEmpty()) {
                // No property turns JCache off and leaves the other choices to Spring Boot.
                installed = new NoProvidersLoader(Thread.currentThread().getContextClassLoader());
                Thread.currentThread().setContextClassLoader(installed);
            }
        }

        @Override
        public void postProcessBeanFactory(ConfigurableListableBeanFactory factory) {
            uninstall();
        }

        @Override
        public void onApplicationEvent(ApplicationFailedEvent event) {
            uninstall();
        }

        private void uninstall() {
            if (installed != null) {
                Thread.currentThread().setContextClassLoader(installed.getParent());
                installed = null;
            }
        }
    }

    /** Delegates to its parent, but finds no JCache providers. */
    private static final class NoProvidersLoader extends ClassLoader {
        NoProvidersLoader(@Nullable ClassLoader parent) {
            super(parent);
        }

        @Override
        public Enumeration<URL> getResources(String name) throws IOException {
            return name.equals("META-INF/services/" + CachingProvider.class.getName())
                    ? Collections.emptyEnumeration()
                    : super.getResources(name);
        }
    }
}
