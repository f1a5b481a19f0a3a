package io.concordcache.raft.membership;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class VoterPolicyTest {
    private static final long AWAY = 60_000;
    private final VoterPolicy policy = new VoterPolicy(3, Duration.ofMillis(AWAY));
    private final Map<Member, VoterPolicy.FollowerStatus> seen = new HashMap<>();

    private static Member member(String id) {
        return new Member(id, id, 1);
    }

    private static List<Member> members(String ids) {
        return ids.isEmpty()
                ? List.of()
                : Arrays.stream(ids.split(" ")).map(VoterPolicyTest::member).toList();
    }

    private static Membership seats(String voters, String replicas) {
        return new Membership(members(voters), members(replicas));
    }

    private void silent(String id, long millis) {
        seen.put(member(id), new VoterPolicy.FollowerStatus(millis, 5));
    }

    private VoterPolicy.FollowerStatus seen(Member member) {
        return seen.getOrDefault(member, new VoterPolicy.FollowerStatus(0, 10));
    }

    private Membership next(Membership now) {
        return policy.next(now, now.voters().get(0), this::seen);
    }

    private Membership without(String leaving, Membership now) {
        return policy.without(member(leaving), now, now.voters().get(0), this::seen);
    }

    @Test
    void learnersArePromotedUntilThereAreEnoughVoters() {
        assertThat(next(seats("a", "b c d"))).isEqualTo(seats("a b", "c d"));
        assertThat(next(seats("a b", "c d"))).isEqualTo(seats("a b c", "d"));
        assertThat(next(seats("a b c", "d"))).isNull();
    }

    @Test
    void theLearnerWithTheLongestLogIsPromotedFirst() {
        seen.put(member("b"), new VoterPolicy.FollowerStatus(0, 8));
        assertThat(next(seats("a x", "b c"))).isEqualTo(seats("a x c", "b"));
        silent("c", 5_000);
        assertThat(next(seats("a x", "b c"))).isEqualTo(seats("a x b", "c"));
    }

    @Test
    void anUnreachableVoterIsReplacedAfterTheTimeout() {
        silent("b", AWAY - 1);
        assertThat(next(seats("a b c", "d"))).isNull();
        silent("b", AWAY);
        assertThat(next(seats("a b c", "d"))).isEqualTo(seats("a c d", ""));
    }

    @Test
    void noVoterIsRemovedWithoutAReplacement() {
        silent("b", 10 * AWAY);
        assertThat(next(seats("a b c", ""))).isNull();
        silent("d", AWAY / 2);
        assertThat(next(seats("a b c", "d"))).isNull();
    }

    @Test
    void unreachableLearnersAreRemoved() {
        silent("d", AWAY);
        assertThat(next(seats("a b c", "d e"))).isEqualTo(seats("a b c", "e"));
    }

    @Test
    void surplusUnreachableVotersAreRemoved() {
        silent("c", AWAY);
        assertThat(next(seats("a b c d e", "f"))).isEqualTo(seats("a b d e", "f"));
    }

    @Test
    void aLearnerReplacesALeavingVoter() {
        assertThat(without("b", seats("a b c", "d e"))).isEqualTo(seats("a c d", "e"));
        assertThat(without("d", seats("a b c", "d e"))).isEqualTo(seats("a b c", "e"));
    }

    @Test
    void theLastMembersLeaveOneByOne() {
        assertThat(without("c", seats("a b c", ""))).isEqualTo(seats("a b", ""));
        assertThat(without("b", seats("a b", ""))).isEqualTo(seats("a", ""));
        assertThat(without("b", seats("a b", "c"))).isEqualTo(seats("a", "c"));
        assertThat(without("a", seats("a", "c"))).isEqualTo(seats("a c", ""));
        assertThat(without("a", seats("a", ""))).isEqualTo(seats("a", ""));
    }

    /** Two of three have stopped with their data on disk; the second leaves so that the first can continue alone. */
    @Test
    void theRemainingVotersKeepAQuorum() {
        silent("c", 5_000);
        assertThat(without("b", seats("a b c", ""))).isEqualTo(seats("a", ""));
        assertThat(without("b", seats("a b c d e", ""))).isEqualTo(seats("a c d e", ""));
    }

    /** Otherwise the unreachable voter might be needed for a quorum once this one has left. */
    @Test
    void noVoterLeavesBeforeReachabilityIsKnown() {
        seen.put(member("c"), new VoterPolicy.FollowerStatus(700, -1));
        assertThat(without("b", seats("a b c", ""))).isNull();
        seen.put(member("c"), new VoterPolicy.FollowerStatus(1_000, -1));
        assertThat(without("b", seats("a b c", ""))).isEqualTo(seats("a", ""));
    }

    /** Whichever members join, leave or fall silent, none is lost or listed twice, and the changes terminate. */
    @Test
    @Tag("sampled")
    void everySequenceOfChangesTerminates() {
        for (long seed = Seeds.of(1); seed <= Seeds.of(5_000); seed++) {
            Random random = new Random(seed);
            seen.clear();
            List<Member> voters = new ArrayList<>(members("a"));
            List<Member> replicas = new ArrayList<>();
            for (Member member : members("b c d e f g h i")) {
                (random.nextInt(3) == 0 ? voters : replicas).add(member);
                seen.put(member, new VoterPolicy.FollowerStatus(random.nextInt(2) * AWAY, random.nextInt(5)));
            }
            Membership now = new Membership(voters, replicas);
            int changes = 0;
            for (Membership next = next(now); next != null; next = next(now)) {
                assertThat(next.all())
                        .as("seed %d", seed)
                        .doesNotHaveDuplicates()
                        .isSubsetOf(now.all());
                assertThat(next.voters()).as("seed %d", seed).contains(member("a"));
                assertThat(next.voters().size())
                        .as("seed %d", seed)
                        .isLessThanOrEqualTo(Math.max(3, now.voters().size()));
                now = next;
                assertThat(++changes).as("seed %d", seed).isLessThan(20);
            }
            long answering = now.all().stream()
                    .filter(member -> seen(member).isResponsive())
                    .count();
            long voting = now.voters().stream()
                    .filter(member -> seen(member).isResponsive())
                    .count();
            assertThat(voting).as("seed %d", seed).isGreaterThanOrEqualTo(Math.min(answering, 2));
        }
    }
}
