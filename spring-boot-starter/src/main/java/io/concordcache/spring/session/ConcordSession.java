package io.concordcache.spring.session;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Entry;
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
 * A session as one request has it. What the request changes is seen by others after {@link ConcordSessionRepository#save}, and
 * what others have changed by then stays. For one thread at a time.
 *
 * <p>An attribute becomes an object when it is first asked for, and is the same object until the end of the request.
 */
public final class ConcordSession implements Session {
    /** How a repository makes its sessions. */
    record Making(
            AttributeBytes bytes,
            SessionIdGenerator ids,
            IndexResolver<Session> indexes,
            SaveMode mode,
            Listener listener) {}

    /** Hears of what cannot wait until a session is saved. Must not block. */
    interface Listener {
        /** A request has begun to use a stored session. */
        void accessed(ConcordSession session, Found found);

        /** A stored session has a new id, which the store does not know yet. */
        void idChanged(String newId, Found found);
    }

    /** What has happened to the last access time since the session was read or saved. */
    enum Access {
        NONE,
        /** It was set to the present, as Spring's filter does. The timeout counts from the save. */
        CURRENT,
        /** It was set to another time, from which the timeout counts. */
        EXPLICIT
    }

    /**
     * A session as it was read from the store.
     *
     * @param version of the entry
     */
    record Found(String id, long version, long usedMillis, Stored.State state) {
        static Found of(String id, Entry entry, Stored.State state) {
            return new Found(id, entry.version(), entry.expiresAtMillis() - state.lifeMillis(), state);
        }
    }

    private final Making making;
    private String id;
    private @Nullable Found found;
    private Stored.State state;
    private Duration interval;
    private Instant used;
    private Access access = Access.NONE;
    private boolean isIdChanged;
    private final Map<String, Object> objects = new HashMap<>();
    private final Set<String> changed = new HashSet<>();

    /** A new one. */
    ConcordSession(Making making, String id, Duration interval) {
        this.making = making;
        this.id = id;
        this.interval = interval;
        this.used = Instant.now();
        this.state = new Stored.State(used.toEpochMilli(), millis(interval), false, Map.of(), Map.of());
    }

    ConcordSession(Making making, Found found) {
        this.making = making;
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
        return interval.compareTo(Duration.ofMillis(Stored.FOR_EVER_MILLIS)) > 0
                ? Stored.FOR_EVER_MILLIS
                : interval.toMillis();
    }

    /** Null if it was never saved. */
    @Nullable
    Found found() {
        return found;
    }

    Access access() {
        return access;
    }

    /** Whether this request has changed the id since the session was read or saved. */
    boolean isIdChanged() {
        return isIdChanged;
    }

    /** The state of a new session, without what {@link #change} tells. */
    Stored.State state() {
        return state;
    }

    /** @throws IllegalArgumentException if an attribute cannot be stored */
    SessionChange change() {
        Set<String> names = new HashSet<>(changed);
        if (making.mode() != SaveMode.ON_SET_ATTRIBUTE) {
            names.addAll(objects.keySet()); // what nobody has asked for cannot have changed in itself
        }
        Map<String, @Nullable Bytes> attributes = new HashMap<>();
        for (String name : names) {
            Object value = objects.get(name);
            Bytes before = state.attributes().get(name);
            Bytes after = value == null ? null : making.bytes().write(name, value);
            // Spring sets again what it has only read, which must not undo what another request has changed.
            if (!Objects.equals(after, before)) {
                attributes.put(name, after);
            }
        }
        Map<String, @Nullable String> indexes = attributes.isEmpty() && found != null
                ? Map.of()
                : SessionChange.between(state.indexes(), making.indexes().resolveIndexesFor(this));
        long now = millis(interval);
        return new SessionChange(now == state.intervalMillis() ? null : now, attributes, indexes);
    }

    /** Goes on from what is stored, with the changes of others. */
    void saved(Found now) {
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
        state = new Stored.State(System.currentTimeMillis(), millis(interval), false, Map.of(), Map.of());
    }

    /** Notes a renewal, and keeps the unsaved changes. */
    void renewed(Found before, long nowMillis) {
        found = new Found(before.id(), before.version(), nowMillis, before.state());
    }

    @Override
    public String getId() {
        return id;
    }

    @Override
    public String changeSessionId() {
        id = making.ids().generate();
        if (found != null) {
            isIdChanged = !id.equals(found.id());
            making.listener().idChanged(id, found);
        }
        return id;
    }

    @Override
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // the caller says which type
    public <T> @Nullable T getAttribute(String attributeName) {
        Object known = objects.get(attributeName);
        if (known == null && !changed.contains(attributeName)) {
            Bytes bytes = state.attributes().get(attributeName);
            known = bytes == null ? null : making.bytes().read(attributeName, bytes);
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

    /** The value is one of a class that Concord stores: a record, or {@code Serializable}. Null removes the attribute. */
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
     * Sets the time from which the timeout counts once the session is saved; a time further back than the timeout ends the session. The
     * present time marks the session as in use: it is renewed now, without blocking, and again when it is saved.
     */
    @Override
    public void setLastAccessedTime(Instant lastAccessedTime) {
        Duration distance = Duration.between(lastAccessedTime, Instant.now()).abs();
        used = lastAccessedTime;
        access = distance.compareTo(Duration.ofMillis(state.precisionMillis())) <= 0 ? Access.CURRENT : Access.EXPLICIT;
        if (access == Access.CURRENT && found != null) {
            making.listener().accessed(this, found);
        }
    }

    /** Exact to a second. */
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
        return "a session with the attributes " + getAttributeNames(); // who knows the id has the session
    }
}
