package io.concordcache.benchmarks.sessions;

import io.concordcache.benchmarks.member.CacheAdapter;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;

/**
 * Presents sessions as entries: the key is the session id and the value an attribute. {@link #putAll} creates the
 * sessions and is not thread-safe.
 */
final class SessionCacheAdapter<S extends Session> implements CacheAdapter {
    private static final String ATTRIBUTE = "cart";

    private final SessionRepository<S> repository;
    private String nextId = "";

    /** @param naming sets the repository's session id generator */
    SessionCacheAdapter(SessionRepository<S> repository, Consumer<SessionIdGenerator> naming) {
        this.repository = repository;
        naming.accept(() -> nextId);
    }

    private S find(String id) {
        return Objects.requireNonNull(repository.findById(id), "session not found");
    }

    @Override
    public @Nullable Object get(String key) {
        return find(key).getAttribute(ATTRIBUTE);
    }

    @Override
    public void put(String key, Object value) {
        S session = find(key);
        session.setAttribute(ATTRIBUTE, value);
        session.setAttribute("changed", System.nanoTime()); // forces a save even if the value is unchanged
        repository.save(session);
    }

    @Override
    public void putAll(Map<String, Object> entries) {
        entries.forEach((id, value) -> {
            nextId = id;
            S session = repository.createSession();
            session.setAttribute("user", "ann");
            session.setAttribute(ATTRIBUTE, value);
            repository.save(session);
        });
    }
}
