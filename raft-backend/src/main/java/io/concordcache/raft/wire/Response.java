package io.concordcache.raft.wire;

import io.concordcache.raft.core.Applied;
import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.CacheInfo;
import io.concordcache.raft.core.Change;
import io.concordcache.raft.core.Entry;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.core.Slot;
import io.concordcache.raft.core.Stamp;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.DataBounds;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.MemoryUse;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What a member answers. */
public sealed interface Response {
    /** The same for a caller that sent no {@link Envelope}, without the fields that it cannot read. */
    default Response older() {
        return this;
    }

    /** Done, nothing to tell. */
    record Done() implements Response {}

    /** Not applied: this member does not lead. The leader's address as far as known, else null. */
    record NotLeader(@Nullable Member leader) implements Response {}

    /**
     * It failed.
     *
     * @param reason name of a {@link io.concordcache.raft.store.RequestRejectedException.Reason} for a refusal
     */
    record Failed(Kind kind, String reason, String message) implements Response {
        /** What the caller may do about it. */
        public enum Kind {
            /** Not applied; try again later. */
            UNAVAILABLE,
            OUTCOME_UNKNOWN,
            REJECTED
        }
    }

    /**
     * How far this member is.
     *
     * @param status of this member
     * @param incarnation its own
     * @param knows the incarnation under which it knows the one that asked, 0 for none
     * @param hasGroup whether it is part of a group, be it one that waits to be joined
     * @param configurationIndex of the newest configuration in its log, committed or not
     * @param members of that configuration
     * @param leader as far as known
     * @param list the members that it was started with
     * @param replicas members that do not vote; empty also if the request does not want them apart
     * @param details null from a member of release 0.2.0 or older
     */
    record Here(
            ClusterStatus.MemberStatus status,
            long incarnation,
            long knows,
            boolean hasGroup,
            long configurationIndex,
            List<Member> members,
            @Nullable String leader,
            List<Member> list,
            List<Member> replicas,
            @Nullable Details details)
            implements Response {
        public Here {
            members = List.copyOf(members);
            list = List.copyOf(list);
            replicas = List.copyOf(replicas);
        }

        /** One without details. */
        public Here(
                ClusterStatus.MemberStatus status,
                long incarnation,
                long knows,
                boolean hasGroup,
                long configurationIndex,
                List<Member> members,
                @Nullable String leader,
                List<Member> list,
                List<Member> replicas) {
            this(status, incarnation, knows, hasGroup, configurationIndex, members, leader, list, replicas, null);
        }

        /** One of a group in which all vote. */
        public Here(
                ClusterStatus.MemberStatus status,
                long incarnation,
                long knows,
                boolean hasGroup,
                long configurationIndex,
                List<Member> members,
                @Nullable String leader,
                List<Member> list) {
            this(status, incarnation, knows, hasGroup, configurationIndex, members, leader, list, List.of());
        }

        /** Those that vote, and the replicas. */
        public List<Member> all() {
            return replicas.isEmpty()
                    ? members
                    : Stream.concat(members.stream(), replicas.stream()).toList();
        }

        /** The member that answers. */
        public Member member() {
            return status.member();
        }

        /** 0 if it is not known. */
        public long lastTerm() {
            return details == null ? 0 : details.lastTerm();
        }

        /** The highest feature level that the member supports. */
        public int maxLevel() {
            return details == null ? FeatureLevel.INITIAL : details.maxLevel();
        }

        public ClusterId clusterId() {
            return details == null ? ClusterId.NONE : details.clusterId();
        }

        @Override
        public Here older() {
            return new Here(status, incarnation, knows, hasGroup, configurationIndex, members, leader, list, replicas);
        }
    }

    /**
     * What a {@link Here} says since release 0.3.0.
     *
     * @param lastTerm term of the last log entry, 0 for none
     * @param maxLevel the highest feature level that the member supports
     * @param loadStamp as in {@link Entries}
     */
    record Details(ClusterId clusterId, long lastTerm, int maxLevel, long loadStamp) {
        /** Of a member without feature levels. */
        public Details(ClusterId clusterId, long lastTerm) {
            this(clusterId, lastTerm, FeatureLevel.INITIAL, Stamp.ZERO);
        }
    }

    /** Last index of this member's log, and that of the newest configuration in it, whether committed or not. */
    record Position(long lastIndex, long configurationIndex) implements Response {}

    /**
     * An entry was applied at this index of the log. Brings no changes.
     *
     * @param term of the entry, 0 if nobody asked for it
     */
    record Appended(Applied applied, long index, long term) implements Response {}

    /**
     * Entries in the order of the keys, null for none.
     *
     * @param index what was applied before the read: nothing up to there is missing
     * @param upTo what was being applied after the read: nothing is from beyond
     * @param nowMillis the replicated clock
     * @param loadStamp for loads that begin after this answer; 0 if the feature level has no guarded loads
     */
    record Entries(List<@Nullable Entry> entries, long index, long upTo, long nowMillis, long loadStamp)
            implements Response {
        public Entries {
            entries = Collections.unmodifiableList(new ArrayList<>(entries));
        }

        /** Without a load stamp. */
        public Entries(List<@Nullable Entry> entries, long index, long upTo, long nowMillis) {
            this(entries, index, upTo, nowMillis, Stamp.ZERO);
        }

        @Override
        public Entries older() {
            return new Entries(entries, index, upTo, nowMillis);
        }
    }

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
     * @param missed whether there were others before these that cannot be told
     * @param index all changes up to this index of the log have been told
     */
    record Changes(boolean missed, List<Change> changes, long index, long nowMillis) implements Response {
        public Changes {
            changes = List.copyOf(changes);
        }
    }

    /**
     * What a client gets that has asked for a {@link Request.Lease}.
     *
     * @param lease its number; 0 for none
     * @param nanos how long it lasts, from when the client asked; without a lease, when to ask again
     * @param surplus what the client is to drop, null for nothing
     */
    record Granted(long lease, long nanos, @Nullable Drop surplus) implements Response {}

    /**
     * As {@link Entries}.
     *
     * @param kept whether each of them may be kept under the lease
     */
    record Kept(Entries entries, List<Boolean> kept) implements Response {
        public Kept {
            kept = List.copyOf(kept);
        }

        @Override
        public Kept older() {
            return new Kept(entries.older(), kept);
        }
    }

    /**
     * Said without being asked: the client is to drop these copies, and to answer when it has.
     *
     * @param number of this, by which it is confirmed
     * @param keys whose copies go
     * @param caches ids of caches of which all copies go
     * @param everything whether the lease ends, with all copies under it
     */
    record Drop(long lease, long number, List<Slot> keys, List<Long> caches, boolean everything) implements Response {
        public Drop {
            keys = List.copyOf(keys);
            caches = List.copyOf(caches);
        }
    }

    record Status(ClusterStatus status) implements Response {
        @Override
        public Status older() {
            return new Status(new ClusterStatus(
                    status.cluster(),
                    status.leader(),
                    status.term(),
                    status.members().stream()
                            .map(member -> member.withMemory(null))
                            .toList()));
        }
    }

    /** The memory budget of the member that was asked. */
    record Memory(MemoryUse use, DataBounds bounds) implements Response {}

    /** What the settings of the member that was asked give a cache. */
    record ServerDefinition(CacheDefinition definition) implements Response {}

    /** Bytes of a {@link SnapshotCodec snapshot} in their order. */
    record Chunk(Bytes bytes) implements Response {}

    /**
     * A piece of a snapshot.
     *
     * @param length of the whole snapshot in bytes
     * @param members the newest configuration that was committed, as Raft writes it
     */
    record Piece(long term, long index, long length, Bytes members, Bytes content) implements Response {}
}
