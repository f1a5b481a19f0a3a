package io.concordcache.hibernate.region;

import io.concordcache.hibernate.store.MissLog;
import io.concordcache.hibernate.store.TracedWrite;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.CacheUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.RoleUses;
import io.concordcache.raft.store.metrics.MissReason;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts how a region's lookups were served and how long its callers waited for the store. Thread-safe. */
public final class RegionCounters implements AutoCloseable {
    private final Map<String, RoleCounters> roles = new ConcurrentHashMap<>();
    private final LongAdder waits = new LongAdder();
    private final LongAdder waitedNanos = new LongAdder();

    private final Supplier<@Nullable RemovalSource> reader;
    private final MissReporter reporter;
    private CacheStore.@Nullable Subscription registration;
    private boolean isClosed;

    /** @param reader returns null until the region is open */
    RegionCounters(Supplier<@Nullable RemovalSource> reader, MissReporter reporter) {
        this.reporter = reporter;
        this.reader = reader;
    }

    /** Returns the counters of a role, which the caller should keep. */
    public RoleCounters of(String role) {
        return roles.computeIfAbsent(role, first -> new RoleCounters(role, reader, reporter));
    }

    void onCached(Bytes key) {
        withRoleOf(key, role -> role.onCached(key));
    }

    void onLoadOutcome(Bytes key, boolean hasMetWriter) {
        withRoleOf(key, role -> role.onLoadOutcome(key, hasMetWriter));
    }

    /** Follows {@link #onCached} if the store has refused the load with this timestamp. */
    void onRefused(Bytes key, long loaded) {
        if (MissLog.isOn()) {
            withRoleOf(key, role -> role.onRefused(key, loaded));
        }
    }

    void onWrite(Bytes key, TracedWrite write) {
        withRoleOf(key, role -> role.onWrite(key, write));
    }

    /** Records that this node removes an entry outside any transaction. */
    void onEviction(Bytes key) {
        if (MissLog.isOn()) {
            onWrite(key, TracedWrite.endedAt(reporter.now() + 1));
        }
    }

    void onRoleWrite(Bytes prefix, boolean isAll, TracedWrite write) {
        roles.values().stream()
                .filter(role -> role.prefix().startsWith(prefix))
                .forEach(role -> role.onRoleWrite(isAll, write));
    }

    private void withRoleOf(Bytes key, Consumer<RoleCounters> action) {
        for (RoleCounters role : roles.values()) {
            if (key.startsWith(role.prefix())) {
                action.accept(role);
                return;
            }
        }
    }

    void onClear(Bytes prefix, MissReason reason) {
        roles.values().stream().filter(role -> role.prefix().startsWith(prefix)).forEach(role -> role.onClear(reason));
    }

    List<RoleUse> uses(String cacheName) {
        return roles.values().stream().map(role -> role.use(cacheName)).toList();
    }

    /** Counts one awaited round trip, for any number of keys. */
    public void waited(long nanos) {
        waits.increment();
        waitedNanos.add(Math.max(0, nanos));
    }

    public long localHits() {
        return roles.values().stream().mapToLong(RoleCounters::localHits).sum();
    }

    public long remoteHits() {
        return roles.values().stream().mapToLong(RoleCounters::remoteHits).sum();
    }

    public long misses() {
        return roles.values().stream().mapToLong(RoleCounters::misses).sum();
    }

    public long waits() {
        return waits.sum();
    }

    public long waitedNanos() {
        return waitedNanos.sum();
    }

    /** Publishes the counts in the store's metrics, unless they are already published. A region may still open after it was closed. */
    public synchronized void register(CacheStore store, String cacheName, Supplier<List<RoleUse>> uses) {
        if (registration == null && !isClosed) {
            CacheStore.Subscription ofRegion = store.countUse(
                    cacheName,
                    () -> new CacheUse(new RegionUse(localHits(), remoteHits(), misses(), waits(), waitedNanos())));
            CacheStore.Subscription ofRoles = RoleUses.of(store).add(uses);
            registration = () -> {
                ofRegion.close();
                ofRoles.close();
            };
        }
    }

    /** Ends the registration. The store keeps the final counts. */
    @Override
    public synchronized void close() {
        isClosed = true;
        if (registration != null) {
            registration.close();
            registration = null;
        }
    }
}
