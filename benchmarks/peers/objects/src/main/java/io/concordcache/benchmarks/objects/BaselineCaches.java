package io.concordcache.benchmarks.objects;

import com.esotericsoftware.kryo.Kryo;
import com.esotericsoftware.kryo.io.Input;
import com.esotericsoftware.kryo.io.Output;
import com.esotericsoftware.kryo.util.DefaultInstantiatorStrategy;
import com.hazelcast.cache.HazelcastCachingProvider;
import com.hazelcast.client.HazelcastClient;
import com.hazelcast.client.config.ClientConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.InMemoryFormat;
import com.hazelcast.config.NearCacheConfig;
import com.hazelcast.core.Hazelcast;
import io.concordcache.benchmarks.member.NodeAssignment;
import java.util.function.IntFunction;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;
import org.objenesis.strategy.StdInstantiatorStrategy;

/** Creates the baselines for Concord's hits. */
final class BaselineCaches {
    private BaselineCaches() {}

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
        Hazelcast.newHazelcastInstance(config);

        ClientConfig client = new ClientConfig().setProperty("hazelcast.logging.type", "none");
        client.getNetworkConfig().addAddress(NodeAssignment.HOST + ":" + port);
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

    static CacheManager ehcache() {
        return Caching.getCachingProvider("org.ehcache.jsr107.EhcacheCachingProvider")
                .getCacheManager();
    }

    /**
     * Returns a function that only deserializes values. Classes are registered, and reference tracking is off unless
     * the shape has cycles.
     */
    static IntFunction<@Nullable Object> kryo(Shape shape) {
        Kryo kryo = new Kryo();
        kryo.setReferences(shape == Shape.GRAPH);
        kryo.setInstantiatorStrategy(new DefaultInstantiatorStrategy(new StdInstantiatorStrategy()));
        Shape.CLASSES.forEach(kryo::register);
        byte[][] values = new byte[HitMeasurement.KEYS][];
        for (int i = 0; i < values.length; i++) {
            Output out = new Output(1024, -1);
            kryo.writeClassAndObject(out, shape.value.apply(i));
            values[i] = out.toBytes();
        }
        Input in = new Input();
        return i -> {
            in.setBuffer(values[i]);
            return kryo.readClassAndObject(in);
        };
    }
}
