package io.concordcache.raft.client;

import io.concordcache.raft.wire.Request;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;

/** Counts a client's reads and requests since it connected. Internal. Thread-safe. */
public final class ClientCounters {
    /** Keys that a near cache served. */
    final LongAdder localHits = new LongAdder();

    /** Keys for which a read waited for a member. */
    final LongAdder remoteReads = new LongAdder();

    /** Leases that expired or were lost while the client was open. */
    final LongAdder lapsedLeases = new LongAdder();

    private final Map<Class<?>, LongAdder> requests = new ConcurrentHashMap<>();

    void sent(Request request) {
        requests.computeIfAbsent(request.getClass(), type -> new LongAdder()).increment();
    }

    /** Returns the number of requests by the simple name of their type, without streams and background probes. */
    public Map<String, Long> requests() {
        Map<String, Long> counts = new TreeMap<>();
        requests.forEach((type, count) -> counts.put(type.getSimpleName(), count.sum()));
        return counts;
    }

    public long localHits() {
        return localHits.sum();
    }

    public long remoteReads() {
        return remoteReads.sum();
    }

    public long lapsedLeases() {
        return lapsedLeases.sum();
    }
}
