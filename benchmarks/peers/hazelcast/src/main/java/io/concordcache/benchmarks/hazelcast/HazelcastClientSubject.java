package io.concordcache.benchmarks.hazelcast;

import com.hazelcast.cache.HazelcastCachingProvider;
import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.CacheConfig;
import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.util.Objects;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/** A Hazelcast JCache client with a near cache. Its caches have the same backup count as the members'. */
public final class HazelcastClientSubject implements Subject {
    private @Nullable CacheManager manager;
    private int backups;

    @Override
    public void start(NodeAssignment seat) {
        ClientConfig config = new ClientConfig().setClusterName(HazelcastSubject.CLUSTER);
        config.setProperty("hazelcast.logging.type", "none");
        seat.ports().forEach(port -> config.getNetworkConfig().addAddress(NodeAssignment.HOST + ":" + port));
        config.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        HazelcastSubject.tune(config.getSerializationConfig());
        for (ValueType type : ValueType.values()) {
            config.addNearCacheConfig(
                    new NearCacheConfig(type.name()).setInMemoryFormat(InMemoryFormat.OBJECT)); // the faster format
        }
        backups = Math.min(2, seat.ports().size() - 1);
        manager = Caching.getCachingProvider(HazelcastCachingProvider.CLIENT_CACHING_PROVIDER)
                .getCacheManager(
                        null,
                        null,
                        HazelcastCachingProvider.propertiesByInstanceItself(
                                HazelcastClient.newHazelcastClient(config)));
    }

    @Override
    public CacheAdapter open(ValueType type) {
        CacheManager started = Objects.requireNonNull(manager, "not started");
        Cache<String, ?> known = started.getCache(type.name());
        return new JCacheAdapter(
                known == null ? started.createCache(type.name(), config(type.name(), type.javaType())) : known);
    }

    private <V> CacheConfig<String, V> config(String name, Class<V> type) {
        CacheConfig<String, V> config = new CacheConfig<String, V>(name).setBackupCount(backups);
        config.setTypes(String.class, type);
        // Hazelcast requires a size bound and an eviction policy; this bound is never reached
        config.getEvictionConfig().setSize(Integer.MAX_VALUE).setEvictionPolicy(EvictionPolicy.LRU);
        return config;
    }
}
