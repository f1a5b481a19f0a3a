package io.concordcache.raft.core;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Outcome;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A client session: retains the outcomes of entries that the client may retry, for exactly-once semantics (Raft
 * dissertation, 6.3).
 */
final class Session {
    private static final int SESSION_BYTES = 200;
    private static final int OUTCOME_BYTES = 48;

    private final NavigableMap<Long, List<List<Outcome>>> outcomes = new TreeMap<>();
    private long acknowledged;
    private long usedAtMillis;

    private long heapBytes = SESSION_BYTES;

    Session(long acknowledged, long usedAtMillis) {
        this.acknowledged = acknowledged;
        this.usedAtMillis = usedAtMillis;
    }

    long acknowledged() {
        return acknowledged;
    }

    long usedAtMillis() {
        return usedAtMillis;
    }

    NavigableMap<Long, List<List<Outcome>>> outcomes() {
        return outcomes;
    }

    @Nullable
    List<List<Outcome>> recall(long sequence) {
        return outcomes.get(sequence);
    }

    void touch(long acknowledgedNow, long millis) {
        if (acknowledgedNow > acknowledged) {
            acknowledged = acknowledgedNow;
            while (!outcomes.isEmpty() && outcomes.firstKey() <= acknowledgedNow) {
                heapBytes -= heapBytes(outcomes.pollFirstEntry().getValue());
            }
        }
        usedAtMillis = millis;
    }

    void remember(long sequence, List<List<Outcome>> of) {
        outcomes.put(sequence, of);
        heapBytes += heapBytes(of);
    }

    /** Returns the estimated heap use, including the values in its outcomes. */
    long heapBytes() {
        return heapBytes;
    }

    private static long heapBytes(List<List<Outcome>> ofEntry) {
        long bytes = 0;
        for (List<Outcome> ofCommand : ofEntry) {
            for (Outcome outcome : ofCommand) {
                Bytes value = outcome.beforeValue();
                bytes += OUTCOME_BYTES + (value == null ? 0 : value.length());
            }
        }
        return bytes;
    }

    Session copy() {
        Session copy = new Session(acknowledged, usedAtMillis);
        copy.outcomes.putAll(outcomes);
        return copy;
    }
}
