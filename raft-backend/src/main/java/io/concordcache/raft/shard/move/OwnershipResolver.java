package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.RecoveryStep;
import io.concordcache.raft.core.shard.Partition;
import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.SlotSet;
import io.concordcache.raft.core.shard.SlotWriteTimes;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Leaves one copy of each slot that several shards claim: the one with the newest ownership epoch. That is the time of the slot's last
 * write, which moves with it, and then the timestamp at which its partition last gained slots. A move orders both whatever the clocks show.
 */
final class OwnershipResolver {
    private record Claim(Topology.Shard shard, SlotSet slots, long gained) {}

    private final ClusterView view;
    private final SlotMover mover;
    private final long epoch;

    OwnershipResolver(ClusterView view, SlotMover mover, long epoch) {
        this.view = view;
        this.mover = mover;
        this.epoch = epoch;
    }

    /** Takes the next step for each outdated copy; returns false if there is none. */
    boolean resolve(long partitionId) {
        List<Claim> claims = claims(partitionId);
        SlotSet claimed = claims.stream().map(Claim::slots).reduce(SlotSet.NONE, SlotSet::union);
        if (claims.stream().mapToInt(claim -> claim.slots.size()).sum() == claimed.size()) {
            return false;
        }
        long[] newest = new long[SlotSet.SLOTS];
        long[] winners = new long[SlotSet.SLOTS];
        claims.sort(Comparator.comparingLong(Claim::gained));
        boolean haveTimes = claims.stream().allMatch(claim -> claim.slots.isEmpty() || hasTimes(claim));
        for (Claim claim : claims) {
            SlotWriteTimes writes = SlotWriteTimes.of(
                    hasTimes(claim)
                            ? mover.require(claim.shard, new RecoveryStep.ReadWriteTimes(partitionId, claim.slots))
                                    .beforeValue()
                            : null);
            for (int slot : claim.slots.toArray()) {
                long ownership = Math.max(haveTimes ? 0 : claim.gained, writes.stampOf(slot));
                if (ownership >= newest[slot]) {
                    newest[slot] = ownership;
                    winners[slot] = claim.shard.id();
                }
            }
        }
        boolean changed = false;
        for (Claim claim : claims) {
            SlotSet outdated = SlotSet.where(slot -> claim.slots.contains(slot) && winners[slot] != claim.shard.id());
            if (!outdated.isEmpty()) {
                giveUp(claim.shard, partitionId, outdated);
                changed = true;
            }
        }
        return changed;
    }

    private boolean hasTimes(Claim claim) {
        return view.state(claim.shard.id()).registry().isEnrolled();
    }

    /** Staged slots count once their source has released them. */
    private List<Claim> claims(long partitionId) {
        List<Claim> claims = new ArrayList<>();
        for (Topology.Shard shard : view.reachable()) {
            Partition partition = view.partition(shard.id(), partitionId);
            if (partition != null) {
                claims.add(new Claim(shard, partition.owned(), partition.lastGain()));
                Partition.Incoming staged = partition.incoming();
                long released = staged == null ? 0 : view.releaseOf(staged, partitionId);
                if (staged != null && released != 0) {
                    claims.add(new Claim(shard, staged.slots(), released));
                }
            }
        }
        return claims;
    }

    /** A shard that serves is only suspended, because a write may yet make its copy the newest. */
    private void giveUp(Topology.Shard shard, long partitionId, SlotSet slots) {
        ShardState state = view.state(shard.id());
        if (state.isSuspended()) {
            mover.require(shard, new RecoveryStep.Discard(epoch, state.details().suspension(), partitionId, slots));
        } else {
            mover.require(shard, new RecoveryStep.Suspend());
        }
    }
}
