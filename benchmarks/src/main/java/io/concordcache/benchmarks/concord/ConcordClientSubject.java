package io.concordcache.benchmarks.concord;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.RaftStatus;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadRunner;
import io.concordcache.jcache.ConcordCacheManager;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.StoreMetrics;
import java.net.URI;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.MutableConfiguration;
import org.jspecify.annotations.Nullable;

/**
 * A Concord JCache client. The property {@code benchmarks.settings} supplies additional settings in URI query syntax.
 */
public final class ConcordClientSubject implements Subject {
    private static final AtomicInteger NUMBER = new AtomicInteger();

    private @Nullable CacheManager manager;
    private int servers;
    private String addresses = "";
    private List<CacheManager> idle = List.of();

    @Override
    public void start(NodeAssignment seat) {
        servers = seat.members();
        addresses = seat.ports().stream()
                .map(port -> NodeAssignment.HOST + ":" + port)
                .collect(Collectors.joining(","));
        manager = connect("");
    }

    private CacheManager connect(String settings) {
        // Clients with the same URI share connections and near caches, so make each URI unique with an unused cache
        // name.
        String own = "?caches.of-client-" + NUMBER.incrementAndGet() + ".near-cache=on";
        return Caching.getCachingProvider(ConcordSubject.PROVIDER)
                .getCacheManager(
                        URI.create("concord://" + addresses + own + settings
                                + System.getProperty("benchmarks.settings", "")),
                        null);
    }

    @Override
    public void idle(int clients, int caches) {
        Objects.requireNonNull(manager, "not started").close();
        idle.forEach(CacheManager::close);
        idle = IntStream.range(0, clients)
                .parallel()
                .mapToObj(client -> connectAndRead(caches))
                .toList();
    }

    /** The first cache is the one that workloads write. Statistics are enabled, as with Spring. */
    private CacheManager connectAndRead(int caches) {
        ConcordCacheManager client = connect("&caches.default.statistics=true").unwrap(ConcordCacheManager.class);
        String key = WorkloadRunner.key(0);
        for (int number = 0; number < caches; number++) {
            String name = number == 0 ? ValueType.STRING.name() : "idle-" + number;
            Cache<?, ?> known = client.getCacheAsDefined(name); // the fewest round trips
            if (known == null) {
                client.createCache(name, new MutableConfiguration<>()).put(key, key);
            } else {
                @SuppressWarnings("unchecked") // all keys are strings
                Object unused = ((Cache<String, ?>) known).get(key);
            }
        }
        return client;
    }

    @Override
    public long drops() {
        return Objects.requireNonNull(manager, "not started").unwrap(ClusterAdmin.class).status().members().stream()
                .map(ClusterStatus.MemberStatus::clients)
                .filter(Objects::nonNull)
                .mapToLong(StoreMetrics.LeasedClients::drops)
                .sum();
    }

    @Override
    public RaftStatus status() {
        ClusterStatus status = Objects.requireNonNull(manager, "not started")
                .unwrap(ClusterAdmin.class)
                .status();
        List<String> names =
                IntStream.range(0, servers).mapToObj(ConcordServerSubject::id).toList();
        String leader = status.leaderName();
        return new RaftStatus(
                status.term(),
                leader == null ? -1 : names.indexOf(leader),
                status.members().stream()
                        .mapToLong(ClusterStatus.MemberStatus::entries)
                        .max()
                        .orElse(0),
                status.members().stream()
                        .mapToLong(ClusterStatus.MemberStatus::snapshotIndex)
                        .min()
                        .orElse(-1),
                names.stream().map(name -> appliedIndex(status, name)).toList());
    }

    private static long appliedIndex(ClusterStatus status, String name) {
        return status.members().stream()
                .filter(member -> member.member().name().equals(name))
                .mapToLong(ClusterStatus.MemberStatus::appliedIndex)
                .max()
                .orElse(-1);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return JCacheAdapter.open(Objects.requireNonNull(manager, "not started"), type);
    }
}
