package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.A;
import static io.concordcache.raft.membership.ProbeResponseBuilder.B;
import static io.concordcache.raft.membership.ProbeResponseBuilder.C;
import static io.concordcache.raft.membership.ProbeResponseBuilder.ID;
import static io.concordcache.raft.membership.ProbeResponseBuilder.THREE;
import static io.concordcache.raft.membership.ProbeResponseBuilder.answer;
import static io.concordcache.raft.membership.ProbeResponseBuilder.context;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.store.Member;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class BootstrapPolicyTest {
    private static final Member A1 = A.nextIncarnation(1);
    private static final Member B1 = B.nextIncarnation(2);
    private static final Member C1 = C.nextIncarnation(3);
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private static BootstrapPolicy policy(Member self, LostMajorityPolicy lostMajority) {
        return new BootstrapPolicy(context(self, ClusterSettings.ALL, lostMajority));
    }

    @Test
    void theFirstMemberByNameBootstrapsIfAllAreEmpty() {
        BootstrapPolicy first = policy(A1, LostMajorityPolicy.WAIT);
        BootstrapPolicy second = policy(B1, LostMajorityPolicy.WAIT);
        ProbeResults atFirst = peers(answer(A1), answer(B1), answer(C1));
        ProbeResults atSecond = peers(answer(B1), answer(A1), answer(C1));
        assertThat(first.initiate(THREE, atFirst, 0)).isNull();
        assertThat(second.initiate(THREE, atSecond, 0)).isNull();

        Decision.Bootstrap bootstrap = first.initiate(THREE, atFirst, 2 * SECOND);

        assertThat(bootstrap.membership().voters()).containsExactly(A1, B1, C1);
        assertThat(bootstrap.clusterId().isKnown()).isTrue();
        assertThat(bootstrap.directories())
                .isEqualTo(Map.of(
                        B1.id(), ProbeResponseBuilder.directoryOf(B1), C1.id(), ProbeResponseBuilder.directoryOf(C1)));
        assertThat(second.initiate(THREE, atSecond, 2 * SECOND)).isNull();
    }

    @Test
    void theOthersFollowAndTakeItsClusterId() {
        List<Member> initial = List.of(A1, B1, C1);
        assertThat(policy(B1, LostMajorityPolicy.WAIT)
                        .follow(peers(answer(B1), answer(A1).in(-1, initial).knowing(B1))))
                .isEqualTo(new Decision.Bootstrap(B1, new Membership(initial, List.of()), ID, Map.of()));

        Member another = B.nextIncarnation(9);
        assertThat(policy(another, LostMajorityPolicy.WAIT)
                        .follow(peers(answer(another), answer(A1).in(-1, initial))))
                .isNull();
    }

    @Test
    void withStartEmptyAMajorityBootstrapsAfterADelay() {
        ProbeResults two = peers(answer(A1), answer(B1));
        assertThat(policy(A1, LostMajorityPolicy.WAIT).initiate(THREE, two, 9 * SECOND))
                .isNull();

        BootstrapPolicy policy = policy(A1, LostMajorityPolicy.START_EMPTY);
        assertThat(policy.initiate(THREE, two, 0)).isNull();
        assertThat(policy.initiate(THREE, peers(answer(A1)), SECOND)).isNull(); // restarts the delay
        assertThat(policy.initiate(THREE, two, 2 * SECOND)).isNull();
        Decision.Bootstrap bootstrap = policy.initiate(THREE, two, 4 * SECOND);

        assertThat(bootstrap.membership().voters()).extracting(Member::name).containsExactly("a", "b", "c");
        assertThat(bootstrap.membership().voters()).doesNotContain(A1, B1, C1);
        assertThat(bootstrap.directories()).containsOnlyKeys(B1.id());
    }
}
