package io.concordcache.spring.session;

import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import org.springframework.context.ApplicationEventPublisher;

/** Repositories with default settings for tests. */
final class Repositories {
    static final SessionSettings DEFAULTS = new SessionSettings(SessionSettings.DEFAULT_CACHE, "shop", null);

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
