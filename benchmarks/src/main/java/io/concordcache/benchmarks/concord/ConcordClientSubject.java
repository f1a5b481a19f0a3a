package io.concordcache.benchmarks.concord;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.JCacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.net.URI;
import java.util.Objects;
import java.util.stream.Collectors;
import javax.cache.CacheManager;
import javax.cache.Caching;
import org.jspecify.annotations.Nullable;

/** A Concord JCache client. */
public final class ConcordClientSubject implements Subject {
    private @Nullable CacheManager manager;

    @Override
    public void start(NodeAssignment seat) {
        String addresses = seat.ports().stream()
                .map(port -> NodeAssignment.HOST + ":" + port)
                .collect(Collectors.joining(","));
        manager = Caching.getCachingProvider(ConcordSubject.PROVIDER)
                .getCacheManager(URI.create("concord://" + addresses), null);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return JCacheAdapter.open(Objects.requireNonNull(manager, "not started"), type);
    }
}
