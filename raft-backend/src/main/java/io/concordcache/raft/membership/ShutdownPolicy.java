package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the configuration changes before a graceful shutdown, with dynamic membership. A member without a disk
 * leaves, since its data is lost. One with a disk cannot know whether it will return, so it never reduces the number of
 * voters.
 */
public final class ShutdownPolicy {
    /** A change to request from the leader. */
    public sealed interface Change {}

    /** Remove the member that shuts down. */
    public record Leave() implements Change {}

    /** Replace this voter with a learner, so that the others keep a quorum. */
    public record Replace(Member voter) implements Change {}

    private ShutdownPolicy() {}

    /**
     * Returns the next change, or null if the member can shut down now.
     *
     * @param answering ids of the members that respond
     */
    public static @Nullable Change next(Member self, boolean hasDisk, Membership now, Set<String> answering) {
        if (now.all().size() <= 1 || now.find(self.id()) == null) {
            return null;
        }
        if (!hasDisk) {
            return new Leave();
        }
        boolean isNeeded = !now.isQuorum(voter -> !voter.id().equals(self.id()) && answering.contains(voter.id()));
        boolean hasReplica = now.replicas().stream().anyMatch(replica -> answering.contains(replica.id()));
        if (!now.isVoter(self.id()) || !isNeeded || !hasReplica) {
            return null;
        }
        return new Replace(now.voters().stream()
                .filter(voter -> !answering.contains(voter.id()))
                .findFirst()
                .orElse(self));
    }
}
