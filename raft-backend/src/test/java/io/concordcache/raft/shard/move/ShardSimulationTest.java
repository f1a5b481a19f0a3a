package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShardSimulationTest {
    private static final long SEEDS = SampleSize.of("concord.shard.seeds", 240);
    private static final long FIRST = Seeds.of("concord.shard.first", 0);
    private static final int TRACE_LINES = 300;

    /** Null if all invariants hold. */
    private static Violation run(ShardSimulation simulation) {
        try {
            simulation.run();
            return null;
        } catch (Violation e) {
            return e;
        }
    }

    @Test
    @Tag("sampled")
    void theInvariantsHold() {
        Map<String, Long> counts = new ConcurrentHashMap<>();
        LongStream.range(FIRST, FIRST + SEEDS).parallel().forEach(seed -> {
            ShardSimulation simulation = new ShardSimulation(seed, BrokenRule.NONE, null);
            try {
                simulation.run();
            } catch (RuntimeException e) {
                throw new AssertionError("seed " + seed + ": " + e.getMessage() + "\n" + traceOf(seed), e);
            }
            simulation.cluster.counts.forEach((event, count) -> counts.merge(event, count, Long::sum));
        });
        System.out.println(SEEDS + " seeds: " + new TreeMap<>(counts));

        if (SEEDS >= 10) {
            assertThat(counts)
                    .containsKeys(
                            "ATTACHED",
                            "EXPIRED",
                            "crashes",
                            "late steps",
                            "lost logs",
                            "overlapping rounds",
                            "reads",
                            "stored loads");
        }
    }

    private static String traceOf(long seed) {
        List<String> trace = new ArrayList<>();
        assertThatThrownBy(new ShardSimulation(seed, BrokenRule.NONE, trace)::run, "the replay of seed %s", seed);
        return String.join("\n", trace.subList(Math.max(0, trace.size() - TRACE_LINES), trace.size()));
    }

    /** The search starts at a seed that is known to find the violation, and goes on if a change of the simulation has moved it. */
    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "FREEZE_REFUSES_WRITES, WRONG_ENTRY, 0",
        "FENCE_REFUSES_OLD_EPOCHS, NO_OWNER, 280",
        "FENCE_THAWS, NO_OWNER, 16",
        "RELEASE_ONLY_WHILE_FROZEN, WRONG_ENTRY, 5",
        "ACTIVATE_AFTER_ACKNOWLEDGED_RELEASE, STALE_LEASE, 32",
        "RECOVERY_REPEATS_RELEASE, STALE_LEASE, 30",
        "TARGET_CLOCK_PASSES_RELEASE, VERSION, 2",
        "CLEAR_THAWS, WRONG_ENTRY, 9",
        "ACTIVATION_REFUSES_LOADS, STALE_LOAD, 22",
        "LOCKS_MOVE, LOCK, 9"
    })
    void eachRuleIsNeeded(BrokenRule rule, Violation.Kind expected, long firstSeed) {
        long seed = LongStream.range(firstSeed, firstSeed + 500)
                .filter(each -> {
                    Violation violation = run(new ShardSimulation(each, rule, null));
                    return violation != null && violation.kind == expected;
                })
                .findFirst()
                .orElseThrow(() -> new AssertionError("no seed violates " + expected + " without " + rule));

        if (seed != firstSeed) {
            System.out.println(rule + " is now first caught by seed " + seed);
        }
    }
}
