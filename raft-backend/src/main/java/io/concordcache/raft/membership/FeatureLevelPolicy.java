package io.concordcache.raft.membership;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the feature level may be raised, and whether a member may join at a level. A member stops at a log
 * entry that it cannot read.
 */
public final class FeatureLevelPolicy {
    /**
     * Why the level cannot be raised.
     *
     * @param isTransient whether the same request may succeed without an upgrade
     */
    public record Blocked(String why, boolean isTransient) {}

    private FeatureLevelPolicy() {}

    /**
     * On the leader: returns null if every member of its configuration, learners included, has confirmed that it
     * supports the level. Every supported release has {@link FeatureLevel#MINIMUM}, so that level needs no response.
     */
    public static @Nullable Blocked raise(ProbeResults peers, int target) {
        ProbeResult own = peers.own();
        List<Member> older = own.all().stream()
                .filter(member -> {
                    ProbeResult here = peers.from(member, own.clusterId());
                    return here != null && here.maxLevel() < target;
                })
                .toList();
        if (!older.isEmpty()) {
            return new Blocked(
                    "the release of " + older + " lacks feature level " + target + "; upgrade all members first",
                    false);
        }
        List<Member> silent = own.all().stream()
                .filter(member -> peers.from(member, own.clusterId()) == null)
                .toList();
        return silent.isEmpty() || target <= FeatureLevel.MINIMUM
                ? null
                : new Blocked(
                        "no response from " + silent + ", which may run an older release; start or remove them", true);
    }

    /**
     * Returns why a starting member must not raise an existing store to {@link FeatureLevel#MINIMUM}, or null if it may. While members of another release
     * run, the operator decides that.
     *
     * @param releases those of the members that respond, by id
     */
    public static @Nullable String rollingUpgradeRefusal(int level, Map<String, String> releases) {
        List<String> others = releases.entrySet().stream()
                .filter(member -> !member.getValue().equals(ConcordRelease.VERSION))
                .map(member -> member.getKey() + " runs " + member.getValue())
                .sorted()
                .toList();
        return others.isEmpty()
                ? null
                : "a rolling upgrade needs a finalized cluster, but this one is at feature level " + level + ", and "
                        + String.join(", ", others)
                        + "; run 'concord upgrade finalize', or stop all members before you upgrade them";
    }

    /** Returns why a member cannot join a cluster at this level, or null if it can. */
    public static @Nullable String joinRefusal(ProbeResult joining, int level) {
        return joining.maxLevel() >= level
                ? null
                : "the cluster is at feature level " + level + ", but the release of " + joining.member()
                        + " supports only " + joining.maxLevel() + "; upgrade it";
    }
}
