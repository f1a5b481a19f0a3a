package io.concordcache.hibernate.region;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.store.MissReason;
import io.concordcache.raft.store.RoleUse;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Counts how the lookups of one role or query region were served. Thread-safe; a hit takes no lock. */
public final class RoleCounters {
    private final String role;
    private final LongAdder localHits = new LongAdder();
    private final LongAdder remoteHits = new LongAdder();

    // Guarded by this.
    private final Map<MissReason, Long> misses = new EnumMap<>(MissReason.class);
    private long verifiedHits;
    private long wrongHits;

    RoleCounters(String role) {
        this.role = role;
    }

    /** Counts a hit, which is local if the session did not wait for the entry. */
    public void hit(boolean isLocal) {
        (isLocal ? localHits : remoteHits).increment();
    }

    public synchronized void miss(MissReason reason) {
        misses.merge(reason, 1L, Long::sum);
    }

    /** Counts a miss of a key that was looked up. */
    public synchronized void miss(MissReason reason, Bytes key) {
        miss(reason);
    }

    /** Counts a hit that was compared with the database, whatever the result. */
    public synchronized void verifiedHit() {
        verifiedHits++;
    }

    /** Counts a difference from the database. Follows {@link #verifiedHit}. */
    public synchronized void wrongHit() {
        wrongHits++;
    }

    long localHits() {
        return localHits.sum();
    }

    long remoteHits() {
        return remoteHits.sum();
    }

    synchronized long misses() {
        return misses.values().stream().mapToLong(Long::longValue).sum();
    }

    synchronized RoleUse use(String cacheName) {
        Map<String, Long> byLabel = new HashMap<>();
        misses.forEach((reason, count) -> byLabel.put(reason.label(), count));
        return new RoleUse(cacheName, role, localHits() + remoteHits(), byLabel, verifiedHits, wrongHits);
    }
}
