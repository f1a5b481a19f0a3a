package io.concordcache.raft.store;

import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.store.StoreMetrics.LeasedClients;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster as one member or client sees it; what others said may be a moment old.
 *
 * @param cluster its name
 * @param leader id of the member that leads, null if none is known
 * @param term the newest Raft term heard of
 * @param members all that belong to it, and those that are being added, by id
 * @param id unique to one bootstrap of the cluster, as the member that was asked has it; null for a single node, for a member
 *     that has no cluster yet, and until all members have been upgraded from release 0.2.0
 * @param featureLevel the {@link FeatureLevel} that the member that was asked has applied
 */
public record ClusterStatus(
        String cluster,
        @Nullable String leader,
        long term,
        List<MemberStatus> members,
        @Nullable String id,
        int featureLevel) {

    public ClusterStatus {
        members = List.copyOf(members);
    }

    /** A status at the initial feature level. */
    public ClusterStatus(
            String cluster, @Nullable String leader, long term, List<MemberStatus> members, @Nullable String id) {
        this(cluster, leader, term, members, id, FeatureLevel.INITIAL);
    }

    /** A status at the initial feature level, without a cluster id. */
    public ClusterStatus(String cluster, @Nullable String leader, long term, List<MemberStatus> members) {
        this(cluster, leader, term, members, null);
    }

    /** The name of the member that leads, see {@link Member#name}; null if none is known. */
    public @Nullable String leaderName() {
        return leader == null ? null : Member.nameOf(leader);
    }

    /**
     * Says that the store is {@linkplain MemoryUse#isFull full}, on which member, and what helps; null if it is not. A full store is
     * still healthy.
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

    /** The same, as if nothing were known of {@link MemberStatus#clients}. */
    public ClusterStatus withoutClients() {
        return withMembers(
                members.stream().map(member -> member.withClients(null)).toList());
    }

    /** The same with these members. */
    public ClusterStatus withMembers(List<MemberStatus> others) {
        return new ClusterStatus(cluster, leader, term, others, id, featureLevel);
    }

    /** What a member does in the group. */
    public enum Role {
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** It runs, and waits to be added to the group. */
        JOINING,
        /** It runs, but its log cannot be written, or it is starting again. */
        IMPAIRED,
        /** It did not answer. */
        UNREACHABLE,
        /** It follows the leader as others do, and does not vote. */
        REPLICA;

        /** Whether a member in this role has the log, as the leader does or from it. */
        public boolean follows() {
            return this == LEADER || this == FOLLOWER || this == REPLICA;
        }
    }

    /**
     * One member.
     *
     * @param lastIndex of its log; -1 if not known
     * @param appliedIndex what it has applied; -1 if not known
     * @param snapshotIndex up to where its latest snapshot goes; -1 for none
     * @param caches that exist there
     * @param entries in all caches
     * @param problem what is wrong with it, null if nothing is known to be
     * @param clients who answer reads by leases of this member; null if not known, as of a member of an older release
     * @param memory its heap use against its budget; null if it did not answer, or if it or the member that was asked runs release
     *     0.2.0 or older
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
            @Nullable MemoryUse memory) {

        /** One whose memory use is not known. */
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
            this(member, role, term, lastIndex, appliedIndex, snapshotIndex, caches, entries, problem, clients, null);
        }

        /** One of whose clients nothing is known. */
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

        /** The same with these clients, null for what is not known. */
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
                    memory);
        }

        /** The same with this memory use, null for what is not known. */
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
                    known);
        }

        /** A replica that did not answer. */
        public static MemberStatus silentReplica(Member member, @Nullable String why) {
            return new MemberStatus(member, Role.REPLICA, 0, -1, -1, -1, 0, 0, why);
        }

        /** A member that did not answer. */
        public static MemberStatus unreachable(Member member, String why) {
            return new MemberStatus(member, Role.UNREACHABLE, 0, -1, -1, -1, 0, 0, why);
        }
    }
}
