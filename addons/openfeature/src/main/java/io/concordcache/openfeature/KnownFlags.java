package io.concordcache.openfeature;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of each flag that this instance has seen, served during an outage. Evaluations and events report
 * states in any order, so log timestamps decide which is newer. Thread-safe.
 */
final class KnownFlags {
    private final Map<String, State> states = new ConcurrentHashMap<>();
    private volatile long clearedStamp;

    /** The state of a flag at a timestamp. It is parsed once, on first evaluation. */
    static final class State {
        private final @Nullable Object stored;
        private final long stamp;
        private volatile @Nullable Flag parsed;

        /** @param stored null if the flag does not exist */
        State(@Nullable Object stored, long stamp) {
            this.stored = stored;
            this.stamp = stamp;
        }

        long stamp() {
            return stamp;
        }

        boolean has(@Nullable Object value) {
            return value == null ? stored == null : value.equals(stored);
        }

        /** Returns null if the flag does not exist; fails like {@link Flag#parse}. */
        @Nullable
        Flag flag(String key) {
            Flag flag = parsed;
            if (flag == null && stored != null) {
                flag = Flag.parse(key, stored);
                parsed = flag;
            }
            return flag;
        }
    }

    /** Returns null if this instance has never seen the flag. */
    @Nullable
    State get(String key) {
        State state = states.get(key);
        long cleared = clearedStamp;
        return state != null && state.stamp < cleared ? new State(null, cleared) : state;
    }

    /** Keeps the state unless a newer one is known. Absence wins a tie, because its timestamp is a lower bound. */
    void update(String key, State seen) {
        states.merge(
                key,
                seen,
                (known, next) ->
                        next.stamp > known.stamp || (next.stamp == known.stamp && next.stored == null) ? next : known);
    }

    void cleared(long stamp) {
        clearedStamp = stamp;
    }

    /** Forgets all values and timestamps, because the cache was replaced, possibly in a cluster with another clock. */
    void reset() {
        states.replaceAll((key, state) -> new State(null, 0));
        clearedStamp = 0;
    }

    /** Lets any state replace the known ones, because the store was rolled back to older timestamps. */
    void forgetStamps() {
        long cleared = clearedStamp;
        states.replaceAll((key, state) -> new State(state.stamp < cleared ? null : state.stored, 0));
        clearedStamp = 0;
    }

    /** Includes the flags that were removed. */
    Set<String> names() {
        return Set.copyOf(states.keySet());
    }
}
