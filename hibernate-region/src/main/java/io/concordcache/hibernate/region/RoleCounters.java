package io.concordcache.hibernate.region;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.store.MissReason;
import io.concordcache.raft.store.RoleUse;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.ToLongFunction;

/** Counts how the lookups of one role or query region were served. Thread-safe; counting a hit takes no lock. */
public final class RoleCounters {
    private final String role;
    private final LongAdder localHits = new LongAdder();
    private final LongAdder remoteHits = new LongAdder();
    private final ToLongFunction<Bytes> storeClears;
    private volatile Bytes prefix = Bytes.EMPTY;
    private volatile MissReason presumedClear = MissReason.CLEARED;

    // Guarded by this.
    private final KeyHistory history = new KeyHistory();
    private final Map<MissReason, Long> misses = new EnumMap<>(MissReason.class);
    private long verifiedHits;
    private long wrongHits;

    /** Only these misses may still get another reason, so that no reported count decreases. */
    private long unreportedAbsences;

    RoleCounters(String role, ToLongFunction<Bytes> storeClears) {
        this.role = role;
        this.storeClears = storeClears;
    }

    /** Sets the prefix of the role's keys, and the likely reason for a clear by another node, once the mapping is known. */
    public void setMapping(Bytes keyPrefix, MissReason likelyClear) {
        prefix = keyPrefix;
        presumedClear = likelyClear;
    }

    Bytes prefix() {
        return prefix;
    }

    /** Counts a hit, which is local if the session did not wait for the entry. */
    public void hit(boolean isLocal) {
        (isLocal ? localHits : remoteHits).increment();
    }

    public synchronized void miss(MissReason reason) {
        misses.merge(reason, 1L, Long::sum);
        if (reason == MissReason.ABSENT) {
            unreportedAbsences++;
        }
    }

    /** Counts a miss of a key that was looked up. An absence may be explained by a clear, or later by the outcome of the load. */
    public void miss(MissReason reason, Bytes key) {
        updateHistory(() -> miss(reason == MissReason.ABSENT ? history.onAbsent(key) : reason));
    }

    void onCached(Bytes key) {
        updateHistory(() -> history.onCached(key));
    }

    synchronized void onClear(MissReason reason) {
        history.onClear(reason);
    }

    private void updateHistory(Runnable update) {
        long clears = storeClears.applyAsLong(prefix); // outside the lock, which the store's threads take
        synchronized (this) {
            history.onStoreClears(clears, presumedClear);
            update.run();
        }
    }

    synchronized void onLoadOutcome(Bytes key, boolean hasMetWriter) {
        if (history.onLoadOutcome(key) && hasMetWriter && unreportedAbsences > 0) {
            unreportedAbsences--;
            misses.merge(MissReason.ABSENT, -1L, Long::sum);
            miss(MissReason.LOCKED);
        }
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
        unreportedAbsences = 0;
        Map<String, Long> byLabel = new HashMap<>();
        misses.forEach((reason, count) -> byLabel.put(reason.label(), count));
        return new RoleUse(cacheName, role, localHits() + remoteHits(), byLabel, verifiedHits, wrongHits);
    }
}
