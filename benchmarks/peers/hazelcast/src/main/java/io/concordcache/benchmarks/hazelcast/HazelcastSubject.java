package io.concordcache.benchmarks.hazelcast;

import com.hazelcast.cache.impl.HazelcastServerCachingProvider;
import com.hazelcast.config.CacheConfig;
import com.hazelcast.config.CacheSimpleConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.EvictionPolicy;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.SerializationConfig;
import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.JCacheSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.ValueType;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.configuration.CompleteConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A Hazelcast member with an ICache. Each entry is stored on up to three members, all of which acknowledge each write.
 */
public final class HazelcastSubject implements JCacheSubject {
    static final String CLUSTER = "benchmarks";
    private static final long TIMEOUT_NANOS = Duration.ofMinutes(1).toNanos();

    private @Nullable HazelcastInstance instance;
    private int backups;

    @Override
    public void start(NodeAssignment seat) {
        Config config = new Config();
        config.setClusterName(CLUSTER);
        config.setProperty("hazelcast.logging.type", "none")
                .setProperty("hazelcast.phone.home.enabled", "false")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.shutdownhook.enabled", "false")
                .setProperty("hazelcast.initial.min.cluster.size", String.valueOf(seat.members()));
        tune(config.getSerializationConfig());
        config.getNetworkConfig().setPort(seat.port()).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(NodeAssignment.HOST);
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getMulticastConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true);
        seat.ports().forEach(port -> join.getTcpIpConfig().addMember(NodeAssignment.HOST + ":" + port));
        backups = Math.min(2, seat.members() - 1);
        HazelcastInstance started = Hazelcast.newHazelcastInstance(config);
        instance = started;
        long deadline = System.nanoTime() + TIMEOUT_NANOS;
        while (started.getCluster().getMembers().size() < seat.members()
                || !started.getPartitionService().isClusterSafe()) {
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException("timed out waiting for the cluster to form");
            }
            LockSupport.parkNanos(Duration.ofMillis(50).toNanos());
        }
    }

    /** Follows the "Performance Tips" of Hazelcast's manual. Members and clients must agree on the byte order. */
    static void tune(SerializationConfig serialization) {
        serialization.setAllowUnsafe(true).setUseNativeByteOrder(true);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        HazelcastInstance started = Objects.requireNonNull(instance, "not started");
        CacheSimpleConfig cache = new CacheSimpleConfig(type.name()).setBackupCount(backups);
        // Hazelcast requires a size bound and an eviction policy; this bound is never reached
        cache.getEvictionConfig().setSize(Integer.MAX_VALUE).setEvictionPolicy(EvictionPolicy.LRU);
        started.getConfig().addCacheConfig(cache); // the same on each member
        return new JCacheAdapter(started.getCacheManager().getCache(type.name()));
    }

    @Override
    public Cache<String, String> open(String name, CompleteConfiguration<String, String> configuration) {
        CacheManager manager =
                new HazelcastServerCachingProvider(Objects.requireNonNull(instance, "not started")).getCacheManager();
        Cache<String, String> known = manager.getCache(name, String.class, String.class);
        return known != null
                ? known
                : manager.createCache(name, new CacheConfig<>(configuration).setBackupCount(backups));
    }
}
