package io.concordcache.raft.client;

import io.concordcache.raft.wire.Request;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts a client's reads and requests since it connected. Internal. Thread-safe. */
public final class ClientCounters {
    /** The hit counters of the open readers. Guarded by this, like the next field. */
    private final Set<LongAdder> hitCounters = new HashSet<>();

    private long hitsOfClosedReaders;

    /** Keys for which a read waited for a member. */
    private final LongAdder remoteReads = new LongAdder();

    /** Leases that expired or were lost while the client was open. */
    final LongAdder lapsedLeases = new LongAdder();

    /** Messages that change streams received. */
    final LongAdder streamMessages = new LongAdder();

    /** Refresh intervals since the last request other than the periodic ones. */
    final AtomicLong idleIntervals = new AtomicLong();

    private final Map<Class<?>, LongAdder> requests = new ConcurrentHashMap<>();

    void sent(Request request) {
        if (request instanceof Request.CachesProbe) {
            return;
        }
        if (!(request instanceof Request.Caches || request instanceof Request.Progress)) {
            idleIntervals.setRelease(0);
        }
        requests.computeIfAbsent(request.getClass(), type -> new LongAdder()).increment();
        if (request instanceof Request.Read read) {
            remoteReads.add(read.keys().size());
        } else if (request instanceof Request.ReadUnderLease kept) {
            remoteReads.add(kept.read().keys().size());
        } else if (request instanceof Request.ConditionalRead read) {
            remoteReads.add(read.wanted());
        }
    }

    synchronized LongAdder openHitCounter() {
        LongAdder hits = new LongAdder();
        hitCounters.add(hits);
        return hits;
    }

    synchronized void closeHitCounter(LongAdder hits) {
        hitCounters.remove(hits);
        hitsOfClosedReaders += hits.sum();
    }

    /** Returns the number of requests by the simple name of their type, without streams and background probes. */
    public Map<String, Long> requests() {
        Map<String, Long> counts = new TreeMap<>();
        requests.forEach((type, count) -> counts.put(type.getSimpleName(), count.sum()));
        return counts;
    }

    /** Returns the number of keys that near caches have served. */
    public synchronized long localHits() {
        return hitsOfClosedReaders
                + hitCounters.stream().mapToLong(LongAdder::sum).sum();
    }

    public long remoteReads() {
        return remoteReads.sum();
    }

    public long streamMessages() {
        return streamMessages.sum();
    }

    public long lapsedLeases() {
        return lapsedLeases.sum();
    }
}
