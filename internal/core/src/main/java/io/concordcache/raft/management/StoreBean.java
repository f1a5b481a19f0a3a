package io.concordcache.raft.management;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreMetrics.MemberMetrics;
import io.concordcache.raft.store.StoreMetrics.Stored;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import java.lang.management.ManagementFactory;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.ObjectName;
import org.jspecify.annotations.Nullable;

/**
 * Exposes a store as a {@link StoreMXBean} in the platform MBean server.
 */
public final class StoreBean implements StoreMXBean {
    private static final String CLIENT = "client";

    private final CacheStore store;

    private StoreBean(CacheStore store) {
        this.store = store;
    }

    /** Unregisters the bean when closed. */
    public interface Registration extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Registers a store as {@code io.concordcache:type=Store,cluster=…,id=…}, where {@code id} is the member's id. A
     * client has {@code id=client} and no {@code cluster}. If the name is taken, appends {@code ,number=2} or the next
     * free number.
     */
    public static Registration register(CacheStore store) {
        MemberMetrics member = store.metrics().member();
        String name = "io.concordcache:type=Store,"
                + (member == null
                        ? "id=" + CLIENT
                        : "cluster=" + ObjectName.quote(member.cluster()) + ",id=" + ObjectName.quote(member.id()));
        StoreBean bean = new StoreBean(store);
        ObjectName shown = null;
        for (int number = 1; shown == null; number++) {
            shown = register(bean, number == 1 ? name : name + ",number=" + number);
        }
        ObjectName registered = shown;
        return () -> unregister(registered);
    }

    /** Returns null if the name is taken. */
    private static @Nullable ObjectName register(StoreBean bean, String name) {
        try {
            return ManagementFactory.getPlatformMBeanServer()
                    .registerMBean(bean, new ObjectName(name))
                    .getObjectName();
        } catch (InstanceAlreadyExistsException e) {
            return null;
        } catch (JMException e) {
            throw new IllegalStateException("the MBean " + name + " cannot be registered", e);
        }
    }

    private static void unregister(ObjectName name) {
        try {
            ManagementFactory.getPlatformMBeanServer().unregisterMBean(name);
        } catch (InstanceNotFoundException e) {
            return; // already unregistered, by an earlier close or by other code
        } catch (JMException e) {
            throw new IllegalStateException("the MBean " + name + " cannot be unregistered", e);
        }
    }

    private @Nullable MemberMetrics member() {
        return store.metrics().member();
    }

    private long number(ToLongFunction<MemberMetrics> of) {
        MemberMetrics member = member();
        return member == null ? 0 : of.applyAsLong(member);
    }

    private long sqlChanges(ToLongFunction<SqlChangeStatus> of) {
        SqlChangeStatus status = store.sqlChanges().status();
        return status == null ? 0 : of.applyAsLong(status);
    }

    private Map<String, Long> byCache(ToLongFunction<Stored> of) {
        Map<String, Long> all = new TreeMap<>();
        for (StoreMetrics.CacheMetrics cache : store.metrics().caches()) {
            Stored stored = cache.stored();
            if (stored != null) {
                all.put(cache.name(), of.applyAsLong(stored));
            }
        }
        return all;
    }

    @Override
    public String getCluster() {
        MemberMetrics member = member();
        return member == null ? "" : member.cluster();
    }

    @Override
    public String getRole() {
        MemberMetrics member = member();
        return member == null ? "CLIENT" : member.role().name();
    }

    @Override
    public @Nullable String getLeader() {
        MemberMetrics member = member();
        return member == null ? null : member.leader();
    }

    @Override
    public boolean isServing() {
        MemberMetrics member = member();
        return member != null && member.serves();
    }

    @Override
    public @Nullable String getProblem() {
        MemberMetrics member = member();
        return member == null ? store.fatalError() : member.problem();
    }

    @Override
    public long getTerm() {
        return number(MemberMetrics::term);
    }

    @Override
    public long getElections() {
        return number(MemberMetrics::elections);
    }

    @Override
    public long getLeaderUptimeMillis() {
        return number(MemberMetrics::leaderMillis);
    }

    @Override
    public long getLastIndex() {
        return number(MemberMetrics::lastIndex);
    }

    @Override
    public long getCommitIndex() {
        return number(MemberMetrics::commitIndex);
    }

    @Override
    public long getAppliedIndex() {
        return number(MemberMetrics::appliedIndex);
    }

    @Override
    public long getLagEntries() {
        return number(MemberMetrics::lagEntries);
    }

    @Override
    public long getLagMillis() {
        return number(MemberMetrics::lagMillis);
    }

    @Override
    public boolean isReadLeaseHeld() {
        MemberMetrics member = member();
        return member != null && member.leased();
    }

    @Override
    public long getReadBarriers() {
        return number(MemberMetrics::barriers);
    }

    @Override
    public long getReadsWaiting() {
        return number(MemberMetrics::readers);
    }

    @Override
    public long getLogBytes() {
        return number(MemberMetrics::logBytes);
    }

    @Override
    public long getSnapshotBytes() {
        return number(MemberMetrics::snapshotBytes);
    }

    @Override
    public long getCommandsSent() {
        return store.metrics().commit().commands();
    }

    @Override
    public long getEntriesSent() {
        return store.metrics().commit().entries();
    }

    @Override
    public long getCommandsQueued() {
        return store.metrics().commit().queued();
    }

    @Override
    public long getMemoryMaxBytes() {
        return store.memory().use().maxBytes();
    }

    @Override
    public long getMemoryUsedBytes() {
        return store.memory().use().usedBytes();
    }

    @Override
    public long getMemoryDataLimitBytes() {
        return store.memory().use().dataLimitBytes();
    }

    @Override
    public long getMemoryDataBytes() {
        return store.memory().use().dataBytes();
    }

    @Override
    public long getMemoryEvictableBytes() {
        return store.memory().use().evictableBytes();
    }

    @Override
    public long getMemoryEvictions() {
        return store.memory().use().evictions();
    }

    @Override
    public long getMemoryRefusedWrites() {
        return store.memory().use().refusedWrites();
    }

    @Override
    public long getSqlChangesLagMillis() {
        return sqlChanges(SqlChangeStatus::lagMillis);
    }

    @Override
    public long getSqlChangesBacklog() {
        return sqlChanges(SqlChangeStatus::backlog);
    }

    @Override
    public long getSqlChangesUnwatchedTables() {
        return sqlChanges(SqlChangeStatus::unwatchedTables);
    }

    @Override
    public Map<String, Long> getEntriesOfCaches() {
        return byCache(Stored::entries);
    }

    @Override
    public Map<String, Long> getBytesOfCaches() {
        return byCache(Stored::bytes);
    }
}
