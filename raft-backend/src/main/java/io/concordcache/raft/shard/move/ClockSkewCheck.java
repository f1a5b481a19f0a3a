package io.concordcache.raft.shard.move;

import io.concordcache.raft.core.shard.ShardState;
import io.concordcache.raft.core.shard.Topology;
import io.concordcache.raft.shard.plan.ClusterView;
import org.jspecify.annotations.Nullable;

/** Compares the clocks of two shards. A move makes entries expire early by the difference, so a large one needs the operator's consent. */
final class ClockSkewCheck {
    private static final long MAX_SKEW_MILLIS = 1_000;

    private ClockSkewCheck() {}

    /** Returns why slots may not move between the shards; null if they may. */
    static @Nullable String problem(ShardPort port, ClusterView view, Topology.Shard source, Topology.Shard target) {
        long skew =
                view.state(source.id()).nowMillis() - view.state(target.id()).nowMillis();
        if (view.topology().allowClockSkew() || Math.abs(skew) <= MAX_SKEW_MILLIS) {
            return null;
        }
        // The states were read one after the other. Read in this order, the delay can only reduce the difference.
        Topology.Shard ahead = skew > 0 ? source : target;
        Topology.Shard behind = skew > 0 ? target : source;
        ShardState fast = SlotMover.at(ahead, () -> port.state(ahead));
        if (fast.nowMillis() - SlotMover.at(behind, () -> port.state(behind)).nowMillis() <= MAX_SKEW_MILLIS) {
            return null;
        }
        long lead = view.state(ahead.id()).details().clockLeadMillis();
        String remedy = lead > MAX_SKEW_MILLIS
                ? ". The clock of '" + ahead.name() + "' is " + Math.round(lead / 1e3)
                        + " s ahead of its system clock: it follows any"
                        + " leader's clock forward, even briefly, and never goes back. To move anyway, run"
                : "; synchronize the servers' clocks, or run";
        return "the clocks of the shards '" + behind.name() + "' and '" + ahead.name()
                + "' differ by more than a second, and entries" + " would expire that much earlier" + remedy
                + ": concord shards rebalance --allow-clock-skew";
    }
}
