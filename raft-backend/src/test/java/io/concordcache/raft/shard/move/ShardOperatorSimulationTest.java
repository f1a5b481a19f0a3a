package io.concordcache.raft.shard.move;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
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

class ShardOperatorSimulationTest {
    private static final long SEEDS = SampleSize.of("concord.shard.seeds", 240);
    private static final long FIRST = Seeds.of("concord.shard.first", 0);

    /** Null if all invariants hold. */
    private static Violation run(ShardOperatorSimulation simulation) {
        try {
            simulation.run();
            return null;
        } catch (Violation e) {
            return e;
        }
    }

    @Test
    @Tag("sampled")
    void noSlotHasTwoOwnersAndNoOtherShardLosesData() throws IOException {
        Map<String, Long> counts = new ConcurrentHashMap<>();
        Map<Long, String> failures = new ConcurrentHashMap<>();
        LongStream.range(FIRST, FIRST + SEEDS).parallel().forEach(seed -> {
            ShardOperatorSimulation simulation = new ShardOperatorSimulation(seed, BrokenRule.NONE, null);
            Violation violation = run(simulation);
            if (violation != null) {
                failures.put(seed, violation.getMessage());
            }
            simulation.cluster.counts.forEach((event, count) -> counts.merge(event, count, Long::sum));
        });
        System.out.println(SEEDS + " seeds: " + new TreeMap<>(counts));
        for (long seed : failures.keySet().stream().sorted().limit(10).toList()) {
            List<String> trace = new ArrayList<>();
            run(new ShardOperatorSimulation(seed, BrokenRule.NONE, trace));
            Files.write(Path.of("target", "shard-operator-" + seed + ".log"), trace);
        }
        assertThat(failures)
                .as("violations by seed; traces are in target/shard-operator-SEED.log")
                .isEmpty();
        if (SEEDS >= 10) {
            assertThat(List.of(
                            "recoveries",
                            "old directories",
                            "new addresses",
                            "full shards",
                            "announcements",
                            "kept writes"))
                    .allMatch(event -> counts.getOrDefault(event, 0L) > 0);
        }
    }

    /** Without the first rule, shards behave as in release 0.3.0. */
    @Tag("slow")
    @ParameterizedTest(name = "{0}")
    @CsvSource({
        "RESTART_SUSPENDS, TWO_OWNERS",
        "ALL_SHARDS_CONFIRM, TWO_OWNERS",
        "NEWER_COPY_WINS, WRONG_ENTRY",
        "HOME_LEARNS_FROM_COPIES, TWO_OWNERS",
        "FORGOTTEN_CACHES_RETURN, NO_OWNER",
        "SHARDS_ANNOUNCE, CONVERGENCE"
    })
    void eachRuleIsNeeded(BrokenRule rule, Violation.Kind expected) {
        assertThat(LongStream.range(0, 500)
                        .mapToObj(seed -> run(new ShardOperatorSimulation(seed, rule, null)))
                        .anyMatch(violation -> violation != null && violation.kind == expected))
                .isTrue();
    }
}
