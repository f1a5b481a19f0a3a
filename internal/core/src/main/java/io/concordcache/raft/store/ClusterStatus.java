package io.concordcache.raft.store;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.metrics.ClientActivity;
import io.concordcache.raft.store.metrics.LeasedClients;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The status of a cluster as seen by one member or client. Reports from other members may be slightly stale. Immutable.
 *
 * @param cluster the cluster name
 * @param leader the leader's id, null if unknown
 * @param term the highest known Raft term
 * @param members all members, including those being added, sorted by id
 * @param id unique to one bootstrap of the cluster, as known to the responding member; null for a single node, for a
 *     member that has no cluster yet, and until all members have started on directories of release 0.2.0
 * @param featureLevel the {@link FeatureLevel} that the responding member has applied
 */
public record ClusterStatus(
        String cluster,
        @Nullable String leader,
        long term,
        List<MemberStatus> members,
        @Nullable String id,
        int featureLevel) {

    /** Begins the problem of a responding member that may still replay its log, or raise the level of a new store. Clients match this text. */
    public static final String STARTING = "it is completing its start";

    public ClusterStatus {
        members = List.copyOf(members);
    }

    /** Creates a status at the initial feature level. */
    public ClusterStatus(
            String cluster, @Nullable String leader, long term, List<MemberStatus> members, @Nullable String id) {
        this(cluster, leader, term, members, id, FeatureLevel.INITIAL);
    }

    /** Creates a status at the initial feature level, without a cluster id. */
    public ClusterStatus(String cluster, @Nullable String leader, long term, List<MemberStatus> members) {
        this(cluster, leader, term, members, null);
    }

    /** Returns false if {@link #featureLevel} is only a lower bound, as it is without a leader and during a start. */
    public boolean knowsFeatureLevel() {
        boolean isStarting = members.stream()
                .anyMatch(
                        member -> (member.problem() != null && member.problem().startsWith(STARTING))
                                || (member.role() == Role.LEADER && member.appliedIndex() < 0));
        return featureLevel >= FeatureLevel.LATEST || (leader != null && !isStarting);
    }

    /** Returns the leader's {@linkplain Member#name name}, or null if no leader is known. */
    public @Nullable String leaderName() {
        return leader == null ? null : Member.nameOf(leader);
    }

    /**
     * Returns a warning that names a member whose store is {@linkplain MemoryUse#isFull full}, and the remedy; null if
     * there is none. A full store is still healthy.
     */
    public @Nullable String memoryWarning() {
        for (MemberStatus member : members) {
            MemoryUse use = member.memory();
            if (use != null && use.isFull()) {
                return "the store is full: data that cannot be evicted takes "
                        + 100 * (use.dataBytes() - use.evictableBytes()) / use.dataLimitBytes()
                        + " % of the data limit of " + member.member().name()
                        + ". Writes that do not fit are refused; reads and removals work. Remove entries, give caches"
                        + " max-entries or a time-to-live, or raise memory.max and the heap";
            }
        }
        return null;
    }

    /** Returns a copy with the given members. */
    public ClusterStatus withMembers(List<MemberStatus> others) {
        return new ClusterStatus(cluster, leader, term, others, id, featureLevel);
    }

    /** A member's role in the Raft group. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** Running, and waiting to be added to the group. */
        JOINING,
        /** Running, but unable to write its log, or restarting. */
        IMPAIRED,
        /** Did not respond. */
        UNREACHABLE,
        /** A learner: replicates the log but does not vote. */
        REPLICA;

        /** Returns whether this role leads or replicates from the leader. */
        public boolean follows() {
            return this == LEADER || this == FOLLOWER || this == REPLICA;
        }
    }

    /**
     * The status of one member.
     *
     * @param lastIndex the index of its last log entry; -1 if unknown
     * @param appliedIndex the index of its last applied entry; -1 if unknown
     * @param snapshotIndex the last index in its latest snapshot; -1 if there is none
     * @param caches the number of caches in its replica
     * @param entries the number of entries in all caches
     * @param problem why it is unhealthy; null if no problem is known
     * @param clients the clients that hold a read lease from it; null if unknown
     * @param memory its heap use against its budget; null if it did not respond
     * @param activity its clients' activity; null if it did not respond
     * @param warning why it performs poorly, and the remedy; null if no reason is known. It may still be healthy
     * @param regions the use of each Hibernate region by its own process and its clients, by cache name; empty if unknown
     */
    public record MemberStatus(
            Member member,
            Role role,
            long term,
            long lastIndex,
            long appliedIndex,
            long snapshotIndex,
            int caches,
            long entries,
            @Nullable String problem,
            @Nullable LeasedClients clients,
            @Nullable MemoryUse memory,
            @Nullable ClientActivity activity,
            @Nullable String warning,
            Map<String, RegionUse> regions) {

        public MemberStatus {
            regions = Map.copyOf(regions);
        }

        /** Creates a status with unknown memory use and client activity. */
        public MemberStatus(
                Member member,
                Role role,
                long term,
                long lastIndex,
                long appliedIndex,
                long snapshotIndex,
                int caches,
                long entries,
                @Nullable String problem,
                @Nullable LeasedClients clients) {
            this(
                    member,
                    role,
                    term,
                    lastIndex,
                    appliedIndex,
                    snapshotIndex,
                    caches,
                    entries,
                    problem,
                    clients,
                    null,
                    null,
                    null,
                    Map.of());
        }

        /** Creates a status with unknown clients and memory use. */
        public MemberStatus(
                Member member,
                Role role,
                long term,
                long lastIndex,
                long appliedIndex,
                long snapshotIndex,
                int caches,
                long entries,
                @Nullable String problem) {
            this(member, role, term, lastIndex, appliedIndex, snapshotIndex, caches, entries, problem, null);
        }

        /** Returns a copy with the given clients; null means unknown. */
        public MemberStatus withClients(@Nullable LeasedClients known) {
            return new MemberStatus(
                    member,
                    role,
                    term,
                    lastIndex,
                    appliedIndex,
                    snapshotIndex,
                    caches,
                    entries,
                    problem,
                    known,
                    memory,
                    activity,
                    warning,
                    regions);
        }

        /** Returns a copy with the given problem. */
        public MemberStatus withProblem(String known) {
            return new MemberStatus(
                    member,
                    role,
                    term,
                    lastIndex,
                    appliedIndex,
                    snapshotIndex,
                    caches,
                    entries,
                    known,
                    clients,
                    memory,
                    activity,
                    warning,
                    regions);
        }

        /** Returns a copy with the given memory use; null means unknown. */
        public MemberStatus withMemory(@Nullable MemoryUse known) {
            return new MemberStatus(
                    member,
                    role,
                    term,
                    lastIndex,
                    appliedIndex,
                    snapshotIndex,
                    caches,
                    entries,
                    problem,
                    clients,
                    known,
                    activity,
                    warning,
                    regions);
        }

        /** Returns a copy with the given client activity, warning and use of regions. */
        public MemberStatus withActivity(
                @Nullable ClientActivity known, @Nullable String reason, Map<String, RegionUse> used) {
            return new MemberStatus(
                    member,
                    role,
                    term,
                    lastIndex,
                    appliedIndex,
                    snapshotIndex,
                    caches,
                    entries,
                    problem,
                    clients,
                    memory,
                    known,
                    reason,
                    used);
        }

        /** Returns the status of a learner that did not respond. */
        public static MemberStatus silentReplica(Member member, @Nullable String why) {
            return new MemberStatus(member, Role.REPLICA, 0, -1, -1, -1, 0, 0, why);
        }

        /** Returns the status of a member that did not respond. */
        public static MemberStatus unreachable(Member member, String why) {
            return new MemberStatus(member, Role.UNREACHABLE, 0, -1, -1, -1, 0, 0, why);
        }
    }
}
