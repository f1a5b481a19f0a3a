package io.concordcache.raft.membership;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The facts that stay constant during one incarnation of a member.
 *
 * @param cluster the settings, with the id of this incarnation
 * @param hasDisk whether its data outlives the process
 * @param readLease how long a read lease lasts
 * @param predecessor null unless an earlier incarnation in this process held data
 * @param retired where the log of the retired data ends; null if the directory has none to restore
 * @param random for cluster ids and incarnations
 */
public record MemberContext(
        ClusterSettings cluster,
        boolean hasDisk,
        Duration readLease,
        @Nullable Predecessor predecessor,
        @Nullable LogPosition retired,
        LongSupplier random) {
    Member self() {
        return cluster.self();
    }

    Member nextIncarnation() {
        return self().nextIncarnation((int) random.getAsLong());
    }

    ClusterId newClusterId(long epoch) {
        return new ClusterId(random.getAsLong() | 1, epoch);
    }
}
