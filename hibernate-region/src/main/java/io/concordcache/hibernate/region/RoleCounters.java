package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts how the lookups of one role or query region were served. Thread-safe; counting a hit takes no lock. */
public final class RoleCounters {
    private static final Logger LOG = LoggerFactory.getLogger(RoleCounters.class);
    private static final int MAX_UNKNOWN_INPUTS = 20;

    private final String role;
    private final Set<String> unknownInputs = ConcurrentHashMap.newKeySet();
    private final LongAdder localHits = new LongAdder();
    private final LongAdder remoteHits = new LongAdder();
    private final AtomicLong ownClears = new AtomicLong();
    private final RemoteLookups direct = new RemoteLookups();
    private final RemoteLookups referenced = new RemoteLookups();

    /** Returns null until the region is open. */
    private final Supplier<@Nullable RemovalSource> reader;

    private final MissReporter reporter;

    private volatile Bytes prefix = Bytes.EMPTY;
    private volatile MissReason presumedClear = MissReason.CLEARED;

    // Guarded by this.
    private final KeyHistory history = new KeyHistory();
    private final Map<MissReason, Long> misses = new EnumMap<>(MissReason.class);
    private final Map<UnverifiedReason, Long> unverified = new EnumMap<>(UnverifiedReason.class);
    private long verifiedHits;
    private long wrongHits;

    /** Only these misses may still get another reason, so that no reported count decreases. */
    private long unreportedAbsences;

    RoleCounters(String role, Supplier<@Nullable RemovalSource> reader, MissReporter reporter) {
        this.reporter = reporter;
        this.role = role;
        this.reader = reader;
    }

    /** Sets the prefix of the role's keys, and the likely reason for a clear by another node, once the mapping is known. */
    public void setMapping(Bytes keyPrefix, MissReason likelyClear) {
        prefix = keyPrefix;
        presumedClear = likelyClear;
    }

    Bytes prefix() {
        return prefix;
    }

    /** Returns the remote lookups of the new keys that Hibernate has asked for. */
    public RemoteLookups directLookups() {
        return direct.after(ownClears());
    }

    /** Returns the remote lookups of the new keys that a cached value refers to. */
    public RemoteLookups referencedLookups() {
        return referenced.after(ownClears());
    }

    /** Returns false if this node has seen or stored an entry for the key, so that a lookup is always worth waiting for. */
    public synchronized boolean isNew(Bytes key) {
        return !history.mayBeCached(key);
    }

    /** Counts a hit, which is local if the session did not wait for the entry. */
    public void hit(boolean isLocal) {
        (isLocal ? localHits : remoteHits).increment();
    }

    /** Counts and logs a miss of an entity, collection or natural id. */
    public void miss(MissReason reason) {
        count(reason);
        reporter.onRoleMiss(role, reason, null);
    }

    /** The same for a key that was looked up. */
    public void miss(MissReason reason, Bytes key) {
        TracedWrite remover = MissLog.isOn() && mayBeAbsent(reason) ? removerOf(key) : null;
        MissReason cause = count(reason, key);
        boolean isByWrite =
                cause != MissReason.EVICTED && cause != MissReason.EXPIRED && cause != MissReason.NOT_AWAITED;
        reporter.onRoleMiss(role, cause, isByWrite ? remover : null);
    }

    private static boolean mayBeAbsent(MissReason reason) {
        return reason == MissReason.ABSENT || reason == MissReason.NOT_AWAITED;
    }

    /** Logs a hit that the database answers, to verify it. */
    public void onSample() {
        reporter.onRoleSample(role);
    }

    synchronized void count(MissReason reason) {
        misses.merge(reason, 1L, Long::sum);
        if (reason == MissReason.ABSENT) {
            unreportedAbsences++;
        }
    }

    /** Counts a miss of a key that was looked up, and returns its reason. An absence may be explained by a clear, by the store, or later by the outcome of the load. */
    MissReason count(MissReason reason, Bytes key) {
        MissReason explained = mayBeAbsent(reason) ? explainAbsence(key) : reason;
        MissReason cause = explained == MissReason.ABSENT ? reason : explained;
        synchronized (this) {
            if (cause == MissReason.ABSENT) {
                history.onCountedAsAbsent(key);
            }
            count(cause);
        }
        return cause;
    }

    private @Nullable TracedWrite removerOf(Bytes key) {
        long clears = storeClears();
        long tracedSince = reporter.tracedSince();
        synchronized (this) {
            history.onStoreClears(clears, presumedClear);
            return history.removerOf(key, tracedSince);
        }
    }

    /** See {@link KeyWrites#causeSince}. */
    @Nullable
    TracedWrite writerSince(Bytes key, long loaded) {
        long tracedSince = reporter.tracedSince();
        synchronized (this) {
            return history.writes().causeSince(key, loaded, tracedSince);
        }
    }

    synchronized void onWrite(Bytes key, TracedWrite write) {
        history.writes().onWrite(key, write);
    }

    synchronized void onRoleWrite(boolean isAll, TracedWrite write) {
        history.writes().onUnlistedWrite(write);
        if (isAll) {
            history.beforeClear(write);
        }
    }

    synchronized void onRefused(Bytes key, long loaded) {
        history.writes().onRefused(key, loaded);
    }

    private MissReason explainAbsence(Bytes key) {
        long clears = storeClears();
        MissReason known;
        synchronized (this) {
            history.onStoreClears(clears, presumedClear);
            known = history.onAbsent(key);
        }
        if (known != null && known != MissReason.ABSENT) {
            return known;
        }
        RemovalSource open = reader.get();
        return open == null ? MissReason.ABSENT : open.absenceCause(prefix, key, known == null);
    }

    void onCached(Bytes key) {
        long clears = storeClears();
        long now = MissLog.isOn() ? reporter.now() : Stamp.ZERO;
        synchronized (this) {
            history.onStoreClears(clears, presumedClear);
            history.onCached(key);
            if (now == Stamp.ZERO) {
                history.writes().forgetAll();
            } else {
                history.writes().onCached(key, now);
            }
        }
    }

    synchronized void onClear(MissReason reason) {
        history.onClear(reason);
        ownClears.incrementAndGet();
    }

    long ownClears() {
        return ownClears.get();
    }

    /** Must be called outside the lock, which the store's threads take. */
    private long storeClears() {
        RemovalSource open = reader.get();
        return open == null ? 0 : open.clears(prefix);
    }

    synchronized void onLoadOutcome(Bytes key, boolean hasMetWriter) {
        if (history.onLoadOutcome(key) && hasMetWriter && unreportedAbsences > 0) {
            unreportedAbsences--;
            misses.merge(MissReason.ABSENT, -1L, Long::sum);
            count(MissReason.LOCKED);
        }
    }

    /** Records an input that prevents caching, and returns the reason for the miss. */
    public MissReason onUnknownInput(String input) {
        if (!unknownInputs.contains(input) && unknownInputs.size() < MAX_UNKNOWN_INPUTS && unknownInputs.add(input)) {
            LOG.info("The database answers for {} if the SQL uses {}", role, input);
        }
        return MissReason.BYPASSED_UNKNOWN_INPUT;
    }

    /** Returns the first inputs that have prevented caching, in order. */
    public List<String> unknownInputs() {
        return unknownInputs.stream().sorted().toList();
    }

    /** Counts a hit that was compared with the database, whatever the result. */
    public synchronized void verifiedHit() {
        verifiedHits++;
    }

    /** Counts a difference from the database. Follows {@link #verifiedHit}. */
    public synchronized void wrongHit() {
        wrongHits++;
    }

    /** Counts a hit that was due for a comparison, but cannot have one. */
    public synchronized void unverifiedHit(UnverifiedReason reason) {
        unverified.merge(reason, 1L, Long::sum);
    }

    /** Returns the hits of a trial that are not among its verified ones, by the label of their reason and without zeros. */
    public synchronized Map<String, Long> unverifiedHits(RoleUse use) {
        Map<String, Long> byLabel = new TreeMap<>();
        long left = use.hits() - use.verifiedHits();
        for (UnverifiedReason reason : UnverifiedReason.values()) {
            long count = reason == UnverifiedReason.INCONCLUSIVE
                    ? left
                    : Math.min(left, unverified.getOrDefault(reason, 0L));
            if (count > 0) {
                byLabel.put(reason.label(), count);
                left -= count;
            }
        }
        return Collections.unmodifiableMap(byLabel);
    }

    public long hits() {
        return localHits() + remoteHits();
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
        return new RoleUse(cacheName, role, hits(), byLabel, verifiedHits, wrongHits);
    }
}
