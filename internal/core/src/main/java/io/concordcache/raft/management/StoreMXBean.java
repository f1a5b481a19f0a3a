package io.concordcache.raft.management;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The local metrics of a store; reading them sends no messages. {@link io.concordcache.raft.store.StoreMetrics} defines
 * the terms. A client reports only commands, caches, memory and SQL changes; its member metrics are 0.
 */
public interface StoreMXBean {
    String getCluster();

    /** Returns LEADER, FOLLOWER, REPLICA, CANDIDATE, JOINING or IMPAIRED; CLIENT for a client. */
    String getRole();

    /** Returns the leader's name; null if it is unknown, or for a client. */
    @Nullable
    String getLeader();

    boolean isServing();

    /** Returns why the store cannot serve, or a fatal error on one of its threads; null if there is no problem. */
    @Nullable
    String getProblem();

    long getTerm();

    long getElections();

    long getLeaderUptimeMillis();

    long getLastIndex();

    long getCommitIndex();

    long getAppliedIndex();

    long getLagEntries();

    long getLagMillis();

    boolean isReadLeaseHeld();

    long getReadBarriers();

    long getReadsWaiting();

    long getLogBytes();

    long getSnapshotBytes();

    long getCommandsSent();

    long getEntriesSent();

    long getCommandsQueued();

    /** Returns the memory budget, {@code memory.max}. */
    default long getMemoryMaxBytes() {
        return 0;
    }

    /** Returns the estimated total size of data, near caches and buffers. */
    default long getMemoryUsedBytes() {
        return 0;
    }

    /** Returns the share of the budget available to replicated data; 0 for a client. */
    default long getMemoryDataLimitBytes() {
        return 0;
    }

    /** Returns the size of the replicated data; 0 for a client. */
    default long getMemoryDataBytes() {
        return 0;
    }

    /** Returns the size of the data that eviction can free. */
    default long getMemoryEvictableBytes() {
        return 0;
    }

    /** Returns the number of entries that this member evicted as leader to stay within the budget. */
    default long getMemoryEvictions() {
        return 0;
    }

    /** Returns the number of writes that this member rejected as leader to stay within the budget. */
    default long getMemoryRefusedWrites() {
        return 0;
    }

    /** Returns the age of the last complete poll for SQL changes; 0 if no session factory polls. */
    default long getSqlChangesLagMillis() {
        return 0;
    }

    /** Returns the number of change records that the last poll found pending. */
    default long getSqlChangesBacklog() {
        return 0;
    }

    /** Returns the number of tables with a missing, disabled or outdated trigger. */
    default long getSqlChangesUnwatchedTables() {
        return 0;
    }

    /** Returns the number of entries by cache name; empty for a client. */
    Map<String, Long> getEntriesOfCaches();

    /** Returns the size of keys and values by cache name; empty for a client. */
    Map<String, Long> getBytesOfCaches();
}
