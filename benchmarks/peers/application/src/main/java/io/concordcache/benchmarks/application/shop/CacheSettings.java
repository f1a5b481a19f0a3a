package io.concordcache.benchmarks.application.shop;

import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.Hazelcast;
import io.concordcache.benchmarks.concord.ConcordServerSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.statements.CacheSetup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import javax.cache.CacheManager;

/** Configures the second-level cache of an instance. */
public final class CacheSettings {
    private static final String FACTORY = "hibernate.cache.region.factory_class";

    private CacheSettings() {}

    public static Map<String, Object> of(Column column, NodeAssignment node) throws IOException {
        return switch (column) {
            case NONE ->
                Map.of("hibernate.cache.use_second_level_cache", "false", "hibernate.cache.use_query_cache", "false");
            case SINGLE -> Map.of(FACTORY, "concord");
            case MEMBER ->
                concord("concord:local?members=" + ConcordServerSubject.members(node) + "&member="
                        + ConcordServerSubject.id(node.number()) + "&durability=disk&directory="
                        + node.directory().resolve("data"));
            // A client learns of the other servers from this one, and then chooses its own.
            case CLIENT, AWAITED, LEASED, WATCHING ->
                concord("concord://" + addresses(node).get(node.number()));
            case EHCACHE -> ehcache();
            case HAZELCAST -> hazelcast(node);
            case REDISSON -> redisson(node);
        };
    }

    private static List<String> addresses(NodeAssignment node) {
        return node.ports().stream()
                .map(port -> NodeAssignment.HOST + ":" + port)
                .toList();
    }

    private static Map<String, Object> concord(String uri) {
        return Map.of(FACTORY, "concord", "hibernate.cache.concord.uri", uri);
    }

    private static Map<String, Object> ehcache() {
        CacheManager manager = CacheSetup.ehcache(Stream.of(
                        "Category",
                        "Brand",
                        "Product",
                        "Product.variants",
                        "Product.reviews",
                        "Variant",
                        "Review",
                        "Bundle",
                        "Bundle.parts",
                        "Part")
                .map(name -> Product.class.getPackageName() + "." + name)
                .toList());
        return Map.of(
                FACTORY,
                "jcache",
                "hibernate.javax.cache.cache_manager",
                manager,
                "hibernate.javax.cache.missing_cache_strategy",
                "fail");
    }

    private static Map<String, Object> hazelcast(NodeAssignment node) {
        System.setProperty(
                "hazelcast.phone.home.enabled", "false"); // the region factory ignores the member's properties
        Config config = new Config("shop")
                .setProperty("hazelcast.socket.bind.any", "false")
                .setProperty("hazelcast.initial.min.cluster.size", "2");
        config.getSerializationConfig().setAllowUnsafe(true).setUseNativeByteOrder(true);
        config.getNetworkConfig().setPort(node.port()).setPortAutoIncrement(false);
        config.getNetworkConfig().getInterfaces().setEnabled(true).addInterface(NodeAssignment.HOST);
        JoinConfig join = config.getNetworkConfig().getJoin();
        join.getAutoDetectionConfig().setEnabled(false);
        join.getTcpIpConfig().setEnabled(true).setMembers(addresses(node).subList(0, 2));
        return Map.of(
                FACTORY,
                "com.hazelcast.hibernate.HazelcastLocalCacheRegionFactory",
                "hibernate.cache.hazelcast.instance_name",
                Hazelcast.newHazelcastInstance(config).getName(),
                "hibernate.cache.hazelcast.shutdown_on_session_factory_close",
                "true");
    }

    private static Map<String, Object> redisson(NodeAssignment node) throws IOException {
        Path file = Files.writeString(
                node.directory().resolve("redisson.yaml"),
                "singleServerConfig:\n  address: redis://" + addresses(node).get(0) + "\n");
        return Map.of(
                FACTORY,
                "org.redisson.hibernate.RedissonRegionFactory",
                "hibernate.cache.redisson.config",
                file.toString());
    }
}
