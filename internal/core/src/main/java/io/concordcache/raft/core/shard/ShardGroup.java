package io.concordcache.raft.core.shard;

import java.util.List;

/**
 * The Raft group that implements a shard.
 *
 * @param id its cluster id, which changes only when all its data is lost; 0 if unknown
 * @param recoveries how often it was recovered from the loss of its quorum
 * @param durability 0 for {@code memory}, 1 for {@code disk}, 2 for {@code fsync}
 * @param voters their advertised addresses, sorted
 */
public record ShardGroup(long id, long recoveries, int durability, List<String> voters) {
    /** The group of a member that does not describe it. */
    public static final ShardGroup UNKNOWN = new ShardGroup(0, 0, 1, List.of());

    public ShardGroup {
        voters = voters.stream().sorted().toList();
    }

    /** Returns whether both ids are known and differ. */
    public boolean isOtherThan(ShardGroup other) {
        return id != 0 && other.id != 0 && id != other.id;
    }

    public boolean isInMemory() {
        return durability == 0;
    }
}
