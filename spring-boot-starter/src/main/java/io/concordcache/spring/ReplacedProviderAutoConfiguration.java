package io.concordcache.spring;

import io.concordcache.jcache.ConcordCachingProvider;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryUtils;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.caffeine.CaffeineCacheManager;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.annotation.Conditional;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * Lets Spring Boot create the cache manager that the application has configured for another provider, although it prefers JCache. Only
 * that manager shows the result of all properties, beans and customizers. {@link CacheManagerReplacer} then decides whether it stays.
 */
@AutoConfiguration(
        before = ConcordAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.autoconfigure.data.couchbase.CouchbaseDataAutoConfiguration",
            "org.springframework.boot.autoconfigure.data.redis.RedisAutoConfiguration",
            "org.springframework.boot.autoconfigure.hazelcast.HazelcastAutoConfiguration",
            "org.springframework.boot.data.couchbase.autoconfigure.DataCouchbaseAutoConfiguration",
            "org.springframework.boot.data.redis.autoconfigure.DataRedisAutoConfiguration",
            "org.springframework.boot.hazelcast.autoconfigure.HazelcastAutoConfiguration"
        })
@Conditional(StarterSwitches.OnEnabled.class)
@Import(ReplacedProviderAutoConfiguration.Selector.class)
public class ReplacedProviderAutoConfiguration {
    /** For Spring. */
    public ReplacedProviderAutoConfiguration() {}

    /** Runs after the beans of the other providers are defined, and before Spring Boot chooses among them. Creates no bean. */
    static final class Selector implements ImportBeanDefinitionRegistrar {
        private static final String TYPE = "spring.cache.type";
        private static final String JCACHE_PROVIDER = "spring.cache.jcache.provider";
        private static final String CAFFEINE = "com.github.benmanes.caffeine.cache.";
        private static final List<String> BOOT_PACKAGES = List.of(
                "org.springframework.boot.autoconfigure.cache.", "org.springframework.boot.cache.autoconfigure.");

        private final ConfigurableEnvironment environment;
        private final ConfigurableListableBeanFactory beans;
        private final ClassLoader loader;

        Selector(Environment environment, BeanFactory beans, ClassLoader loader) {
            this.environment = (ConfigurableEnvironment) environment;
            this.beans = (ConfigurableListableBeanFactory) beans;
            this.loader = loader;
        }

        @Override
        public void registerBeanDefinitions(AnnotationMetadata metadata, BeanDefinitionRegistry registry) {
            if (environment.containsProperty(JCACHE_PROVIDER)
                    || hasBean(javax.cache.CacheManager.class.getName())
                    || keepsOtherJCacheProvider()
                    || hasText(TYPE)
                    || hasOwnCaches()) {
                return;
            }
            String type = configuredType();
            if (type != null) {
                select(TYPE, type);
                RootBeanDefinition replacer = new RootBeanDefinition(CacheManagerReplacer.class);
                replacer.getConstructorArgumentValues().addIndexedArgumentValue(0, type);
                replacer.setRole(BeanDefinition.ROLE_INFRASTRUCTURE);
                registry.registerBeanDefinition("concordCacheManagerReplacer", replacer);
            }
        }

        private void select(String property, String value) {
            environment
                    .getPropertySources()
                    .addFirst(new MapPropertySource("cacheProviderBeforeConcord", Map.of(property, value)));
        }

        /** Spring Boot has used such a provider if it was the only one. */
        private boolean keepsOtherJCacheProvider() {
            List<String> others = DisabledProviderInitializer.otherProviders(loader);
            String reason = others.size() == 1 ? reasonToKeep(others.getFirst()) : null;
            if (reason == null) {
                return false;
            }
            select(JCACHE_PROVIDER, others.getFirst());
            LoggerFactory.getLogger(ReplacedProviderAutoConfiguration.class)
                    .warn(
                            "Spring's caches stay on {}, and the starter opens no store, because {}. To use Concord anyway, move the limits to"
                                    + " concord.caches.* and set {}={} (see docs/migration.md). To end this warning, name the other provider there",
                            others.getFirst(),
                            reason,
                            JCACHE_PROVIDER,
                            ConcordCachingProvider.class.getName());
            return true;
        }

        /** Only Ehcache is known to be private and to have no limits if it is given no file. */
        private @Nullable String reasonToKeep(String provider) {
            String file =
                    environment.getProperty("spring.cache.jcache.config", "").strip();
            if (file.matches("(?i).*\\.(xml|ya?ml|json)")) {
                return "Concord cannot read the file in spring.cache.jcache.config";
            }
            boolean isUsed = hasBean(CacheAspectSupport.class.getName())
                    && environment.getProperty(TYPE, "").strip().matches("(?i)(jcache)?")
                    && !hasOwnCaches();
            boolean choosesConcord = !file.isEmpty()
                    || ConcordCachingProvider.class
                            .getName()
                            .equals(System.getProperty(Caching.JAVAX_CACHE_CACHING_PROVIDER))
                    || new ConcordProperties(environment).namesCluster();
            return isUsed && !choosesConcord && !provider.startsWith("org.ehcache.")
                    ? "the instances may share them, and without concord.servers or concord.members each would have its own"
                    : null;
        }

        private boolean hasOwnCaches() {
            return hasBean(CacheManager.class.getName()) || hasBean(Cache.class.getName());
        }

        /** Follows Spring Boot's order of preference. Returns null if the application would lose nothing. */
        private @Nullable String configuredType() {
            if (hasClass("com.hazelcast.spring.cache.HazelcastCacheManager")
                    && hasBean("com.hazelcast.core.HazelcastInstance")) {
                return "hazelcast";
            }
            if (hasBean("org.springframework.data.couchbase.CouchbaseClientFactory")) {
                return "couchbase";
            }
            if (hasClass("org.infinispan.spring.embedded.provider.SpringEmbeddedCacheManager")) {
                return "infinispan";
            }
            if (hasBean("org.springframework.data.redis.connection.RedisConnectionFactory")) {
                return "redis";
            }
            if (hasClass("org.cache2k.extra.spring.SpringCache2kCacheManager")) {
                return "cache2k";
            }
            return configuresCaffeine() ? "caffeine" : null;
        }

        /** Concord depends on Caffeine, so its presence says nothing. */
        private boolean configuresCaffeine() {
            return hasClass(CAFFEINE + "Caffeine")
                    && (hasText("spring.cache.caffeine.spec")
                            || Stream.of("Caffeine", "CaffeineSpec", "AsyncCacheLoader")
                                    .anyMatch(type -> hasBean(CAFFEINE + type))
                            || BOOT_PACKAGES.stream()
                                    .anyMatch(boot -> customizesCaffeine(boot + "CacheManagerCustomizer")));
        }

        private boolean customizesCaffeine(String customizer) {
            return beansOf(customizer).filter(beans::containsBeanDefinition).anyMatch(name -> {
                ResolvableType declared = beans.getMergedBeanDefinition(name).getResolvableType();
                return declared.as(ClassUtils.resolveClassName(customizer, loader))
                        .getGeneric()
                        .toClass()
                        .isAssignableFrom(CaffeineCacheManager.class);
            });
        }

        private boolean hasText(String property) {
            return StringUtils.hasText(environment.getProperty(property));
        }

        private boolean hasClass(String type) {
            return ClassUtils.isPresent(type, loader);
        }

        private boolean hasBean(String type) {
            return beansOf(type).findAny().isPresent();
        }

        /** Like Spring Boot, leaves out a bean that is no default candidate. */
        private Stream<String> beansOf(String type) {
            if (!hasClass(type)) {
                return Stream.empty();
            }
            return Stream.of(BeanFactoryUtils.beanNamesForTypeIncludingAncestors(
                            beans, ClassUtils.resolveClassName(type, loader), true, false))
                    .filter(name -> !beans.containsBeanDefinition(name)
                            || !(beans.getBeanDefinition(name) instanceof AbstractBeanDefinition definition)
                            || (definition.isAutowireCandidate() && definition.isDefaultCandidate()));
        }
    }
}
