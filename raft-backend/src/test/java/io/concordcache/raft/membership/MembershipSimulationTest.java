package io.concordcache.raft.membership;

import static io.concordcache.raft.membership.ProbeResponseBuilder.context;
import static io.concordcache.raft.membership.ProbeResponseBuilder.peers;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.membership.MembershipSimulation.BrokenPromise;
import io.concordcache.raft.membership.Violation.Kind;
import io.concordcache.raft.store.Member;
import io.concordcache.raft.wire.ClusterId;
import io.concordcache.raft.wire.Envelope;
import io.concordcache.raft.wire.Response.ProbeResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

@Tag("sampled")
class MembershipSimulationTest {
    private static final long SEEDS = SampleSize.of("concord.membership.seeds", 1_000);
    private static final long FIRST = Seeds.of("concord.membership.first", 0);

    /** Null if all invariants hold. */
    private static Violation run(MembershipSimulation simulation) {
        try {
            simulation.run();
            return null;
        } catch (Violation e) {
            return e;
        }
    }

    @Test
    void theInvariantsHold() {
        LongAdder unannounced = new LongAdder();
        LongAdder bootstrappedAgain = new LongAdder();
        LongStream.range(FIRST, FIRST + SEEDS).parallel().forEach(seed -> {
            MembershipSimulation simulation =
                    new MembershipSimulation(seed, new SimulatedPolicies(), BrokenPromise.NONE, null);
            Violation violation = run(simulation);
            if (violation != null && violation.kind == Kind.UNANNOUNCED_CLUSTER) {
                unannounced.increment();
            } else if (violation != null) {
                List<String> trace = new ArrayList<>();
                var _ = run(new MembershipSimulation(seed, new SimulatedPolicies(), BrokenPromise.NONE, trace));
                throw new AssertionError(
                        "seed " + seed + ": " + violation.getMessage() + "\n" + String.join("\n", trace));
            }
            bootstrappedAgain.add(simulation.cluster.history.clusters > 1 ? 1 : 0);
        });
        System.out.println(SEEDS + " seeds, " + unannounced + " of them ended early with an unannounced cluster");

        assertThat(unannounced.sum()).as("runs that ended early").isLessThanOrEqualTo(2 + SEEDS / 100);
        assertThat(bootstrappedAgain.sum()).as("runs with a second bootstrap").isGreaterThanOrEqualTo(SEEDS / 20);
    }

    /** The search starts at a seed that is known to find the violation, and goes on if a change of the simulation has moved it. */
    private static boolean finds(SimulatedPolicies rules, BrokenPromise broken, Set<Kind> kinds, long firstSeed) {
        return LongStream.range(firstSeed, firstSeed + 20_000).anyMatch(seed -> {
            Violation violation = run(new MembershipSimulation(seed, rules, broken, null));
            return violation != null && kinds.contains(violation.kind);
        });
    }

    @Tag("slow")
    @ParameterizedTest
    @CsvSource({"TWO_INSTANCES_OF_A_NAME, 37", "LOST_DIRECTORY_RETURNS, 902"})
    void startEmptyIsUnsafeIfEitherAssumptionIsViolated(BrokenPromise broken, long firstSeed) {
        assertThat(finds(new SimulatedPolicies(), broken, Set.of(Kind.SECOND_CLUSTER, Kind.STALE_READ), firstSeed))
                .isTrue();
    }

    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @MethodSource("canaries")
    void eachRuleIsNeeded(String without, Kind expected, long firstSeed, SimulatedPolicies rules) {
        assertThat(finds(rules, BrokenPromise.NONE, Set.of(expected), firstSeed))
                .isTrue();
    }

    static Stream<Arguments> canaries() {
        return Stream.of(
                Arguments.of("a member forgets its cluster", Kind.FORGOT_CLUSTER, 767, new SimulatedPolicies() {
                    @Override
                    Decision decide(
                            MembershipDecider policy,
                            MemberContext context,
                            ProbeResults peers,
                            boolean hasGroup,
                            long now) {
                        Decision decision = super.decide(policy, context, peers, hasGroup, now);
                        return decision instanceof Decision.Retire retire
                                ? new Decision.Retire(retire.why(), retire.next(), retire.position(), null)
                                : decision;
                    }
                }),
                Arguments.of("a leader does not announce itself", Kind.SECOND_CLUSTER, 1436, new SimulatedPolicies() {
                    @Override
                    boolean hearsIntroductions() {
                        return false;
                    }
                }),
                Arguments.of("a replica never doubts its leader", Kind.STUCK_AFTER_PAUSE, 709, new SimulatedPolicies() {
                    @Override
                    Duration leaderTimeout(boolean isVoter) {
                        return isVoter ? super.leaderTimeout(true) : Duration.ofDays(1);
                    }
                }),
                Arguments.of("a read counts addresses", Kind.STALE_READ, 109, new SimulatedPolicies() {
                    @Override
                    boolean reportsPosition(
                            Member self, ClusterId own, Membership now, Member reader, Envelope envelope) {
                        return now.find(self.id()) != null;
                    }
                }),
                Arguments.of("a recovery counts replicas as voters", Kind.RECOVERY_FAILED, 68, new SimulatedPolicies() {
                    @Override
                    RecoveryPolicy.Outcome recover(ProbeResults peers, boolean isElectionStalled) {
                        ProbeResult own = peers.own();
                        return peers.reachableIds(Membership.of(own)).size()
                                        > own.all().size() / 2
                                ? new RecoveryPolicy.Refused("more than half of the members run")
                                : super.recover(peers, isElectionStalled);
                    }
                }),
                Arguments.of("only seeds are asked", Kind.STUCK_IN_SCALING, 38, new SimulatedPolicies() {
                    @Override
                    List<Member> referrals(Collection<ProbeResult> answers, Set<String> asked) {
                        return List.of();
                    }

                    @Override
                    boolean hearsIntroductions() {
                        return false;
                    }
                }),
                Arguments.of("a stop is taken for scaling down", Kind.NO_QUORUM_OF_DISKS, 629, new SimulatedPolicies() {
                    @Override
                    ShutdownPolicy.Change shutdown(
                            Member self, boolean hasDisk, Membership now, Set<String> answering) {
                        boolean isNeeded =
                                !now.isQuorum(voter -> !voter.equals(self) && answering.contains(voter.id()));
                        return super.shutdown(self, hasDisk && !isNeeded, now, answering);
                    }
                }));
    }
}
