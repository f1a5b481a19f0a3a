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
import io.concordcache.raft.wire.ClusterId;
import java.util.List;
import org.junit.jupiter.api.Test;

class RemovalDetectorTest {
    private static final Member SUCCESSOR = new Member("a", "d", 1).nextIncarnation(7);
    private static final List<Member> REPLACED = List.of(SUCCESSOR, B, C);
    private static final List<Member> TWO = List.of(B, C);

    private static Decision decide(long ownIndex, ProbeResponseBuilder... others) {
        return RemovalDetector.decide(
                context(A, ClusterSettings.ALL, LostMajorityPolicy.WAIT),
                peers(answer(A).in(ownIndex, THREE), others));
    }

    private static String why(Decision decision) {
        return ((Decision.Stop) decision).why();
    }

    @Test
    void aQuorumThatNamesAnotherIncarnationProvesRemoval() {
        assertThat(why(decide(5, answer(B).in(9, REPLACED), answer(C).in(9, REPLACED))))
                .contains("d:1 started with an empty directory", "took the place of a", "move the directory away");
    }

    @Test
    void aQuorumWithoutThisMemberProvesRemoval() {
        assertThat(why(decide(9, answer(B).in(9, TWO), answer(C).in(9, TWO))))
                .contains("a=a:1 was removed", "concord members add a=a:1");
    }

    @Test
    void anEntryThatMayBeTruncatedIsIgnored() {
        assertThat(decide(5, answer(B).in(9, REPLACED), answer(C).in(5, THREE))).isNull();
        assertThat(decide(5, answer(B).in(9, REPLACED))).isNull();
        assertThat(decide(5)).isNull();
    }

    @Test
    void aMemberThatTheOthersKnowStays() {
        assertThat(decide(5, answer(B).in(9, THREE), answer(C).in(9, THREE))).isNull();
    }

    @Test
    void anOlderConfigurationIsIgnored() {
        assertThat(decide(10, answer(B).in(9, TWO), answer(C).in(9, TWO))).isNull();
    }

    @Test
    void aCopyOfADirectoryStopsBesideItsOriginal() {
        Member copy = new Member("a", "d", 1);
        Decision decision = RemovalDetector.decide(
                context(A, 3, LostMajorityPolicy.WAIT),
                peers(answer(copy).copyOf(A).in(5, THREE), answer(A).in(5, THREE)));

        assertThat(why(decision)).contains("a copy of that of a=a:1", "empty directory");
    }

    @Test
    void anotherClusterIsIgnored() {
        ClusterId other = new ClusterId(8, 0);
        assertThat(decide(
                        5, answer(B).in(9, TWO).of(other), answer(C).in(9, TWO).of(other)))
                .isNull();
    }

    @Test
    void aRecoveryProvesRemovalWhateverItsIndex() {
        assertThat(why(decide(10, answer(B).in(9, TWO).of(ID.recovered())))).contains("by a recovery");
    }

    @Test
    void withDynamicMembershipItRejoinsTheSameCluster() {
        Decision decision = RemovalDetector.decide(
                context(A, 3, LostMajorityPolicy.WAIT),
                peers(answer(A).in(5, THREE), answer(B).in(9, TWO), answer(C).in(9, TWO)));

        assertThat(((Decision.Retire) decision).predecessor()).isEqualTo(new Predecessor(ID, TWO));
    }
}
