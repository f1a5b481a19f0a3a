package io.concordcache.spring.session;

import io.concordcache.jcache.event.EventQueue;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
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
 * Spring Session's repository on the application's store. Thread-safe. Calls block for at most the operation timeout,
 * and fail with a {@link io.concordcache.raft.store.StoreException}, immediately during an outage.
 *
 * <p>Concurrent requests of one session, on any instances, each save only their own changes, so no update is lost. An
 * id that was changed or deleted never becomes valid again. Every instance publishes the events of all sessions.
 *
 * <p>The starter creates it. Beans of type {@code SessionRepositoryCustomizer<ConcordSessionRepository>} can configure
 * it.
 */
public final class ConcordSessionRepository implements FindByIndexNameSessionRepository<ConcordSession>, AutoCloseable {
    private final ApplicationEventPublisher publisher;
    private final AttributeCodec bytes;
    private final SessionEventDispatcher events;
    private final SessionEntries entries;
    private final SessionIndexes indexes;
    private final SessionWriter writer;
    private final SessionCacheMonitor monitor;

    private volatile Duration defaultMaxInactiveInterval = MapSession.DEFAULT_MAX_INACTIVE_INTERVAL;
    private volatile ConcordSession.Context context;

    /**
     * The store is first needed by the first call, or by {@link #open}.
     *
     * @param store blocks until the store is ready; closing the repository leaves it open
     * @param loader the application's class loader, for event listeners
     */
    ConcordSessionRepository(
            Supplier<CacheStore> store,
            AttributeCodec bytes,
            SessionSettings settings,
            ClassLoader loader,
            ApplicationEventPublisher publisher) {
        this.publisher = publisher;
        this.bytes = bytes;
        Semaphore checks = new Semaphore(0);
        this.events = new SessionEventDispatcher(this::publish, checks::release, loader);
        this.entries = new SessionEntries(
                () -> {
                    CacheStore serving = store.get();
                    bytes.keepTemplatesIn(serving.memory().nearCaches());
                    events.open(settings.cache(), serving);
                    return serving;
                },
                settings,
                events);
        this.indexes = new SessionIndexes(entries);
        this.writer = new SessionWriter(entries, indexes);
        this.monitor = new SessionCacheMonitor(entries, checks);
        this.context = new ConcordSession.Context(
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

    // Configuration

    /** Sets the idle timeout of new sessions; not null. A negative one means no timeout. The default is 30 minutes. */
    public void setDefaultMaxInactiveInterval(Duration interval) {
        defaultMaxInactiveInterval = Objects.requireNonNull(interval, "the interval is null");
    }

    /**
     * Sets the indexes by which sessions can be found; not null. Replaces the default, which indexes the principal's
     * name.
     */
    public void setIndexResolver(IndexResolver<Session> resolver) {
        ConcordSession.Context now = context;
        context = new ConcordSession.Context(
                bytes, now.ids(), Objects.requireNonNull(resolver, "the resolver is null"), now.mode(), writer);
    }

    /** Sets the generator of session ids; not null. The default generates random UUIDs. */
    public void setSessionIdGenerator(SessionIdGenerator generator) {
        ConcordSession.Context now = context;
        context = new ConcordSession.Context(
                bytes, Objects.requireNonNull(generator, "the generator is null"), now.indexes(), now.mode(), writer);
    }

    /**
     * Sets which attributes are checked for changes on save. The default checks those that were set. The other modes
     * also check those that were read, so that a mutation is saved without {@code setAttribute}. Only changed
     * attributes are written.
     */
    public void setSaveMode(SaveMode mode) {
        ConcordSession.Context now = context;
        context = new ConcordSession.Context(bytes, now.ids(), now.indexes(), mode, writer);
    }

    // Reading

    @Override
    public ConcordSession createSession() {
        ConcordSession.Context now = context;
        return new ConcordSession(now, now.ids().generate(), defaultMaxInactiveInterval);
    }

    /** Returns the session, or null if it does not exist or has expired. Linearizable. */
    @Override
    public @Nullable ConcordSession findById(String id) {
        Entry entry = entries.get(id);
        return entry != null && SessionValue.of(entry.value()) instanceof SessionValue.State state
                ? new ConcordSession(context, ConcordSession.StoredSession.of(id, entry, state))
                : null;
    }

    @Override
    public Map<String, ConcordSession> findByIndexNameAndIndexValue(String indexName, String indexValue) {
        Map<String, ConcordSession> all = new HashMap<>();
        indexes.find(indexName, indexValue).forEach(found -> all.put(found.id(), new ConcordSession(context, found)));
        return all;
    }

    // Writing

    /**
     * Writes the request's changes. A session that was only accessed is renewed without blocking. One that has expired
     * or been deleted meanwhile is not restored.
     *
     * @throws IllegalArgumentException if an attribute cannot be stored; the message says which, and why
     */
    @Override
    public void save(ConcordSession session) {
        writer.save(session);
    }

    /**
     * Also deletes a session that had this id within the last ten minutes, so that a logout that races with a login
     * takes effect.
     */
    @Override
    public void deleteById(String id) {
        writer.delete(id);
    }

    // Events

    /** Runs on the event thread. */
    private void publish(EventQueue.Item item) {
        Change change = item.change();
        if (change == null) {
            publisher.publishEvent(new SessionEventGapEvent(this));
            return;
        }
        boolean isNew = change.kind() == Change.Kind.CREATED;
        Entry entry = isNew ? change.after() : change.before();
        if (entry == null || !(SessionValue.of(entry.value()) instanceof SessionValue.State state)) {
            return;
        }
        String id = SessionEntries.text(change.key());
        ConcordSession session = new ConcordSession(context, ConcordSession.StoredSession.of(id, entry, state));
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

    /** Stops publishing events. The sessions stay in the store. */
    @Override
    public void close() {
        monitor.close();
        entries.close();
        events.close();
        bytes.close();
    }
}
