package io.concordcache.benchmarks.sessions;

import io.concordcache.benchmarks.member.CacheAdapter;
import io.concordcache.benchmarks.member.NodeAssignment;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSessionRepository;

/** Spring Session's single-JVM {@code MapSessionRepository}. */
public final class MapSessions implements Subject {
    private @Nullable CacheAdapter sessions;

    @Override
    public void start(NodeAssignment seat) {
        MapSessionRepository repository = new MapSessionRepository(new ConcurrentHashMap<>());
        sessions = new SessionCacheAdapter<>(repository, repository::setSessionIdGenerator);
    }

    @Override
    public CacheAdapter open(ValueType type) {
        return Objects.requireNonNull(sessions, "not started");
    }
}
