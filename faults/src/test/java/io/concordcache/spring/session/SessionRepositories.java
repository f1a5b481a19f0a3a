package io.concordcache.spring.session;

import io.concordcache.raft.marshal.FilterMode;
import io.concordcache.raft.store.CacheStore;
import java.util.List;
import org.springframework.core.env.StandardEnvironment;

/** Makes the starter's session repository with its default settings, without a web application. */
public final class SessionRepositories {
    private SessionRepositories() {}

    public static ConcordSessionRepository of(CacheStore store) {
        ClassLoader loader = SessionRepositories.class.getClassLoader();
        return new ConcordSessionRepository(
                () -> store,
                new AttributeCodec(FilterMode.DEFAULT, List.of(), loader),
                SessionSettings.of(new StandardEnvironment(), null),
                loader,
                event -> {});
    }
}
