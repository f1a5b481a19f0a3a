package io.concordcache.benchmarks.sessions;

import io.concordcache.benchmarks.member.Entries;
import io.concordcache.benchmarks.member.Seat;
import io.concordcache.benchmarks.member.Subject;
import io.concordcache.benchmarks.member.ValueType;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.springframework.session.MapSessionRepository;

/** Spring Session's single-JVM {@code MapSessionRepository}. */
public final class MapSessions implements Subject {
    private @Nullable Entries sessions;

    @Override
    public void start(Seat seat) {
        MapSessionRepository repository = new MapSessionRepository(new ConcurrentHashMap<>());
        sessions = new SessionEntries<>(repository, repository::setSessionIdGenerator);
    }

    @Override
    public Entries open(ValueType type) {
        return Objects.requireNonNull(sessions, "not started");
    }
}
