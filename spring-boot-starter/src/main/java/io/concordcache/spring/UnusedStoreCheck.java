package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.EffectiveSetting;
import io.concordcache.raft.config.Origin;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.core.env.Environment;

/** Warns if an application configures a cluster or caches that nothing uses, because Spring Boot has backed off from another cache manager bean. */
final class UnusedStoreCheck {
    private static final String TYPE = "spring.cache.type";

    private UnusedStoreCheck() {}

    /** Logs at most one warning. Called once the singletons exist. */
    static void run(ConfigurableListableBeanFactory beans, Environment environment, ConcordSettings settings) {
        List<String> others = Stream.of(beans.getBeanNamesForType(CacheManager.class, true, false))
                .toList();
        List<String> unused = settings.effective().stream()
                .filter(each -> each.origin().source() != Origin.Source.DEFAULT)
                .map(EffectiveSetting::key)
                .filter(key -> key.equals("servers") || key.startsWith("members") || key.startsWith("caches."))
                .map("concord."::concat)
                .toList();
        if (others.isEmpty()
                || unused.isEmpty()
                || beans.getBeanNamesForType(CacheAspectSupport.class, true, false).length == 0
                || isDeliberate(beans, environment)) {
            return;
        }
        LoggerFactory.getLogger(UnusedStoreCheck.class)
                .warn(
                        "Spring's caches use the application's cache manager bean {} instead of Concord, so these settings do not apply to them: {}. To use"
                                + " Concord, remove that bean, or declare it with @Bean(defaultCandidate = false) to keep both. To keep it as it is and end this"
                                + " warning, set {} to its type, as in {}=caffeine, or concord.enabled=false if nothing uses Concord",
                        others,
                        String.join(", ", unused),
                        TYPE,
                        TYPE);
    }

    /** Spring Boot's own cache manager and the session repository depend on Concord's manager too. */
    private static boolean isDeliberate(ConfigurableListableBeanFactory beans, Environment environment) {
        String type = environment.getProperty(TYPE, "").strip();
        return (!type.isEmpty() && !type.equalsIgnoreCase("jcache"))
                || Boolean.parseBoolean(
                        environment.getProperty("spring.main.lazy-initialization")) // its users are unknown
                || StarterSwitches.enablesHibernate(environment)
                || environment.containsProperty("spring.jpa.properties.hibernate.cache.region.factory_class")
                || Stream.of(beans.getDependentBeans("concordCacheManager"))
                        .anyMatch(name -> !isInfrastructure(beans, name));
    }

    private static boolean isInfrastructure(ConfigurableListableBeanFactory beans, String name) {
        return name.startsWith("concord")
                && beans.containsBeanDefinition(name)
                && String.valueOf(beans.getBeanDefinition(name).getFactoryBeanName())
                        .startsWith("io.concordcache.spring.Concord");
    }
}
