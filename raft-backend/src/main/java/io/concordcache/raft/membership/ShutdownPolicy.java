package io.concordcache.raft.membership;

import io.concordcache.raft.store.Member;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides how the configuration changes before a graceful shutdown, where membership is dynamic. A member without a disk leaves,
 * since its data ends with it. One with a disk cannot know whether it will return, so it never reduces the number of voters.
 */
public final class ShutdownPolicy {
    /** A change to ask the leader for. */
    public sealed interface Change {}

    /** Remove the member that shuts down. */
    public record Leave() implements Change {}

    /** Give this voter's place to a replica, so that the others keep a quorum. */
    public record Replace(Member voter) implements Change {}

    private ShutdownPolicy() {}

    /**
     * The next change; null if the member can shut down now.
     *
     * @param answering ids of the members that answer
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
