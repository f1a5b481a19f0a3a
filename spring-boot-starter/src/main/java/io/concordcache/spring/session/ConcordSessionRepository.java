package io.concordcache.spring.session;

import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.store.CacheStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.session.FindByIndexNameSessionRepository;
import org.springframework.session.IndexResolver;
import org.springframework.session.MapSession;
import org.springframework.session.PrincipalNameIndexResolver;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.events.SessionCreatedEvent;
import org.springframework.session.events.SessionDeletedEvent;
import org.springframework.session.events.SessionExpiredEvent;

/**
 * The sessions of an application in its store. Thread-safe; calls wait for the store up to its operation timeout, and fail with a
 * {@link io.concordcache.raft.store.StoreException}, at once during an outage.
 *
 * <p>Requests of one session that run at the same time, on one instance or on several, each save what they have changed, and lose
 * nothing of the others. An id that was changed or deleted never becomes valid again. Every instance publishes the events of all
 * sessions.
 *
 * <p>The starter makes it. Beans of type {@code SessionRepositoryCustomizer<ConcordSessionRepository>} may change it.
 */
public final class ConcordSessionRepository implements FindByIndexNameSessionRepository<ConcordSession>, AutoCloseable {
    private final ApplicationEventPublisher publisher;
    private final AttributeBytes bytes;
    private final SessionEvents events;
    private final SessionEntries entries;
    private final SessionIndexes indexes;
    private final SessionWriter writer;
    private final SessionCacheMonitor monitor;

    private volatile Duration defaultMaxInactiveInterval = MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    private volatile ConcordSession.Making making;

    /**
     * Needs the store with the first call, or with {@link #open}.
     *
     * @param store waits until it serves; it stays open when this is closed
     * @param loader of the application, for listeners of events
     */
    ConcordSessionRepository(
            Supplier<CacheStore> store,
            AttributeBytes bytes,
            SessionSettings settings,
            ClassLoader loader,
            ApplicationEventPublisher publisher) {
        this.publisher = publisher;
        this.bytes = bytes;
        Semaphore checks = new Semaphore(0);
        this.events = new SessionEvents(this::publish, checks::release, loader);
        this.entries = new SessionEntries(
                () -> {
                    CacheStore serving = store.get();
                    bytes.keepTemplatesIn(serving.memory().nearCaches());
                    return serving;
                },
                settings,
                events);
        this.indexes = new SessionIndexes(entries);
        this.writer = new SessionWriter(entries, indexes);
        this.monitor = new SessionCacheMonitor(entries, new ApplicationRegistry(entries, settings), checks);
        this.making = new ConcordSession.Making(
                bytes,
                UuidSessionIdGenerator.getInstance(),
                new PrincipalNameIndexResolver<>(),
                SaveMode.ON_SET_ATTRIBUTE,
                writer);
    }

    /** Publishes events from now on, or as soon as the store is available. */
    void open() {
        monitor.start();
    }

    // How it is set up

    /** How long new sessions live after they were used last; negative for ever. 30 minutes by default. */
    public void setDefaultMaxInactiveInterval(Duration interval) {
        defaultMaxInactiveInterval = Objects.requireNonNull(interval, "the interval is null");
    }

    /** By what sessions can be found; not null. Replaces the default, which indexes the name of the principal. */
    public void setIndexResolver(IndexResolver<Session> resolver) {
        ConcordSession.Making now = making;
        making = new ConcordSession.Making(
                bytes, now.ids(), Objects.requireNonNull(resolver, "the resolver is null"), now.mode(), writer);
    }

    /** How new sessions are named; random UUIDs by default. */
    public void setSessionIdGenerator(SessionIdGenerator generator) {
        ConcordSession.Making now = making;
        making = new ConcordSession.Making(
                bytes, Objects.requireNonNull(generator, "the generator is null"), now.indexes(), now.mode(), writer);
    }

    /**
     * Which attributes are looked at when a session is saved; by default those that were set. With another mode also those that were
     * read, so that changes inside of an object count without a call of {@code setAttribute}. Only what has changed is written.
     */
    public void setSaveMode(SaveMode mode) {
        ConcordSession.Making now = making;
        making = new ConcordSession.Making(bytes, now.ids(), now.indexes(), mode, writer);
    }

    // Reading

    @Override
    public ConcordSession createSession() {
        ConcordSession.Making now = making;
        return new ConcordSession(now, now.ids().generate(), defaultMaxInactiveInterval);
    }

    /** Null if there is none, or no more. Linearizable. */
    @Override
    public @Nullable ConcordSession findById(String id) {
        Entry entry = entries.get(id);
        return entry != null && Stored.of(entry.value()) instanceof Stored.State state
                ? new ConcordSession(making, ConcordSession.Found.of(id, entry, state))
                : null;
    }

    @Override
    public Map<String, ConcordSession> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        Map<String, ConcordSession> all = new HashMap<>();
        indexes.find(indexName, indexValue).forEach(found -> all.put(found.id(), new ConcordSession(making, found)));
        return all;
    }

    // Writing

    /**
     * Writes what the request has changed. A session that was only used is renewed without waiting for the store. One that has ended
     * meanwhile stays so.
     *
     * @throws IllegalArgumentException if an attribute cannot be stored; the message says which, and why
     */
    @Override
    public void save(ConcordSession session) {
        writer.save(session);
    }

    /** Also ends a session that has had this id within the last ten minutes, so that a logout beside a login takes effect. */
    @Override
    public void deleteById(String id) {
        writer.delete(id);
    }

    // Events

    /** On the thread of the events. */
    private void publish(Change change) {
        boolean isNew = change.kind() == Change.Kind.CREATED;
        Entry entry = isNew ? change.after() : change.before();
        if (entry == null || !(Stored.of(entry.value()) instanceof Stored.State state)) {
            return;
        }
        String id = SessionEntries.text(change.key());
        ConcordSession session = new ConcordSession(making, ConcordSession.Found.of(id, entry, state));
        if (isNew) {
            if (!state.isRenamed()) {
                publisher.publishEvent(new SessionCreatedEvent(this, session));
            }
            return;
        }
        publisher.publishEvent(
                change.kind() == Change.Kind.REMOVED
                        ? new SessionDeletedEvent(this, session)
                        : new SessionExpiredEvent(this, session));
        state.indexes().forEach((name, value) -> indexes.remove(name, value, id));
    }

    /** Publishes no more; the sessions stay in the store. */
    @Override
    public void close() {
        monitor.close();
        entries.close();
        events.close();
        bytes.close();
    }
}
