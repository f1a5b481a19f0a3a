package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.admin.ConcordRelease;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.Test;

class FeatureLevelReconcilerTest {
    private final AtomicInteger level = new AtomicInteger(3);

    private FeatureLevelReconciler beside(String release, int setting) {
        return new FeatureLevelReconciler(
                setting, level::get, level::set, () -> Map.of("a", ConcordRelease.VERSION, "b", release));
    }

    @Test
    void anOlderStoreRisesOnceAllRunningMembersAreUpgraded() {
        FeatureLevelReconciler early = beside("0.7.0", MemberSettings.AUTO_LEVEL);
        assertThat(early.raiseForStart(false)).contains("feature level 3", "b runs 0.7.0", "concord upgrade finalize");
        assertThat(early.mayServe()).isFalse();

        assertThat(beside(ConcordRelease.VERSION, MemberSettings.AUTO_LEVEL).raiseForStart(false))
                .isNull();
        assertThat(early.mayServe()).isTrue();
    }

    /** Its leader refuses any level above the minimum while there is an obstacle. */
    private FeatureLevelReconciler ofNewStore(AtomicReference<StoreException> obstacle) {
        IntConsumer leader = target -> {
            if (target > FeatureLevel.MINIMUM && obstacle.get() != null) {
                throw obstacle.get();
            }
            level.set(target);
        };
        return new FeatureLevelReconciler(MemberSettings.AUTO_LEVEL, level::get, leader, Map::of);
    }

    @Test
    void aNewStoreServesWithoutAnAbsentMemberAndRisesWhenThatResponds() {
        var obstacle = new AtomicReference<StoreException>(new StoreUnavailableException("no response from c"));
        FeatureLevelReconciler reconciler = ofNewStore(obstacle);
        assertThat(reconciler.raiseForStart(true)).contains("no response from c");
        await().until(() -> reconciler.raiseForStart(true) == null);
        assertThat(level).hasValue(FeatureLevel.MINIMUM);

        obstacle.set(null);
        reconciler.reconcile();

        await().until(() -> level.get() == FeatureLevel.LATEST);
    }

    @Test
    void aNewStoreBesideThePreviousReleaseServesAtOnceAtItsLevel() {
        var refusal = new RequestRejectedException(RequestRejectedException.Reason.NO_CLUSTER, "upgrade b");

        assertThat(ofNewStore(new AtomicReference<>(refusal)).raiseForStart(true))
                .isNull();

        assertThat(level).hasValue(FeatureLevel.MINIMUM);
    }

    @Test
    void theLeadersRefusalIsTheObstacle() {
        IntConsumer refusing = target -> {
            throw new RequestRejectedException(RequestRejectedException.Reason.NO_CLUSTER, "upgrade all members first");
        };

        assertThat(new FeatureLevelReconciler(MemberSettings.AUTO_LEVEL, level::get, refusing, Map::of)
                        .raiseForStart(false))
                .contains("upgrade all members first");
    }

    @Test
    void aHigherLevelInTheSettingsIsRequestedAfterTheStart() {
        FeatureLevelReconciler reconciler = beside(ConcordRelease.VERSION, FeatureLevel.MINIMUM + 1);
        assertThat(reconciler.raiseForStart(false)).isNull();
        assertThat(level).hasValue(FeatureLevel.MINIMUM);

        reconciler.reconcile();

        await().until(() -> level.get() == FeatureLevel.MINIMUM + 1);
    }
}
