package io.concordcache.benchmarks.sessions;

import io.concordcache.benchmarks.member.Entries;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;

/** Sessions as entries: a key is an id, a value an attribute. {@link #putAll} makes them, on one thread. */
final class SessionEntries<S extends Session> implements Entries {
    private static final String ATTRIBUTE = "cart";

    private final SessionRepository<S> repository;
    private String nextId = "";

    /** @param naming tells the repository how to name new sessions */
    SessionEntries(SessionRepository<S> repository, Consumer<SessionIdGenerator> naming) {
        this.repository = repository;
        naming.accept(() -> nextId);
    }

    private S find(String id) {
        return Objects.requireNonNull(repository.findById(id), "the session is lost");
    }

    @Override
    public @Nullable Object get(String key) {
        return find(key).getAttribute(ATTRIBUTE);
    }

    @Override
    public void put(String key, Object value) {
        S session = find(key);
        session.setAttribute(ATTRIBUTE, value);
        session.setAttribute("changed", System.nanoTime()); // the value may be the one before, which need not be saved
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
