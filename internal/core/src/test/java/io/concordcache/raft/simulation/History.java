package io.concordcache.raft.simulation;

import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Entry;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Records the result of applying each log entry, and checks the invariants. */
final class History {
    private record Name(long cacheId, Bytes key, long version) {}

    private record Request(Object client, long sequence) {}

    private final String title;
    private final List<Applied> byIndex = new ArrayList<>();
    private final Map<Name, Bytes> values = new HashMap<>();
    private final Map<Name, Integer> gone = new HashMap<>();
    private final Map<Request, Applied> firstOf = new HashMap<>();
    private final Set<ClientId> unknown = new HashSet<>();
    private long lastStamp;
    /** Disables the checks, for tests that check the client history instead. */
    boolean silent;

    History(String title) {
        this.title = title;
    }

    AssertionError failure(String what) {
        return new AssertionError(title + ": " + what);
    }

    void require(boolean holds, String what) {
        if (!holds && !silent) {
            throw failure(what);
        }
    }

    /** Records that a replica applied this entry. All replicas must get the same result as the first. */
    void applied(int index, LogEntry entry, Applied applied) {
        if (index < byIndex.size()) {
            if (!byIndex.get(index).equals(applied)) {
                throw failure("replicas disagree at " + index + ": " + byIndex.get(index) + " and " + applied);
            }
            return;
        }
        require(index == byIndex.size(), "a log index was skipped before " + index);
        byIndex.add(applied);
        if (entry.client().equals(ClientId.NONE)) {
            require(applied.result() == Applied.Result.APPLIED, "a registration was not applied");
        } else if (applied.result() == Applied.Result.CLIENT_UNKNOWN) {
            unknown.add(entry.client());
        } else if (applied.result() == Applied.Result.APPLIED) {
            Applied before = firstOf.putIfAbsent(new Request(entry.client(), entry.sequence()), applied);
            require(before == null, "applied twice: " + entry);
            require(!unknown.contains(entry.client()), "applied for a forgotten client: " + entry);
        } else if (applied.result() == Applied.Result.REPEATED) {
            Applied before = firstOf.get(new Request(entry.client(), entry.sequence()));
            require(
                    before != null && before.outcomes().equals(applied.outcomes()),
                    "different response to the retry of " + entry);
        }
        applied.changes().forEach(change -> changed(index, change));
    }

    void changed(int index, Change change) {
        require(change.stamp() >= lastStamp, "the clock went back with " + change);
        lastStamp = change.stamp();
        Entry before = change.before();
        Entry after = change.after();
        if (before != null) {
            Name name = new Name(change.cacheId(), change.key(), before.version());
            require(!gone.containsKey(name), "change of a removed entry: " + change);
            if (after == null || after.version() != before.version()) {
                gone.put(name, index);
            }
        }
        if (after != null) {
            Name name = new Name(change.cacheId(), change.key(), after.version());
            require(!gone.containsKey(name), "entry resurrected: " + change);
            Bytes value = values.putIfAbsent(name, after.value());
            require(value == null || value.equals(after.value()), "two values of one version: " + change);
        }
    }

    /** Checks an entry served by a replica at this applied index. */
    void read(int applied, long cacheId, Bytes key, Entry entry) {
        Name name = new Name(cacheId, key, entry.version());
        Integer left = gone.get(name);
        require(left == null || left >= applied, "served after its removal at index " + left + ": " + entry);
        require(entry.value().equals(values.get(name)), "nobody wrote " + entry);
    }

    /** Whether the request was applied, once. */
    boolean wasApplied(Object client, long sequence) {
        return firstOf.containsKey(new Request(client, sequence));
    }

    int length() {
        return byIndex.size();
    }
}
