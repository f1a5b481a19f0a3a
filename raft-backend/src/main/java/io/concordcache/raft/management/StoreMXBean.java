package io.concordcache.raft.management;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a store sees of itself, without a message to anybody: {@link io.concordcache.raft.store.StoreMetrics}, where the words
 * are explained. At a client only the commands, the caches and the memory are told of; its numbers of a member are 0.
 */
public interface StoreMXBean {
    String getCluster();

    /** LEADER, FOLLOWER, REPLICA, CANDIDATE, JOINING or IMPAIRED; CLIENT for a client. */
    String getRole();

    /** Null if it knows none, or for a client. */
    @Nullable
    String getLeader();

    boolean isServing();

    /** What keeps it from serving, or a fatal error of one of its threads; null for nothing. */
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

    /** The budget, {@code memory.max}. */
    default long getMemoryMaxBytes() {
        return 0;
    }

    /** Data, near caches and buffers together; an estimate. */
    default long getMemoryUsedBytes() {
        return 0;
    }

    /** The part of the budget that replicated data may take; 0 for a client. */
    default long getMemoryDataLimitBytes() {
        return 0;
    }

    /** Of replicated data; 0 for a client. */
    default long getMemoryDataBytes() {
        return 0;
    }

    /** The part of the data that eviction can free. */
    default long getMemoryEvictableBytes() {
        return 0;
    }

    /** Entries that this member evicted for the budget while it led. */
    default long getMemoryEvictions() {
        return 0;
    }

    /** Writes that this member refused for the budget while it led. */
    default long getMemoryRefusedWrites() {
        return 0;
    }

    /** By the name of the cache; empty for a client. */
    Map<String, Long> getEntriesOfCaches();

    /** By the name of the cache; keys and values. Empty for a client. */
    Map<String, Long> getBytesOfCaches();
}
