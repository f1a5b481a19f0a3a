package io.concordcache.spring.session;

import io.concordcache.raft.core.value.Entry;
import io.concordcache.spring.session.ConcordSession.StoredSession;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The ids of sessions by index value. An index is written after its session, so readers check each id. Thread-safe. */
final class SessionIndexes {
    private final SessionEntries entries;

    SessionIndexes(SessionEntries entries) {
        this.entries = entries;
    }

    private static String key(String name, String value) {
        return name + "=" + value;
    }

    /** Also removes the ids of expired and deleted sessions. */
    List<StoredSession> find(String name, String value) {
        List<String> ids = List.copyOf(SessionEntries.set(entries.get(key(name, value))));
        List<@Nullable Entry> sessions = ids.isEmpty() ? List.of() : entries.getAll(ids);
        List<StoredSession> found = new ArrayList<>();
        Set<String> ended = new HashSet<>();
        for (int i = 0; i < ids.size(); i++) {
            Entry entry = sessions.get(i);
            if (entry != null
                    && SessionValue.of(entry.value()) instanceof SessionValue.State state
                    && value.equals(state.indexes().get(name))) {
                found.add(StoredSession.of(ids.get(i), entry, state));
            } else {
                ended.add(ids.get(i));
            }
        }
        if (!ended.isEmpty()) {
            entries.updateSet(key(name, value), known -> known.removeAll(ended));
        }
        return found;
    }

    /**
     * Updates the indexes after a session was written. Adds before it removes, so that the write can be undone if an
     * addition is refused.
     *
     * @param before the state that the write replaced; null for a new session
     * @param unconfirmed names of indexes to write even if their values are unchanged, since an earlier save may have
     *     failed halfway
     */
    void update(@Nullable StoredSession before, StoredSession now, Set<String> unconfirmed) {
        Map<String, String> old = before == null ? Map.of() : before.state().indexes();
        String oldId = before == null ? now.id() : before.id();
        now.state().indexes().forEach((name, value) -> {
            if (!oldId.equals(now.id()) || !value.equals(old.get(name)) || unconfirmed.contains(name)) {
                entries.updateSet(key(name, value), ids -> {
                    ids.remove(oldId);
                    ids.add(now.id());
                });
            }
        });
        old.forEach((name, value) -> {
            if (!value.equals(now.state().indexes().get(name))) {
                remove(name, value, oldId);
            }
        });
    }

    void remove(String name, String value, String id) {
        entries.updateSet(key(name, value), ids -> ids.remove(id));
    }
}
