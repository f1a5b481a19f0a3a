package io.concordcache.benchmarks.objects;

import com.hazelcast.cache.HazelcastCachingProvider;
import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.config.SerializerConfig;
import com.hazelcast.core.Hazelcast;
import io.concordcache.benchmarks.JarVersions;
import io.concordcache.benchmarks.member.NodeAssignment;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/** Creates the baselines for Concord's hits. */
final class BaselineCaches {
    private BaselineCaches() {}

    static List<String> configurations() {
        return List.of(
                "Hazelcast " + JarVersions.find("hazelcast-")
                        + ": JCache client of one member, its JVM options. The near cache has the `OBJECT` format by"
                        + " reference, and `BINARY` by value, with Kryo for the orders, the page and the posts, and"
                        + " Java serialization for the security context",
                "Ehcache " + JarVersions.find("ehcache-") + ": JCache, unbounded heap tier, by reference",
                "Kryo " + JarVersions.find("kryo-") + ": registered classes, reference tracking only for cycles");
    }

    /**
     * Starts one member and returns a client of it. Caches whose names start with an in-memory format get a near cache
     * of that format.
     */
    static CacheManager hazelcastClient(int port) {
        Config config = new Config()
                .setProperty("hazelcast.logging.type", "none")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false");
        config.getNetworkConfig().setPort(port).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(NodeAssignment.HOST);
        config.getNetworkConfig().getJoin().getAutoDetectionConfig().setEnabled(false);
        config.getNetworkConfig().getJoin().getMulticastConfig().setEnabled(false);
        config.getSerializationConfig().setAllowUnsafe(true).setUseNativeByteOrder(true);
        Hazelcast.newHazelcastInstance(config);

        ClientConfig client = new ClientConfig().setProperty("hazelcast.logging.type", "none");
        client.getNetworkConfig().addAddress(NodeAssignment.HOST + ":" + port);
        client.getNetworkConfig().getAutoDetectionConfig().setEnabled(false);
        client.getSerializationConfig().setAllowUnsafe(true).setUseNativeByteOrder(true);
        // Java serialization is Hazelcast's slowest format, and Compact serialization cannot represent cycles.
        int typeId = 1;
        for (Shape shape : List.of(Shape.RECORD, Shape.BEAN, Shape.PAGE, Shape.GRAPH)) {
            client.getSerializationConfig()
                    .addSerializerConfig(new SerializerConfig()
                            .setTypeClass(shape.value.apply(0).getClass())
                            .setImplementation(new KryoSerializer(shape, typeId++)));
        }
        for (InMemoryFormat format : new InMemoryFormat[] {InMemoryFormat.BINARY, InMemoryFormat.OBJECT}) {
            client.addNearCacheConfig(new NearCacheConfig(format + "*").setInMemoryFormat(format));
        }
        return Caching.getCachingProvider(HazelcastCachingProvider.CLIENT_CACHING_PROVIDER)
                .getCacheManager(
                        null,
                        null,
                        HazelcastCachingProvider.propertiesByInstanceItself(
                                HazelcastClient.newHazelcastClient(client)));
    }

    static Cache<Object, Object> ehcacheOnHeap(String name) {
        return Caching.getCachingProvider("org.ehcache.jsr107.EhcacheCachingProvider")
                .getCacheManager()
                .createCache(name, new MutableConfiguration<>().setStoreByValue(false));
    }

    /** Returns a function that only deserializes values. */
    static IntFunction<@Nullable Object> kryo(Shape shape) {
        KryoSerializer serializer = new KryoSerializer(shape, 1);
        byte[][] values = new byte[HitMeasurement.KEYS][];
        Arrays.setAll(values, i -> serializer.write(shape.value.apply(i)));
        return i -> serializer.read(values[i]);
    }
}
