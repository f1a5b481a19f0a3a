package io.concordcache.raft.client;

import io.concordcache.raft.store.ReadCounts;
import io.concordcache.raft.wire.CatalogRequest;
import io.concordcache.raft.wire.Request;
import io.concordcache.raft.wire.StatusRequest;
import io.concordcache.raft.wire.StreamRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** Counts a client's reads and requests since it connected. Internal. Thread-safe. */
public final class ClientCounters {
    /** The hit counters of the open readers. Guarded by this, like the next two fields. */
    private final Set<NearReadCounter> hitCounters = new HashSet<>();

    private long hitsOfClosedReaders;
    private final Map<Long, ReadCounts> unreported = new LinkedHashMap<>();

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
        if (request instanceof CatalogRequest.CachesProbe || request instanceof CatalogRequest.SomeCachesProbe) {
            return;
        }
        if (!(request instanceof CatalogRequest.Caches
                || request instanceof CatalogRequest.SomeCaches
                || request instanceof StreamRequest.Progress)) {
            idleIntervals.setRelease(0);
        }
        requests.computeIfAbsent(request.getClass(), type -> new LongAdder()).increment();
        if (request instanceof Request.Read read) {
            remoteReads.add(read.keys().size());
        } else if (request instanceof Request.ConditionalRead read) {
            remoteReads.add(read.wanted());
        }
    }

    synchronized NearReadCounter openHitCounter(long cacheId) {
        NearReadCounter hits = new NearReadCounter(cacheId);
        hitCounters.add(hits);
        return hits;
    }

    synchronized void closeHitCounter(NearReadCounter hits) {
        hitCounters.remove(hits);
        hitsOfClosedReaders += hits.total();
        collect(hits);
    }

    /** Returns the near caches' reads since the last call, by cache id. Those that do not fit into one report wait for a later call. */
    synchronized Map<Long, ReadCounts> takeNearReads() {
        hitCounters.forEach(this::collect);
        Map<Long, ReadCounts> taken = new HashMap<>();
        unreported.entrySet().stream()
                .limit(StatusRequest.UsageReport.MAX_ITEMS)
                .forEach(each -> taken.put(each.getKey(), each.getValue()));
        unreported.keySet().removeAll(taken.keySet());
        return taken;
    }

    private void collect(NearReadCounter counter) {
        ReadCounts added = counter.take();
        if (!added.equals(ReadCounts.NONE)) {
            unreported.merge(counter.cacheId, added, ReadCounts::plus);
        }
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
                + hitCounters.stream().mapToLong(NearReadCounter::total).sum();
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
