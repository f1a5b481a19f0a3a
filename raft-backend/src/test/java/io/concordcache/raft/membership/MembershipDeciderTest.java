package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.A;
import static io.concordcache.raft.membership.ProbeResponseBuilder.B;
import static io.concordcache.raft.membership.ProbeResponseBuilder.C;
import static io.concordcache.raft.membership.ProbeResponseBuilder.D;
import static io.concordcache.raft.membership.ProbeResponseBuilder.THREE;
import static io.concordcache.raft.membership.ProbeResponseBuilder.answer;
import static io.concordcache.raft.membership.ProbeResponseBuilder.context;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.ClusterSettings;
import io.concordcache.raft.settings.LostMajorityPolicy;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Schedules that need slow steps or a log replay, which the simulation does not have. */
class MembershipDeciderTest {
    private static final long SECOND = TimeUnit.SECONDS.toNanos(1);

    private static MembershipDecider policy(MemberContext context) {
        return new MembershipDecider(context, new PeerSeedLists(THREE), 0);
    }

    private static MembershipDecider sole(Member self, Duration readLease) {
        ClusterSettings cluster = new ClusterSettings(self, List.of(self), false);
        return new MembershipDecider(
                new MemberContext(cluster, true, readLease, null, null, () -> 1), new PeerSeedLists(List.of(self)), 0);
    }

    @Test
    void anEmptySoleMemberOutwaitsTheLeasesOfItsPredecessor() {
        MembershipDecider policy = sole(A, Duration.ofSeconds(5));
        ProbeResults alone = peers(answer(A));

        assertThat(policy.decide(alone, false, 0)).isInstanceOf(Decision.Wait.class);
        assertThat(policy.decide(alone, false, 5 * SECOND)).isInstanceOf(Decision.Wait.class);
        assertThat(policy.decide(alone, false, 6 * SECOND)).isInstanceOf(Decision.Bootstrap.class);
    }

    @Test
    void emptyMembersOutwaitTheLeasesOfTheirPredecessors() {
        MembershipDecider policy = policy(context(A, ClusterSettings.ALL, LostMajorityPolicy.WAIT));
        ProbeResults all = peers(answer(A), answer(B), answer(C));

        assertThat(policy.decide(peers(answer(A), answer(B)), false, 0)).isInstanceOf(Decision.Wait.class);
        assertThat(policy.decide(all, false, 10 * SECOND)).isInstanceOf(Decision.Wait.class);
        assertThat(policy.decide(all, false, 12 * SECOND)).isInstanceOf(Decision.Bootstrap.class);
    }

    @Test
    void anEmptyMemberThatListsOnlyItselfRejoinsTheClusterThatGrewFromIt() {
        ProbeResponseBuilder b = answer(B).in(9, THREE).ledBy(B);
        ProbeResponseBuilder c = answer(C).in(9, THREE).ledBy(B);
        MembershipDecider first = sole(A, Duration.ZERO);

        assertThat(first.decide(peers(answer(A)), false, 0)).isInstanceOf(Decision.Wait.class);
        Member next = ((Decision.Discard) first.decide(peers(answer(A), b, c), false, SECOND)).next();

        MembershipDecider second = sole(next, Duration.ZERO);
        assertThat(second.decide(peers(answer(next)), false, 0)).isInstanceOf(Decision.Wait.class);
        assertThat(second.decide(peers(answer(next), b, c), false, SECOND)).isInstanceOf(Decision.Join.class);
    }

    @Test
    void aMemberOnLoopbackBootstrapsAtOnce() {
        for (String host : List.of("127.0.0.1", "localhost", "::1")) {
            Member self = new Member("a", host, 1);

            assertThat(sole(self, Duration.ofSeconds(1))
                            .decide(peers(answer(self).listing(self)), false, 0))
                    .isInstanceOf(Decision.Bootstrap.class);
        }
    }

    @Test
    void aBootstrapWaitsForSlowFollowers() {
        MembershipDecider policy = policy(context(A, ClusterSettings.ALL, LostMajorityPolicy.WAIT));
        ProbeResults slow = peers(answer(A).in(-1, THREE), answer(B), answer(C));

        assertThat(policy.decide(slow, true, 9 * SECOND)).isEqualTo(Decision.NONE);
        assertThat(policy.decide(slow, true, 10 * SECOND)).isInstanceOf(Decision.Discard.class);
    }

    @Test
    void aFollowerThatAnswersAfterTheBootstrapDoesNotProveALostDirectory() {
        MemberContext context = context(C, ClusterSettings.ALL, LostMajorityPolicy.WAIT);
        ProbeResults straddling = peers(answer(C), answer(A), answer(B).in(-1, THREE));

        MembershipDecider included = policy(context);
        assertThat(included.decide(straddling, false, 0)).isEqualTo(Decision.NONE);
        assertThat(included.decide(
                        peers(
                                answer(C),
                                answer(A).in(-1, THREE).knowing(C),
                                answer(B).in(-1, THREE)),
                        false,
                        1))
                .isInstanceOf(Decision.Bootstrap.class);

        MembershipDecider lost = policy(context);
        assertThat(lost.decide(straddling, false, 0)).isEqualTo(Decision.NONE);
        assertThat(lost.decide(straddling, false, 1)).isInstanceOf(Decision.Discard.class);
    }

    @Test
    void seedsWithEmptyDisksDoNotBootstrapBesideData() {
        MembershipDecider policy = policy(context(A.nextIncarnation(1), 3, LostMajorityPolicy.WAIT));
        ProbeResults peers = peers(
                answer(A.nextIncarnation(1)), answer(B), answer(C), answer(D).in(5, List.of(A, B, D), C));

        var _ = policy.decide(peers, false, 0);
        assertThat(((Decision.Wait) policy.decide(peers, false, 60 * SECOND)).problem())
                .endsWith("concord members recover --servers d:1");
    }

    @Test
    void aRecoveryWaitsForASurvivorThatMayBeRecoveringItself() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));
        var _ = policy.decide(peers(answer(A).in(0, THREE, D), answer(D).in(0, THREE, D)), true, 0);
        ProbeResults alone = peers(answer(A).in(0, THREE, D));

        assertThat(policy.awaitsSurvivor(alone, 9 * SECOND)).isTrue();
        assertThat(policy.awaitsSurvivor(alone, 10 * SECOND)).isFalse();
    }

    private static MembershipDecider rejoining(Member self, LogPosition retired) {
        return policy(new MemberContext(
                context(self, 3, LostMajorityPolicy.WAIT).cluster(), true, Duration.ZERO, null, retired, () -> 1));
    }

    @Test
    void retiredDataReplacesAPartialCopyWhenTheQuorumIsLost() {
        Member next = C.nextIncarnation(1);
        MembershipDecider policy = rejoining(next, new LogPosition(1, 50));
        ProbeResults alone = peers(answer(next).in(0, THREE).log(1, 20));

        assertThat(((Decision.Wait) policy.decide(alone, true, SECOND)).problem())
                .doesNotContain("members recover");
        assertThat(policy.recover(alone, SECOND)).isInstanceOf(RecoveryPolicy.Refused.class);
        assertThat(policy.decide(alone, true, 10 * SECOND)).isInstanceOf(Decision.Discard.class);
    }

    @Test
    void aCopyThatHasPassedTheRetiredDataStays() {
        Member next = C.nextIncarnation(1);
        MembershipDecider policy = rejoining(next, new LogPosition(1, 50));
        ProbeResults alone = peers(answer(next).in(0, THREE).log(1, 60));

        assertThat(((Decision.Wait) policy.decide(alone, true, 10 * SECOND)).problem())
                .contains("members recover");
        assertThat(policy.recover(alone, 10 * SECOND)).isInstanceOf(RecoveryPolicy.Proceed.class);
    }

    @Test
    void aMemberThatIsAddedAgainIgnoresItsEarlierRemovalInTheLog() {
        List<Member> two = List.of(A, B);
        MembershipDecider policy = policy(
                new MemberContext(new ClusterSettings(C, THREE, true), true, Duration.ZERO, null, null, () -> 1));
        ProbeResponseBuilder a = answer(A).in(9, two).ledBy(A);
        ProbeResponseBuilder b = answer(B).in(9, two).ledBy(A);

        assertThat(policy.decide(peers(answer(C), a, b), false, 0)).isInstanceOf(Decision.Join.class);
        assertThat(policy.decide(peers(answer(C).in(0, THREE).ledBy(A), a, b), true, SECOND))
                .isInstanceOf(Decision.Wait.class);
    }

    private static String problem(MembershipDecider policy, ProbeResults peers, long seconds) {
        return ((Decision.Wait) policy.decide(peers, true, seconds * SECOND)).problem();
    }

    @Test
    void aSlowElectionIsNoReasonToRecoverUnlessAChangeIsIncomplete() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));
        ProbeResults quorum = peers(answer(A).in(0, THREE), answer(B).in(0, THREE));

        assertThat(problem(policy, quorum, 60)).contains("still electing").doesNotContain("recover");
        assertThat(policy.recover(quorum, 60 * SECOND)).isInstanceOf(RecoveryPolicy.Refused.class);

        policy.setJointConsensus(true);
        assertThat(problem(policy, quorum, 61)).contains("members recover");
        assertThat(policy.recover(quorum, 61 * SECOND)).isInstanceOf(RecoveryPolicy.Proceed.class);
    }

    @Test
    void aLeaderThatSteppedDownDoesNotReportThatItCannotReachItself() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));
        ProbeResponseBuilder own = answer(A).in(0, THREE);

        assertThat(problem(policy, peers(own, answer(B).in(0, THREE).ledBy(C)), 60))
                .contains("the leader c does not reach this member");
        assertThat(problem(policy, peers(own, answer(B).in(0, THREE).ledBy(A)), 61))
                .contains("no longer the leader")
                .doesNotContain("does not reach");
    }

    @Test
    void theTimeToLoadDoesNotCountAsTimeWithoutAQuorum() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));
        ProbeResults alone = peers(answer(A).in(0, THREE));
        policy.onServerStarted(60 * SECOND);

        assertThat(problem(policy, alone, 64)).doesNotContain("recover");
        assertThat(problem(policy, alone, 65)).contains("members recover");
    }

    @Test
    void aStartingMemberPreventsARecoveryUntilItFallsSilent() {
        PeerSeedLists announced = new PeerSeedLists(THREE);
        MembershipDecider policy = new MembershipDecider(context(A, 3, LostMajorityPolicy.WAIT), announced, 0);
        ProbeResults alone = peers(answer(A).in(0, THREE));
        announced.recordStart(B, 60 * SECOND);

        assertThat(problem(policy, alone, 60)).contains("[b] are starting").doesNotContain("recover");
        assertThat(policy.recover(alone, 69 * SECOND)).isInstanceOf(RecoveryPolicy.Refused.class);
        assertThat(problem(policy, alone, 70)).contains("members recover");
        assertThat(policy.recover(alone, 70 * SECOND)).isInstanceOf(RecoveryPolicy.Proceed.class);
    }

    @Test
    void emptyLogsNeedNoRecoveryUntilTheStartHasFailed() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));

        assertThat(problem(policy, peers(answer(A).in(-1, THREE)), 60))
                .contains("for the first time")
                .doesNotContain("recover");
        assertThat(problem(policy, peers(answer(A).in(-1, THREE)), 120)).contains("members recover");
    }

    @Test
    void aFirstStartNeedsNoRecoveryUnlessDataIsLost() {
        MembershipDecider policy = policy(context(A, 3, LostMajorityPolicy.WAIT));
        ProbeResponseBuilder own = answer(A).in(0, THREE);
        policy.setFirstStart(true);

        assertThat(problem(policy, peers(own), 60)).doesNotContain("recover");
        assertThat(problem(policy, peers(own, answer(B), answer(C)), 61)).contains("members recover");
        policy.setFirstStart(false);
        assertThat(problem(policy, peers(own), 62)).contains("members recover");
    }
}
