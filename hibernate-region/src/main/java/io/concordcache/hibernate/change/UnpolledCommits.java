package io.concordcache.hibernate.change;

import io.concordcache.raft.store.concurrent.LeaseClock;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The roles, keys and query spaces that this node has changed by plain SQL, until a poll has invalidated them. Thread-safe. */
final class UnpolledCommits {
    private final Map<Object, Long> committedAtNanos = new ConcurrentHashMap<>();

    /** Must follow the commit. */
    void add(Set<Object> changed) {
        changed.forEach(each -> committedAtNanos.compute(each, (key, earlier) -> LeaseClock.nanos()));
    }

    boolean contains(Object reader) {
        return !committedAtNanos.isEmpty() && committedAtNanos.containsKey(reader);
    }

    void removeBefore(long nanos) {
        committedAtNanos.values().removeIf(committed -> committed - nanos < 0);
    }
}
