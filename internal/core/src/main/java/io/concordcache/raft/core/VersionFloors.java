package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The lowest row version that a load may store, for the {@value #CAPACITY} keys of a cache whose floor changed last. It
 * catches loads that started after a commit and still read the old row, as from a lagging database replica.
 */
final class VersionFloors {
    static final int CAPACITY = 10_000;

    /** Applies until the deadline, and after it while the key has an entry. */
    record Floor(long rowVersion, long deadlineMillis) {}

    private final Map<Bytes, Floor> floors = new LinkedHashMap<>();

    /** Receives 1 for an added key, and -1 for a removed one. */
    private final ObjIntConsumer<Bytes> counter;

    VersionFloors(ObjIntConsumer<Bytes> counter) {
        this.counter = counter;
    }

    /** Returns the floors, newest last. */
    Map<Bytes, Floor> all() {
        return floors;
    }

    void set(Bytes key, Floor floor) {
        if (floors.remove(key) == null) {
            counter.accept(key, 1);
        }
        floors.put(key, floor);
        if (floors.size() > CAPACITY) {
            drop(floors.keySet().iterator().next());
        }
    }

    /** Like {@link #set}, but lowers neither the version nor the deadline. */
    void raise(Bytes key, Floor floor) {
        Floor old = floors.getOrDefault(key, floor);
        set(
                key,
                new Floor(
                        Math.max(old.rowVersion, floor.rowVersion),
                        Math.max(old.deadlineMillis, floor.deadlineMillis)));
    }

    void drop(Bytes key) {
        if (floors.remove(key) != null) {
            counter.accept(key, -1);
        }
    }

    void dropPrefix(Bytes prefix) {
        floors.keySet().stream().filter(key -> key.startsWith(prefix)).toList().forEach(this::drop);
    }

    /**
     * Returns whether the load may be stored, and if so records its version. A load into an empty key adds no floor, so
     * that warming a cache does not displace the floors of commits.
     */
    boolean admit(LoadCommand.PutFromLoad load, @Nullable Entry current, long nowMillis) {
        Bytes key = load.slot().key();
        Floor floor = floors.get(key);
        boolean isExpired = floor != null && current == null && floor.deadlineMillis <= nowMillis;
        if (isExpired) {
            drop(key); // or the new entry would put it back in force
        }
        if (!load.isVersioned()) {
            return true;
        }
        if (floor != null && !isExpired && load.rowVersion() <= floor.rowVersion) {
            return load.rowVersion() == floor.rowVersion;
        }
        if (floor != null || (current != null && !current.value().equals(load.value()))) {
            raise(key, new Floor(load.rowVersion(), 0));
        }
        return true;
    }
}
