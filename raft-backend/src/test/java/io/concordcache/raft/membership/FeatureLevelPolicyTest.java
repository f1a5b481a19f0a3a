package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.A;
import static io.concordcache.raft.membership.ProbeResponseBuilder.B;
import static io.concordcache.raft.membership.ProbeResponseBuilder.C;
import static io.concordcache.raft.membership.ProbeResponseBuilder.D;
import static io.concordcache.raft.membership.ProbeResponseBuilder.THREE;
import static io.concordcache.raft.membership.ProbeResponseBuilder.answer;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.FeatureLevel;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import org.junit.jupiter.api.Test;

class FeatureLevelPolicyTest {
    private static ProbeResponseBuilder member(Member member) {
        return answer(member).in(0, THREE, D);
    }

    @Test
    void theLevelIsRaisedWhenAllMembersSupportIt() {
        assertThat(FeatureLevelPolicy.raise(peers(member(A), member(B), member(C), member(D)), 5))
                .isNull();
    }

    @Test
    void anOlderLearnerBlocksItPermanently() {
        FeatureLevelPolicy.Blocked blocked =
                FeatureLevelPolicy.raise(peers(member(A), member(B), member(D).supporting(3)), 4);

        assertThat(blocked.why()).contains("d=d:1", "upgrade all members");
        assertThat(blocked.isTransient()).isFalse();
    }

    @Test
    void aSilentMemberOrAnotherAtItsAddressBlocksOnlyLevelsAboveTheMinimum() {
        ProbeResults probes = peers(member(A), member(B), member(C).of(new ClusterId(9, 0)));
        assertThat(FeatureLevelPolicy.raise(probes, FeatureLevel.MINIMUM)).isNull();

        FeatureLevelPolicy.Blocked blocked = FeatureLevelPolicy.raise(probes, FeatureLevel.MINIMUM + 1);

        assertThat(blocked.why()).contains("c=c:1", "d=d:1", "start or remove");
        assertThat(blocked.isTransient()).isTrue();
    }

    @Test
    void aMemberJoinsOnlyAtALevelThatItSupports() {
        assertThat(FeatureLevelPolicy.joinRefusal(answer(D).supporting(3).build(), 4))
                .contains("feature level 4", "upgrade it");
        assertThat(FeatureLevelPolicy.joinRefusal(answer(D).supporting(4).build(), 4))
                .isNull();
    }
}
