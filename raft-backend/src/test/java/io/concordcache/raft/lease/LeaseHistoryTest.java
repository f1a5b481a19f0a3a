package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.history.Checker;
import io.concordcache.raft.history.Recorder;
import io.concordcache.raft.history.Rules;
import io.concordcache.raft.history.Verdict;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks histories of the {@link LeaseSimulation} with a black-box linearizability checker. Its verdict must agree with
 * that of the simulation, which knows the order of the writes.
 */
@Tag("sampled")
class LeaseHistoryTest {
    private static final long SEEDS = SampleSize.of("history.seeds", 100_000) / 400;
    private static final long CANARY_SEEDS = 3_000;

    private int ops;

    /** Returns the violation in this seed's history, or an empty string. */
    private String judge(long seed, LeaseSimulation simulation) {
        simulation.recorder = new Recorder();
        String violation = simulation.run();
        Verdict verdict = Checker.check(simulation.recorder.ops(), Rules.STRICT);
        ops += simulation.recorder.ops().size();
        String what = "seed " + seed + ": " + violation + "\n" + verdict;
        assertThat(verdict.isViolation()).as(what).isEqualTo(!violation.isEmpty());
        assertThat(verdict.isOk()).as(what).isEqualTo(violation.isEmpty());
        return verdict.why();
    }

    private void assertCaught(LongFunction<LeaseSimulation> broken) {
        for (long seed = 1; seed <= CANARY_SEEDS; seed++) {
            String why = judge(seed, broken.apply(seed));
            if (!why.isEmpty()) {
                System.out.println("caught by seed " + seed + ": " + why);
                return;
            }
        }
        throw new AssertionError("not caught in " + CANARY_SEEDS + " seeds");
    }

    @Test
    void everyHistoryIsLinearizable() {
        for (long seed = Seeds.of(1); seed <= Seeds.of(SEEDS); seed++) {
            assertThat(judge(seed, new LeaseSimulation(seed))).isEmpty();
        }
        System.out.println(SEEDS + " histories of " + ops + " operations are linearizable");
        assertThat(ops).isGreaterThan((int) SEEDS * 100);
    }

    @Test
    void everyHistoryWithNearCachesIsLinearizable() {
        for (long seed = Seeds.of(1); seed <= Seeds.of(SEEDS); seed++) {
            assertThat(judge(seed, new SubLeaseSimulation(seed))).isEmpty();
        }
        System.out.println(SEEDS + " histories of " + ops + " operations with copies are linearizable");
        assertThat(ops).isGreaterThan((int) SEEDS * 100);
    }

    @Test
    void writesThatDoNotWaitForClientsAreCaught() {
        assertCaught(seed -> new SubLeaseSimulation(seed) {
            @Override
            long confirmed(Server server, int matched) {
                return Long.MAX_VALUE;
            }
        });
    }

    @Test
    void writesThatDoNotWaitForHoldersAreCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            long matching(long known) {
                return Long.MAX_VALUE;
            }
        });
    }

    @Test
    void plainReadsOfAReplicaAreCaught() {
        assertCaught(seed -> new LeaseSimulation(seed) {
            @Override
            boolean mayRead(SimulatedMember member, int key, long at) {
                return true;
            }

            @Override
            boolean isSettled(SimulatedMember member, int key) {
                return true;
            }
        });
    }
}
