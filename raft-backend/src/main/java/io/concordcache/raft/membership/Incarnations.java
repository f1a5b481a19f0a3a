package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import java.util.function.LongSupplier;

/**
 * Decides as which incarnation a member starts. Its votes and acknowledgements are lost with its directory, so one that returns
 * without it is another member to Raft, under the same name.
 */
public final class Incarnations {
    /**
     * What a directory holds.
     *
     * @param member the incarnation that it belongs to
     * @param hasGroup whether a Raft group was opened in it
     * @param hasEntries whether it has, or had, log entries or a snapshot
     * @param isInitialMember whether it records a bootstrap that the member took part in
     */
    public record Stored(Member member, boolean hasGroup, boolean hasEntries, boolean isInitialMember) {}

    private Incarnations() {}

    /** Whether the stored incarnation continues. If not, nothing that it did counted, and it is discarded. */
    public static boolean resumes(ClusterSettings cluster, Stored stored) {
        if (stored.hasEntries() || (stored.hasGroup() && stored.isInitialMember())) {
            return true;
        }
        // A bootstrap may have been decided with this directory meanwhile.
        return !stored.hasGroup()
                && !stored.isInitialMember()
                && !stored.member().isLaterLife()
                && !cluster.startsEmpty();
    }

    /**
     * Whether retired data comes back when the incarnation after it is discarded. Not with {@code start-empty}: others may have
     * counted it as lost and bootstrapped a new cluster.
     */
    public static boolean restoresRetired(ClusterSettings cluster) {
        return !cluster.startsEmpty();
    }

    /** The incarnation for an empty directory. */
    public static Member forEmptyDirectory(ClusterSettings cluster, LongSupplier random) {
        Member first = first(cluster.self());
        return cluster.startsEmpty() || (cluster.takesIn() && cluster.joining())
                ? first.nextLife((int) random.getAsLong())
                : first;
    }

    /** A member as the settings name it. */
    public static Member first(Member member) {
        return new Member(member.name(), member.host(), member.port());
    }
}
