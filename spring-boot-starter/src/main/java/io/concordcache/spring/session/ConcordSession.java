package io.concordcache.spring.session;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.session.IndexResolver;
import org.springframework.session.SaveMode;
import org.springframework.session.Session;
import org.springframework.session.SessionIdGenerator;

/**
 * One request's view of a session. Its changes become visible to other requests at
 * {@link ConcordSessionRepository#save}, which merges them with theirs. Not thread-safe.
 *
 * <p>An attribute is deserialized on first access, and stays the same instance until the request ends.
 */
public final class ConcordSession implements Session {
    /** The collaborators that a repository gives its sessions. */
    record Context(
            AttributeCodec bytes,
            SessionIdGenerator ids,
            IndexResolver<Session> indexes,
            SaveMode mode,
            Listener listener) {}

    /** Receives the events that cannot wait until a session is saved. Must not block. */
    interface Listener {
        /** A request has begun to use a stored session. */
        void accessed(ConcordSession session, StoredSession found);

        /** A stored session has a new id, which the store does not know yet. */
        void idChanged(String newId, StoredSession found);
    }

    /** How the last access time has changed since the session was read or saved. */
    enum Access {
        NONE,
        /** Set to the current time, as Spring's filter does. The timeout runs from the save. */
        CURRENT,
        /** Set to another time, from which the timeout runs. */
        EXPLICIT
    }

    /**
     * A session as it was read from the store.
     *
     * @param version the entry's version
     */
    record StoredSession(String id, long version, long usedMillis, SessionValue.State state) {
        static StoredSession of(String id, Entry entry, SessionValue.State state) {
            return new StoredSession(id, entry.version(), entry.expiresAtMillis() - state.ttlMillis(), state);
        }
    }

    private final Context context;
    private String id;
    private @Nullable StoredSession found;
    private SessionValue.State state;
    private Duration interval;
    private Instant used;
    private Access access = Access.NONE;
    private boolean isIdChanged;
    private final Map<String, Object> objects = new HashMap<>();
    private final Set<String> changed = new HashSet<>();

    /** Creates a new session. */
    ConcordSession(Context context, String id, Duration interval) {
        this.context = context;
        this.id = id;
        this.interval = interval;
        this.used = Instant.now();
        this.state = new SessionValue.State(used.toEpochMilli(), millis(interval), false, Map.of(), Map.of());
    }

    ConcordSession(Context context, StoredSession found) {
        this.context = context;
        this.id = found.id();
        this.found = found;
        this.state = found.state();
        this.interval = Duration.ofMillis(state.intervalMillis());
        this.used = Instant.ofEpochMilli(found.usedMillis());
    }

    private static long millis(Duration interval) {
        if (interval.isNegative()) {
            return -1_000;
        }
        return interval.compareTo(Duration.ofMillis(SessionValue.NO_TIMEOUT_MILLIS)) > 0
                ? SessionValue.NO_TIMEOUT_MILLIS
                : interval.toMillis();
    }

    /** Null if it was never saved. */
    @Nullable
    StoredSession found() {
        return found;
    }

    Access access() {
        return access;
    }

    /** Whether this request has changed the id since the session was read or saved. */
    boolean isIdChanged() {
        return isIdChanged;
    }

    /** Returns the base state, without the pending {@link #change}. */
    SessionValue.State state() {
        return state;
    }

    /** @throws IllegalArgumentException if an attribute cannot be stored */
    SessionChange change() {
        Set<String> names = new HashSet<>(changed);
        if (context.mode() != SaveMode.ON_SET_ATTRIBUTE) {
            names.addAll(objects.keySet()); // an attribute that was never read cannot have been mutated
        }
        Map<String, @Nullable Bytes> attributes = new HashMap<>();
        for (String name : names) {
            Object value = objects.get(name);
            Bytes before = state.attributes().get(name);
            Bytes after = value == null ? null : context.bytes().write(name, value);
            // Spring also sets attributes that it has only read, which must not undo another request's change.
            if (!Objects.equals(after, before)) {
                attributes.put(name, after);
            }
        }
        Map<String, @Nullable String> indexes = attributes.isEmpty() && found != null
                ? Map.of()
                : SessionChange.between(state.indexes(), context.indexes().resolveIndexesFor(this));
        long now = millis(interval);
        return new SessionChange(now == state.intervalMillis() ? null : now, attributes, indexes);
    }

    /** Rebases this view on the stored state, which includes the changes of other requests. */
    void saved(StoredSession now) {
        objects.keySet()
                .removeIf(name -> !changed.contains(name)
                        && !Objects.equals(
                                state.attributes().get(name),
                                now.state().attributes().get(name)));
        found = now;
        state = now.state();
        interval = Duration.ofMillis(state.intervalMillis());
        changed.clear();
        access = Access.NONE;
        isIdChanged = false;
    }

    /** Becomes a new, unsaved session that has only these attributes. */
    void restartWith(Set<String> names) {
        objects.keySet().retainAll(names);
        changed.clear();
        changed.addAll(objects.keySet());
        found = null;
        state = new SessionValue.State(System.currentTimeMillis(), millis(interval), false, Map.of(), Map.of());
    }

    /** Records a renewal, and keeps the unsaved changes. */
    void renewed(StoredSession before, long nowMillis) {
        found = new StoredSession(before.id(), before.version(), nowMillis, before.state());
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String changeSessionId() {
        id = context.ids().generate();
        if (found != null) {
            isIdChanged = !id.equals(found.id());
            context.listener().idChanged(id, found);
        }
        return id;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller chooses the type
    public <T> @Nullable T getAttribute(String attributeName) {
        Object known = objects.get(attributeName);
        if (known == null && !changed.contains(attributeName)) {
            Bytes bytes = state.attributes().get(attributeName);
            known = bytes == null ? null : context.bytes().read(attributeName, bytes);
            if (known != null) {
                objects.put(attributeName, known);
            }
        }
        return (T) known;
    }

    @Override
    public Set<String> getAttributeNames() {
        Set<String> names = new HashSet<>(state.attributes().keySet());
        names.removeAll(changed);
        names.addAll(objects.keySet());
        return names;
    }

    /** Sets an attribute to a record or a {@code Serializable} value. Null removes the attribute. */
    @Override
    public void setAttribute(String attributeName, @Nullable Object attributeValue) {
        changed.add(attributeName);
        if (attributeValue == null) {
            objects.remove(attributeName);
        } else {
            objects.put(attributeName, attributeValue);
        }
    }

    @Override
    public void removeAttribute(String attributeName) {
        setAttribute(attributeName, null);
    }

    @Override
    public Instant getCreationTime() {
        return Instant.ofEpochMilli(state.createdMillis());
    }

    /**
     * Sets the time from which the timeout runs once the session is saved; a time that is older than the timeout
     * expires the session. The current time marks the session as in use: it is renewed now, without blocking, and again
     * when it is saved.
     */
    @Override
    public void setLastAccessedTime(Instant lastAccessedTime) {
        Duration distance = Duration.between(lastAccessedTime, Instant.now()).abs();
        used = lastAccessedTime;
        access = distance.compareTo(Duration.ofMillis(state.precisionMillis())) <= 0 ? Access.CURRENT : Access.EXPLICIT;
        if (access == Access.CURRENT && found != null) {
            context.listener().accessed(this, found);
        }
    }

    /** Returns the last access time, accurate to a second. */
    @Override
    public Instant getLastAccessedTime() {
        return used;
    }

    @Override
    public void setMaxInactiveInterval(Duration maxInactiveInterval) {
        interval = maxInactiveInterval;
    }

    @Override
    public Duration getMaxInactiveInterval() {
        return interval;
    }

    @Override
    public boolean isExpired() {
        return !interval.isNegative() && !Instant.now().minus(interval).isBefore(used);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof Session that && id.equals(that.getId());
    }

    @Override
    public int hashCode() {
        return id.hashCode();
    }

    @Override
    public String toString() {
        return "a session with the attributes " + getAttributeNames(); // the id is a credential
    }
}
