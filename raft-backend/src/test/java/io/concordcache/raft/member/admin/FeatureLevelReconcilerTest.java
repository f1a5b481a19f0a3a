package io.concordcache.raft.member.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.MemberSettings;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FeatureLevelReconcilerTest {
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void aNewClusterStartsAtTheHighestLevelOfItsOldestMember(int supported) {
        AtomicInteger level = new AtomicInteger(1);

        new FeatureLevelReconciler(MemberSettings.AUTO_LEVEL, level::get, target -> {
                    if (target > supported) {
                        throw new RequestRejectedException(
                                RequestRejectedException.Reason.NO_CLUSTER, "upgrade all members first");
                    }
                    level.set(target);
                })
                .start(true);

        assertThat(level).hasValue(supported);
    }
}
