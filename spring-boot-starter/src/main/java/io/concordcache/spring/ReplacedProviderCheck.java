package io.concordcache.spring;

import io.concordcache.raft.config.ConcordSettings;
import io.concordcache.raft.config.Origin;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ClassUtils;

/** Warns of what an application loses because Spring Boot has preferred Concord to another cache provider, and gives the properties that restore it. */
final class ReplacedProviderCheck {
    private static final String TYPE = "spring.cache.type";

    /** The types of beans with which Spring Boot 3 or 4 configures another provider. */
    private static final List<String> CONFIGURING_TYPES = List.of(
            "com.github.benmanes.caffeine.cache.Caffeine",
            "com.github.benmanes.caffeine.cache.CaffeineSpec",
            "org.infinispan.configuration.cache.ConfigurationBuilder",
            "org.springframework.data.redis.cache.RedisCacheConfiguration",
            "org.springframework.boot.autoconfigure.cache.Cache2kBuilderCustomizer",
            "org.springframework.boot.autoconfigure.cache.CouchbaseCacheManagerBuilderCustomizer",
            "org.springframework.boot.autoconfigure.cache.RedisCacheManagerBuilderCustomizer",
            "org.springframework.boot.cache.autoconfigure.Cache2kBuilderCustomizer",
            "org.springframework.boot.cache.autoconfigure.CouchbaseCacheManagerBuilderCustomizer",
            "org.springframework.boot.cache.autoconfigure.RedisCacheManagerBuilderCustomizer");

    /** A provider whose caches instances can share, and whether the application has the bean that connects to it. */
    private record SharedProvider(String name, boolean isConnected, List<ReplacedSetting> settings) {}

    private final ApplicationContext context;
    private final ConcordSettings settings;

    ReplacedProviderCheck(ApplicationContext context, ConcordSettings settings) {
        this.context = context;
        this.settings = settings;
    }

    /** Logs at most one warning. Called when Spring Boot creates its cache manager on Concord. */
    void run() {
        Binder binder = Binder.get(context.getEnvironment());
        if (!binder.bind(TYPE, String.class).orElse("").isBlank()) {
            return;
        }
        List<SharedProvider> shared = sharedProviders(binder);
        List<ReplacedSetting> replaced = replacedSettings(binder, shared);
        boolean losesSharing = !shared.isEmpty() && !SharedStores.isClustered(settings);
        if (replaced.isEmpty() && !losesSharing) {
            return;
        }
        LoggerFactory.getLogger(ReplacedProviderCheck.class)
                .warn(
                        "Concord replaces another provider of Spring's caches, because {} is not set.{} To keep that provider, name it in that"
                                + " property. To use Concord and end this warning, add these lines (see docs/migration.md):{}{}",
                        TYPE,
                        losesSharing
                                ? " A private node replaces the shared cache of " + shared.get(0).name
                                        + ", so instances do not see each other's puts and evictions until you set concord.servers or concord.members."
                                : "",
                        System.lineSeparator(),
                        String.join(System.lineSeparator(), linesToPaste(replaced)));
    }

    /** Returns those that the application configures, in Spring Boot's order of preference. */
    private List<SharedProvider> sharedProviders(Binder binder) {
        return Stream.of(
                        new SharedProvider("Hazelcast", hasBean("com.hazelcast.core.HazelcastInstance"), List.of()),
                        new SharedProvider(
                                "Couchbase",
                                hasBean("org.springframework.data.couchbase.CouchbaseClientFactory"),
                                ReplacedSetting.ofCouchbase(binder)),
                        new SharedProvider(
                                "Infinispan (if that was clustered)",
                                hasBean("org.infinispan.manager.EmbeddedCacheManager"),
                                ReplacedSetting.ofInfinispan(binder)),
                        new SharedProvider(
                                "Redis",
                                hasBean("org.springframework.data.redis.connection.RedisConnectionFactory"),
                                ReplacedSetting.ofRedis(binder)))
                .filter(provider -> provider.isConnected || !provider.settings.isEmpty())
                .toList();
    }

    /** Those of the provider that Spring Boot would choose come first. */
    private List<ReplacedSetting> replacedSettings(Binder binder, List<SharedProvider> shared) {
        List<ReplacedSetting> replaced = new ArrayList<>();
        shared.stream().filter(SharedProvider::isConnected).forEach(provider -> replaced.addAll(provider.settings));
        replaced.addAll(ReplacedSetting.ofCaffeine(binder));
        shared.stream()
                .filter(provider -> !provider.isConnected)
                .forEach(provider -> replaced.addAll(provider.settings));
        for (String type : CONFIGURING_TYPES) {
            beansOf(type)
                    .forEach(bean -> replaced.add(ReplacedSetting.withoutEquivalent(
                            "the " + ClassUtils.getShortName(type) + " bean '" + bean + "'")));
        }
        return replaced;
    }

    /** No line overrides an earlier one, or a value that the application has given to Concord. */
    private List<String> linesToPaste(List<ReplacedSetting> replaced) {
        List<String> lines = new ArrayList<>();
        Set<String> offered = new HashSet<>();
        for (ReplacedSetting setting : replaced) {
            String comment = "# " + setting.name() + " no longer applies";
            String key = "caches.default." + setting.key();
            if (setting.key() == null) {
                lines.add(comment + ", and cannot be translated");
            } else if (isSet(key) || !offered.add(key)) {
                lines.add(comment + "; concord." + key + " does");
            } else {
                lines.add(comment);
                lines.add("concord." + key + "=" + setting.value());
            }
        }
        lines.add(TYPE + "=jcache");
        return lines;
    }

    private boolean isSet(String key) {
        return settings.origin(key)
                .filter(origin -> origin.source() != Origin.Source.DEFAULT)
                .isPresent();
    }

    private boolean hasBean(String type) {
        return !beansOf(type).isEmpty();
    }

    /** Creates no bean. */
    private List<String> beansOf(String type) {
        ClassLoader loader = context.getClassLoader();
        return ClassUtils.isPresent(type, loader)
                ? List.of(context.getBeanNamesForType(ClassUtils.resolveClassName(type, loader), true, false))
                : List.of();
    }
}
