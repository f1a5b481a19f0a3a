package io.concordcache.spring.session;

import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.memory.NearBounds;
import java.time.Duration;
import java.util.List;
import org.springframework.context.ApplicationEventPublisher;

/** Repositories with default settings for tests. */
final class Repositories {
    static final SessionSettings DEFAULTS =
            new SessionSettings(SessionSettings.DEFAULT_CACHE, "shop", new NearBounds(1_000, Duration.ofSeconds(1)));

    private Repositories() {}

    /** An open repository, which the caller closes. */
    static ConcordSessionRepository open(CacheStore store, ApplicationEventPublisher publisher) {
        ClassLoader loader = Repositories.class.getClassLoader();
        ConcordSessionRepository repository = new ConcordSessionRepository(
                () -> store, new AttributeCodec(FilterMode.DEFAULT, List.of(), loader), DEFAULTS, loader, publisher);
        repository.open();
        return repository;
    }
}
