package io.concordcache.raft.wire;

import io.concordcache.raft.core.SlotChunk;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryUse;
import io.concordcache.raft.store.RegionUse;
import io.concordcache.raft.store.admin.MemberDiagnostics;
import io.concordcache.raft.store.admin.MemberUsage;
import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.store.metrics.ClientActivity;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A member's response to a {@link Request}. */
public sealed interface Response {

    /** Success, without a result. */
    record Done() implements Response {}

    /** What a membership change would do, as a phrase that completes "this would". */
    record Preview(String effect) implements Response {}

    /** Not applied, because this member is not the leader. Names the leader if it is known. */
    record NotLeader(@Nullable Member leader) implements Response {}

    /**
     * A failure.
     *
     * @param reason for a rejection, the name of a {@link io.concordcache.raft.store.RequestRejectedException.Reason}
     */
    record Failed(Kind kind, String reason, String message) implements Response {
        /** Tells whether the request was applied, and whether it can be retried. */
        public enum Kind {
            /** Not applied; may be retried later. */
            UNAVAILABLE,
            OUTCOME_UNKNOWN,
            REJECTED
        }
    }

    /**
     * The response to a {@link PeerRequest.Probe}: a member's identity, log position and configuration.
     *
     * @param status the responding member's status
     * @param incarnation the responding member's incarnation
     * @param callerIncarnation the incarnation that it has recorded for the caller, 0 for none
     * @param hasGroup whether it has a Raft group, even if it is still waiting to join
     * @param configurationIndex the index of the latest configuration in its log, committed or not
     * @param members the members of that configuration
     * @param leader the leader's id, null if unknown
     * @param configuredMembers the member list that it was started with
     * @param replicas the learners; empty if the request did not ask to distinguish them
     */
    record ProbeResult(
            ClusterStatus.MemberStatus status,
            long incarnation,
            long callerIncarnation,
            boolean hasGroup,
            long configurationIndex,
            List<Member> members,
            @Nullable String leader,
            List<Member> configuredMembers,
            List<Member> replicas,
            Details details)
            implements Response {
        public ProbeResult {
            members = List.copyOf(members);
            configuredMembers = List.copyOf(configuredMembers);
            replicas = List.copyOf(replicas);
        }

        /** Returns the voters and the learners. */
        public List<Member> all() {
            return replicas.isEmpty()
                    ? members
                    : Stream.concat(members.stream(), replicas.stream()).toList();
        }

        /** Returns the responding member. */
        public Member member() {
            return status.member();
        }

        /** Returns the term of the last log entry, 0 for none. */
        public long lastTerm() {
            return details.lastTerm();
        }

        /** Returns the highest feature level that the member supports. */
        public int maxLevel() {
            return details.maxLevel();
        }

        public ClusterId clusterId() {
            return details.clusterId();
        }
    }

    /**
     * The identity of a member's cluster, and the state of its log.
     *
     * @param lastTerm the term of the last log entry, 0 for none
     * @param maxLevel the highest feature level that the member supports
     * @param loadStamp as in {@link Entries}
     */
    record Details(ClusterId clusterId, long lastTerm, int maxLevel, long loadStamp) {
        /** Creates the details of a member without feature levels. */
        public Details(ClusterId clusterId, long lastTerm) {
            this(clusterId, lastTerm, FeatureLevel.INITIAL, Stamp.ZERO);
        }
    }

    /** The index of a member's last log entry, and that of its latest configuration, committed or not. */
    record Position(long lastIndex, long configurationIndex) implements Response {}

    /**
     * An entry was applied at this log index. The changes are not transmitted.
     *
     * @param term the entry's term, 0 if it was not requested
     */
    record Appended(Applied applied, long index, long term) implements Response {}

    /**
     * The entries in key order, with null for a miss.
     *
     * @param index the applied index before the read; the result includes all changes up to it
     * @param upTo the index being applied after the read; the result includes no later change
     * @param nowMillis the replicated clock
     * @param loadStamp the timestamp for loads that start after this response; 0 if the feature level has no guarded
     *     loads
     */
    record Entries(List<@Nullable Entry> entries, long index, long upTo, long nowMillis, long loadStamp)
            implements Response {
        public Entries {
            entries = Collections.unmodifiableList(new ArrayList<>(entries));
        }

        /** Creates a response without a load timestamp. */
        public Entries(List<@Nullable Entry> entries, long index, long upTo, long nowMillis) {
            this(entries, index, upTo, nowMillis, Stamp.ZERO);
        }
    }

    /** The identity of a member's log, and an index that it has reached. Pushed after a {@link StreamRequest.WatchHistory}. */
    record History(ClusterId clusterId, Epochs epochs, long index) implements Response {}

    /** A cache and its number of entries. */
    record SizedCache(CacheInfo info, long size) {}

    record CacheList(List<SizedCache> caches, long index, long nowMillis) implements Response {
        public CacheList {
            caches = List.copyOf(caches);
        }
    }

    record Keys(List<Bytes> keys) implements Response {
        public Keys {
            keys = List.copyOf(keys);
        }
    }

    /**
     * Changes in log order.
     *
     * @param missed whether earlier changes were missed and cannot be delivered
     * @param index all changes up to this log index have been sent
     */
    record Changes(boolean missed, List<Change> changes, long index, long nowMillis) implements Response {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * Consecutive changes of a cache in log order. A page may end within a log entry.
     *
     * @param missed whether changes between the previous page and this one may have been lost
     * @param end the position after these changes
     */
    record ChangePage(boolean missed, List<Change> changes, ChangeCursor end, long nowMillis) implements Response {
        public ChangePage {
            changes = List.copyOf(changes);
        }
    }

    /** The caches whose recent changes the responding member keeps. */
    record Watched(List<Long> cacheIds) implements Response {
        public Watched {
            cacheIds = List.copyOf(cacheIds);
        }
    }

    /**
     * The response to a {@link Request.ResumableLease}.
     *
     * @param lease the lease number; 0 if none was granted
     * @param nanos its duration from when the client sent the request; without a lease, the delay before retrying
     * @param surplus entries that the client must invalidate, null for none
     */
    record LeaseGrant(long lease, long nanos, @Nullable Invalidate surplus) implements Response {}

    /**
     * The response to a {@link Request.ConditionalRead}.
     *
     * @param cacheable for each entry, whether the client may cache it under its lease
     * @param sequence invalidations with a higher number may concern these entries
     */
    record ConditionalEntries(Entries entries, List<Boolean> cacheable, long sequence) implements Response {
        public ConditionalEntries {
            cacheable = List.copyOf(cacheable);
        }
    }

    /** The response to a {@link Request.AppendAndRead}, with one result for each read. */
    record AppendedAndRead(Appended appended, List<ConditionalEntries> reads) implements Response {
        public AppendedAndRead {
            reads = List.copyOf(reads);
        }
    }

    /**
     * An invalidation that the member pushes to a client, which must remove these near-cache entries and then
     * acknowledge it.
     *
     * @param number identifies this invalidation in the acknowledgement
     * @param keys the keys to invalidate
     * @param caches the ids of the caches to invalidate entirely
     * @param everything whether the lease is revoked, with all entries cached under it
     */
    record Invalidate(long lease, long number, List<Slot> keys, List<Long> caches, boolean everything)
            implements Response {
        public Invalidate {
            keys = List.copyOf(keys);
            caches = List.copyOf(caches);
        }
    }

    record Status(ClusterStatus status) implements Response {}

    /** The responding member's memory use and limits. */
    record Memory(MemoryUse use, DataBounds bounds) implements Response {}

    /**
     * The activity of the responding member's clients.
     *
     * @param slowFollowers from the leader: the delay in milliseconds of each follower that gets no read lease, by id
     * @param regions the use of each Hibernate region by its own process and its clients, by cache name
     */
    record Activity(ClientActivity clients, Map<String, Long> slowFollowers, Map<String, RegionUse> regions)
            implements Response {
        public Activity {
            slowFollowers = Collections.unmodifiableMap(new TreeMap<>(slowFollowers));
            regions = Map.copyOf(regions);
        }
    }

    /** The reads of the responding member's process and clients. */
    record Usage(MemberUsage usage) implements Response {}

    /** The versions of Concord that members run, by member id. */
    record Releases(Map<String, String> versions) implements Response {
        public Releases {
            versions = Map.copyOf(versions);
        }
    }

    /** What the members know about their clients, elections and certificates, by member id. */
    record Diagnostics(Map<String, MemberDiagnostics> members) implements Response {
        public Diagnostics {
            members = Map.copyOf(members);
        }
    }

    /** Whether a key was evicted or has expired; null if neither is known. */
    record AbsenceCause(Change.@Nullable Kind cause) implements Response {}

    /** Whether a voter could lead or follow a new term without delay. */
    record Readiness(boolean isReady) implements Response {}

    /** The definition that the responding member's settings give a cache. */
    record ServerDefinition(CacheDefinition definition) implements Response {}

    /** What a change of the shards moves, loses or risks. */
    record ShardEffects(List<String> effects) implements Response {
        public ShardEffects {
            effects = List.copyOf(effects);
        }
    }

    /** A group's partitions, as of this log index or later. */
    record Shard(ShardState state, long index) implements Response {}

    /**
     * The number of a cache's evictions since the last such message of a change stream.
     *
     * @param lastStamp the timestamp of the last one
     */
    record Evicted(long count, long lastStamp) implements Response {}

    /** A chunk of a move; null if the move is no longer frozen. */
    record Exported(@Nullable SlotChunk chunk) implements Response {}

    /** The next chunk of a streamed {@link SnapshotCodec snapshot}. */
    record BackupChunk(Bytes bytes) implements Response {}

    /** A part of a stream's large encoded response, so that the other streams of its link need not wait for all of it. */
    record Fragment(long totalBytes, Bytes bytes) implements Response {}

    /**
     * The response to a {@link PeerRequest.Fetch}: one chunk of a snapshot file.
     *
     * @param length the size of the whole snapshot in bytes
     * @param members the latest committed configuration, as Ratis encodes it
     */
    record SnapshotChunk(long term, long index, long length, Bytes members, Bytes content) implements Response {}
}
