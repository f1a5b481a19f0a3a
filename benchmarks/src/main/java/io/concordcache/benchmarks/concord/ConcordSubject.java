package io.concordcache.benchmarks.concord;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.JCacheSubject;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.jcache.ConcordCache;
import io.concordcache.jcache.ConcordConfiguration;
import io.concordcache.raft.store.ClusterAdmin;
import java.net.URI;
import java.util.Objects;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.CacheManager;
import javax.cache.Caching;
import javax.cache.configuration.CompleteConfiguration;
import org.jspecify.annotations.Nullable;

/** An embedded Concord member. Durability is {@code memory} for a single node and {@code disk} in a cluster. */
public final class ConcordSubject implements JCacheSubject {
    static final String PROVIDER = "io.concordcache.jcache.ConcordCachingProvider";

    private @Nullable CacheManager manager;
    private String id = "";
    private boolean alone;

    @Override
    public void start(NodeAssignment seat) {
        id = ConcordServerSubject.id(seat.number());
        alone = seat.members() == 1;
        manager = Caching.getCachingProvider(PROVIDER)
                .getCacheManager(URI.create(alone ? "concord:local" : uri(seat)), null);
    }

    private static String uri(NodeAssignment seat) {
        return "concord:local?members=" + ConcordServerSubject.members(seat) + "&member="
                + ConcordServerSubject.id(seat.number()) + "&durability=disk&directory="
                + seat.directory().resolve("data");
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return new JCacheAdapter(open(type.name(), type.javaType()));
    }

    private <V> Cache<String, V> open(String name, Class<V> type) {
        Cache<String, V> known = manager().getCache(name, String.class, type);
        return known != null
                ? known
                : manager()
                        .createCache(
                                name,
                                ConcordConfiguration.builder(String.class, type)
                                        .unbounded()
                                        .build());
    }

    @Override
    public Cache<String, String> open(String name, CompleteConfiguration<String, String> configuration) {
        return manager().createCache(name, configuration);
    }

    @Override
    public Consumer<String> beginLoad(Cache<String, String> cache, String key) {
        return ((ConcordCache<String, String>) cache).beginLoad(key)::store;
    }

    @Override
    public Role role() {
        if (alone) {
            return Role.LEADER;
        }
        String leader = manager().unwrap(ClusterAdmin.class).status().leader();
        return id.equals(leader) ? Role.LEADER : Role.FOLLOWER;
    }

    private CacheManager manager() {
        return Objects.requireNonNull(manager, "not started");
    }
}
