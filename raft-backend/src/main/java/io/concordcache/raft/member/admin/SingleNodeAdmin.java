package io.concordcache.raft.member.admin;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.member.replica.MemberMeters;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ClusterAdmin;
import io.concordcache.raft.store.ClusterStatus;
import io.concordcache.raft.store.ClusterStatus.MemberStatus;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.RequestRejectedException.Reason;
import io.concordcache.raft.store.RoleUse;
import io.concordcache.raft.store.StoreMetrics;
import io.concordcache.raft.store.StoreMetrics.MemberMetrics;
import io.concordcache.raft.store.admin.ConcordRelease;
import io.concordcache.raft.store.admin.MemberUsage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Presents a single node as a cluster of one. Reports status and raises the feature level, but rejects cluster
 * operations.
 */
public final class SingleNodeAdmin implements ClusterAdmin, ConcordRelease.Source, MemberUsage.Source {
    private final CacheStore store;
    private final FeatureLevelUpgrader levels;
    private final MemberStatusReporter reporter;

    public SingleNodeAdmin(CacheStore store, FeatureLevelUpgrader levels, MemberStatusReporter reporter) {
        this.reporter = reporter;
        this.levels = levels;
        this.store = store;
    }

    @Override
    public ClusterStatus status() {
        StoreMetrics metrics = store.metrics();
        MemberMetrics member = Objects.requireNonNull(metrics.member());
        int caches = 0;
        long entries = 0;
        for (StoreMetrics.CacheMetrics cache : metrics.caches()) {
            StoreMetrics.Stored stored = cache.stored();
            caches += stored == null ? 0 : 1;
            entries += stored == null ? 0 : stored.entries();
        }
        MemberStatus own = new MemberStatus(
                new Member(member.id(), "localhost", 0),
                member.role(),
                member.term(),
                member.commitIndex(),
                member.appliedIndex(),
                -1,
                caches,
                entries,
                member.problem(),
                member.clients(),
                store.memory().use(),
                metrics.clientActivity(),
                null,
                MemberMeters.regions(metrics.caches()));
        return new ClusterStatus(member.cluster(), member.leader(), member.term(), List.of(own), null, levels.level());
    }

    @Override
    public Map<String, String> releases(List<String> ids) {
        return Map.of(Objects.requireNonNull(store.metrics().member()).id(), ConcordRelease.VERSION);
    }

    @Override
    public Map<String, @Nullable MemberUsage> usage() {
        Map<String, @Nullable MemberUsage> usage = new HashMap<>();
        usage.put(Objects.requireNonNull(store.metrics().member()).id(), reporter.usage());
        return usage;
    }

    @Override
    public List<RoleUse> clientRoles() {
        return List.of();
    }

    @Override
    public void addMember(Member member) {
        throw notACluster();
    }

    @Override
    public void removeMember(String id) {
        throw notACluster();
    }

    @Override
    public void recover() {
        throw notACluster();
    }

    @Override
    public void finalizeUpgrade() {
        levels.raise(FeatureLevel.LATEST);
    }

    @Override
    public void transferLeadership(@Nullable String id) {
        throw notACluster();
    }

    @Override
    public void snapshot(@Nullable String id) {
        throw notACluster();
    }

    private static RequestRejectedException notACluster() {
        return new RequestRejectedException(
                Reason.NO_CLUSTER,
                "this store is a single node, so there is no cluster to change; use the setting members to form one");
    }
}
