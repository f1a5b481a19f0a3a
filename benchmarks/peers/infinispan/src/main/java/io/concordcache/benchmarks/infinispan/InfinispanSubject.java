package io.concordcache.benchmarks.infinispan;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.ValueType;
import java.net.URI;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import javax.cache.Caching;
import javax.cache.configuration.CompleteConfiguration;
import org.infinispan.Cache;
import org.infinispan.configuration.cache.CacheMode;
import org.infinispan.configuration.cache.Configuration;
import org.infinispan.configuration.cache.ConfigurationBuilder;
import org.infinispan.configuration.global.GlobalConfigurationBuilder;
import org.infinispan.context.Flag;
import org.infinispan.jcache.embedded.ConfigurationAdapter;
import org.infinispan.jcache.embedded.JCache;
import org.infinispan.jcache.embedded.JCacheManager;
import org.infinispan.manager.DefaultCacheManager;
import org.infinispan.remoting.transport.jgroups.JGroupsTransport;
import org.jspecify.annotations.Nullable;

/** Infinispan: an embedded cache that is replicated to all members, each write acknowledged by all. */
public final class InfinispanSubject implements JCacheSubject {
    private static final Configuration REPLICATED = new ConfigurationBuilder()
            .clustering()
            .cacheMode(CacheMode.REPL_SYNC)
            .build();

    private @Nullable DefaultCacheManager manager;

    @Override
    public void start(NodeAssignment seat) {
        System.setProperty("jgroups.bind.address", NodeAssignment.HOST);
        System.setProperty("jgroups.bind.port", String.valueOf(seat.port()));
        System.setProperty(
                "benchmarks.hosts",
                seat.ports().stream()
                        .map(port -> NodeAssignment.HOST + "[" + port + "]")
                        .collect(Collectors.joining(",")));
        GlobalConfigurationBuilder global = GlobalConfigurationBuilder.defaultClusteredBuilder();
        global.transport()
                .defaultTransport()
                .clusterName("benchmarks")
                .initialClusterSize(seat.members())
                .initialClusterTimeout(1, TimeUnit.MINUTES)
                .addProperty(JGroupsTransport.CONFIGURATION_FILE, "benchmarks-tcp.xml");
        global.jmx().disable();
        global.metrics().gauges(false);
        DefaultCacheManager started = new DefaultCacheManager(global.build());
        for (ValueType type : ValueType.values()) {
            started.defineConfiguration(type.name(), REPLICATED);
            started.getCache(type.name());
        }
        manager = started;
    }

    @Override
    public CacheAdapter open(ValueType type) {
        Cache<String, Object> cache =
                Objects.requireNonNull(manager, "not started").getCache(type.name());
        return new Replicated(cache, cache.getAdvancedCache().withFlags(Flag.IGNORE_RETURN_VALUES));
    }

    /** The steps of {@code JCacheManager.createCache}, on the running manager and with a replicated base configuration. */
    @Override
    public javax.cache.Cache<String, String> open(String name, CompleteConfiguration<String, String> configuration) {
        DefaultCacheManager started = Objects.requireNonNull(manager, "not started");
        JCacheManager jcache = new JCacheManager(URI.create(name), started, Caching.getCachingProvider());
        ConfigurationAdapter<String, String> adapter =
                ConfigurationAdapter.create(started.getCacheManagerConfiguration(), configuration);
        started.defineConfiguration(name, adapter.build(REPLICATED));
        return new JCache<>(started.<String, String>getCache(name).getAdvancedCache(), jcache, adapter);
    }

    /** Like JCache's put, the writer does not fetch the previous value. */
    private record Replicated(Cache<String, Object> cache, Cache<String, Object> writer) implements CacheAdapter {
        @Override
        public @Nullable Object get(String key) {
            return cache.get(key);
        }

        @Override
        public void put(String key, Object value) {
            writer.put(key, value);
        }

        @Override
        public void putAll(Map<String, Object> entries) {
            writer.putAll(entries);
        }
    }
}
