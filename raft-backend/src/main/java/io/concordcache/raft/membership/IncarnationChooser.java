package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.util.function.LongSupplier;

/**
 * Chooses the incarnation that a member starts as. Its votes and acknowledgements are lost with its directory, so a
 * member that returns without it is a different member to Raft, under the same name.
 */
public final class IncarnationChooser {
    /**
     * The contents of a directory.
     *
     * @param member the incarnation that it belongs to
     * @param hasGroup whether a Raft group was opened in it
     * @param hasEntries whether it has, or had, log entries or a snapshot
     * @param isInitialMember whether it records a bootstrap that the member took part in
     */
    public record Stored(Member member, boolean hasGroup, boolean hasEntries, boolean isInitialMember) {}

    private IncarnationChooser() {}

    /**
     * Returns whether the stored incarnation continues. If not, nothing that it did took effect, and it is discarded.
     */
    public static boolean resumes(ClusterSettings cluster, Stored stored) {
        if (stored.hasEntries() || (stored.hasGroup() && stored.isInitialMember())) {
            return true;
        }
        // A bootstrap may have been decided with this directory meanwhile.
        return !stored.hasGroup()
                && !stored.isInitialMember()
                && !stored.member().isLaterIncarnation()
                && !cluster.startsEmpty();
    }

    /**
     * Returns whether retired data is restored when the following incarnation is discarded. Not with
     * {@code start-empty}: others may have considered it lost and bootstrapped a new cluster.
     */
    public static boolean restoresRetired(ClusterSettings cluster) {
        return !cluster.startsEmpty();
    }

    /** Returns the incarnation for an empty directory. */
    public static Member forEmptyDirectory(ClusterSettings cluster, LongSupplier random) {
        Member first = first(cluster.self());
        return cluster.startsEmpty() || (cluster.hasDynamicMembership() && cluster.joining())
                ? first.nextIncarnation((int) random.getAsLong())
                : first;
    }

    /** Returns the member's first incarnation, as the settings name it. */
    public static Member first(Member member) {
        return new Member(member.name(), member.host(), member.port());
    }
}
