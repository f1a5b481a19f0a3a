package io.concordcache.spring.session;

import static org.springframework.session.FindByIndexNameSessionRepository.PRINCIPAL_NAME_INDEX_NAME;

import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.spring.session.ConcordSession.Access;
import io.concordcache.spring.session.ConcordSession.StoredSession;
import io.concordcache.spring.session.SessionEntries.Write;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Saves, renews and deletes sessions by conditional writes. Thread-safe.
 *
 * <p>A request whose id another request has changed may still write to the session and end it. It learns neither the new id nor what was
 * stored under it, because its sender may be an attacker who planted the old id.
 */
final class SessionWriter implements ConcordSession.Listener {
    private final SessionEntries entries;
    private final SessionIndexes indexes;

    /**
     * Maps each unsaved id to the stored id that it replaces. An entry is collected with its session object, which
     * holds the key.
     */
    private final Map<String, String> storedIds = Collections.synchronizedMap(new WeakHashMap<>());

    SessionWriter(SessionEntries entries, SessionIndexes indexes) {
        this.entries = entries;
        this.indexes = indexes;
    }

    // Saving

    void save(ConcordSession session) {
        SessionChange change = session.change();
        StoredSession read = session.found();
        if (read == null) {
            insert(session, change.applyTo(session.state()));
        } else if (session.isIdChanged()) {
            rename(session, read, change);
        } else if (!change.isEmpty() || session.access() == Access.EXPLICIT) {
            merge(session, read, change);
        } else if (session.access() == Access.CURRENT) {
            renew(session, read, read.state().precisionMillis());
        }
    }

    private void insert(ConcordSession session, SessionValue.State state) {
        long idle = idleMillis(session, null);
        Outcome outcome = entries.insert(new Write(session.getId(), Condition.ANY, put(state, idle)));
        StoredSession now = written(session.getId(), outcome, state, idle);
        indexes.update(null, now, Set.of());
        session.saved(now);
    }

    /** Applies a change to the current state, and retries on a conflict. */
    private void merge(ConcordSession session, StoredSession read, SessionChange change) {
        long deadline = entries.deadlineNanos();
        for (StoredSession at = read; at != null; at = current(at.id())) {
            StoredSession now = replace(session, at, change.applyTo(at.state()));
            if (now != null) {
                try {
                    indexes.update(at, now, change.indexes().keySet());
                } catch (RequestRejectedException e) {
                    undo(at, now);
                    throw e;
                }
                session.saved(
                        now.id().equals(read.id())
                                ? now
                                : new StoredSession(
                                        read.id(), read.version(), now.usedMillis(), change.applyTo(read.state())));
                return;
            }
            entries.checkDeadline(deadline);
        }
    }

    /**
     * A browser must not keep a session that its index lacks. If the write cannot be undone, the session is deleted.
     */
    private void undo(StoredSession before, StoredSession written) {
        Mutation put = put(before.state(), Math.max(0, entries.store().nowMillis() - written.usedMillis()));
        boolean undone = false;
        try {
            if (entries.write(new Write(written.id(), new Condition.VersionIs(written.version()), put))
                    .held()) {
                indexes.update(null, before, Set.of()); // a reader may have removed the id meanwhile
                undone = true;
            }
        } finally {
            if (!undone) {
                delete(written.id());
            }
        }
    }

    /** Null if another request has changed the session. */
    private @Nullable StoredSession replace(ConcordSession session, StoredSession at, SessionValue.State state) {
        long idle = idleMillis(session, at);
        // Renewals keep the version, so only the store knows the latest deadline.
        Mutation put = session.access() == Access.NONE
                        && state.ttlMillis() == at.state().ttlMillis()
                ? new Mutation.Put(state.toBytes(), Expiry.UNCHANGED)
                : put(state, idle);
        Outcome outcome = entries.write(new Write(at.id(), new Condition.VersionIs(at.version()), put));
        return outcome.held() ? written(at.id(), outcome, state, idle) : null;
    }

    /** Follows id changes to the session's current state; null if it has expired or been deleted. */
    private @Nullable StoredSession current(String id) {
        long deadline = entries.deadlineNanos();
        String at = id;
        while (true) {
            Entry entry = entries.get(at);
            SessionValue stored = entry == null ? null : SessionValue.of(entry.value());
            if (entry != null && stored instanceof SessionValue.State state) {
                return StoredSession.of(at, entry, state);
            }
            if (!(stored instanceof SessionValue.Moved moved)) {
                return null;
            }
            at = moved.to();
            entries.checkDeadline(deadline);
        }
    }

    // Changing the id

    @Override
    public void idChanged(String newId, StoredSession found) {
        storedIds.put(newId, found.id());
    }

    /**
     * Moves the session to its new id. If another request has changed the id first, this one gets a new session with only its own
     * changes, unless both have logged in the same user, as a double click does.
     */
    private void rename(ConcordSession session, StoredSession read, SessionChange change) {
        String id = session.getId();
        long deadline = entries.deadlineNanos();
        StoredSession at = current(read.id());
        // It has the new id already if an earlier save has failed after the move.
        while (at != null && (at.id().equals(read.id()) || at.id().equals(id) || logsInSameUser(change, at))) {
            SessionValue.State state = change.applyTo(at.state()).renamed();
            StoredSession now = at.id().equals(id) ? replace(session, at, state) : move(session, at, state);
            if (now != null) {
                indexes.update(at, now, state.indexes().keySet());
                session.saved(now);
                storedIds.remove(id);
                return;
            }
            entries.checkDeadline(deadline);
            at = current(at.id());
        }
        discardCopy(id);
        if (at != null) {
            session.restartWith(change.attributes().keySet());
            save(session);
            storedIds.remove(id);
        }
    }

    private static boolean logsInSameUser(SessionChange change, StoredSession at) {
        String user = change.indexes().get(PRINCIPAL_NAME_INDEX_NAME);
        return user != null && user.equals(at.state().indexes().get(PRINCIPAL_NAME_INDEX_NAME));
    }

    /** Null if another request has changed the session. That leaves a copy under the new id, which no browser knows yet. */
    private @Nullable StoredSession move(ConcordSession session, StoredSession at, SessionValue.State state) {
        String to = session.getId();
        long idle = idleMillis(session, at);
        List<Outcome> outcomes = entries.writeAll(
                new Write(to, Condition.ANY, put(state, idle)),
                new Write(
                        at.id(),
                        new Condition.VersionIs(at.version()),
                        new Mutation.Put(new SessionValue.Moved(to).toBytes(), SessionValue.Moved.TTL)));
        return outcomes.get(1).held() ? written(to, outcomes.get(0), state, idle) : null;
    }

    /** Removes what a failed {@link #move} has left. Overwrites it first, because the removal of a session would publish an event. */
    private void discardCopy(String id) {
        if (entries.get(id) != null) {
            Mutation blank = new Mutation.Put(new SessionValue.Ids(Set.of()).toBytes(), Expiry.after(0));
            var _ = entries.write(new Write(id, Condition.ANY, blank));
        }
    }

    // Time

    /** How long ago the session was last accessed, as it is to be stored; negative for a time in the future. */
    private long idleMillis(ConcordSession session, @Nullable StoredSession at) {
        return switch (session.access()) {
            case CURRENT -> 0;
            case NONE -> at == null ? 0 : Math.max(0, entries.store().nowMillis() - at.usedMillis());
            case EXPLICIT -> {
                Duration idle = Duration.between(session.getLastAccessedTime(), Instant.now());
                long limit = SessionValue.NO_TIMEOUT_MILLIS / 2;
                yield idle.abs().compareTo(Duration.ofMillis(limit)) < 0
                        ? idle.toMillis()
                        : idle.isNegative() ? -limit : limit;
            }
        };
    }

    private static Mutation put(SessionValue.State state, long idleMillis) {
        return new Mutation.Put(state.toBytes(), Expiry.after(Math.max(0, state.ttlMillis() - idleMillis)));
    }

    private StoredSession written(String id, Outcome outcome, SessionValue.State state, long idleMillis) {
        return new StoredSession(id, outcome.afterVersion(), entries.store().nowMillis() - idleMillis, state);
    }

    /** Leaves the request at least 99 % of the timeout, so that the session does not expire while it is in use. */
    @Override
    public void accessed(ConcordSession session, StoredSession found) {
        renew(session, found, found.state().ttlMillis() / 100);
    }

    /** Conditional, because another request may have changed the timeout. Does not block. */
    private void renew(ConcordSession session, StoredSession at, long minIdleMillis) {
        // After a failover the store's clock may lag.
        long now = Math.max(entries.store().nowMillis(), System.currentTimeMillis());
        if (Math.abs(now - at.usedMillis()) >= minIdleMillis) {
            Mutation touch = new Mutation.Touch(Expiry.after(at.state().ttlMillis()));
            entries.send(new Write(at.id(), new Condition.VersionIs(at.version()), touch));
            session.renewed(at, now);
        }
    }

    // Deleting

    /** Keeps the forwarding entries of old ids: a concurrent or repeated logout must not return while the session exists. */
    void delete(String id) {
        long deadline = entries.deadlineNanos();
        StoredSession at = current(storedIds.getOrDefault(id, id));
        while (at != null
                && !entries.write(new Write(at.id(), new Condition.VersionIs(at.version()), Mutation.REMOVE))
                        .held()) {
            entries.checkDeadline(deadline);
            at = current(at.id());
        }
    }
}
