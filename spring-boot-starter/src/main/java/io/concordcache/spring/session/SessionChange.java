package io.concordcache.spring.session;

import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one request has made to a session. They can be applied on top of concurrent changes.
 *
 * @param intervalMillis as in {@link SessionValue.State}; null if unchanged
 * @param attributes new values by name; null for a removed attribute
 * @param indexes the same for the indexes
 */
record SessionChange(
        @Nullable Long intervalMillis, Map<String, @Nullable Bytes> attributes, Map<String, @Nullable String> indexes) {

    boolean isEmpty() {
        return intervalMillis == null && attributes.isEmpty() && indexes.isEmpty();
    }

    SessionValue.State applyTo(SessionValue.State state) {
        return new SessionValue.State(
                state.createdMillis(),
                intervalMillis == null ? state.intervalMillis() : intervalMillis,
                state.isRenamed(),
                merged(state.attributes(), attributes),
                merged(state.indexes(), indexes));
    }

    private static <V> Map<String, V> merged(Map<String, V> old, Map<String, @Nullable V> changes) {
        if (changes.isEmpty()) {
            return old;
        }
        Map<String, V> merged = new LinkedHashMap<>(old);
        changes.forEach((name, value) -> {
            if (value == null) {
                merged.remove(name);
            } else {
                merged.put(name, value);
            }
        });
        return merged;
    }

    /** Returns the new values that differ from the old ones; null stands for a removed one. */
    static <V> Map<String, @Nullable V> between(Map<String, V> old, Map<String, V> now) {
        Set<String> names = new HashSet<>(old.keySet());
        names.addAll(now.keySet());
        Map<String, @Nullable V> changes = new HashMap<>();
        for (String name : names) {
            V value = now.get(name);
            if (!Objects.equals(old.get(name), value)) {
                changes.put(name, value);
            }
        }
        return changes;
    }
}
