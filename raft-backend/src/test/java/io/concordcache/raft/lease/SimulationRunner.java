package io.concordcache.raft.lease;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.LongStream;

/** Runs a {@link LeaseSimulation} over a range of seeds. */
final class SimulationRunner {
    private static final long CANARY_SEEDS = 3_000;

    private SimulationRunner() {}

    /**
     * Runs the seeds in parallel, and returns one line per violation.
     *
     * @param onFinished receives each finished simulation, on any thread
     */
    static <S extends LeaseSimulation> String violations(
            long firstSeed, long seeds, LongFunction<S> factory, Consumer<S> onFinished) {
        return LongStream.range(firstSeed, firstSeed + seeds)
                .parallel()
                .mapToObj(seed -> {
                    S simulation = factory.apply(seed);
                    String violation = simulation.run();
                    onFinished.accept(simulation);
                    return violation.isEmpty() ? "" : "seed " + seed + ": " + violation + "\n";
                })
                .reduce("", String::concat);
    }

    /** Asserts that some seed reveals a violation in a simulation with a deliberately broken protocol. */
    static void assertCaught(LongFunction<? extends LeaseSimulation> broken) {
        assertCaught(1, broken);
    }

    /** For a rare violation: begins the search at the seed that revealed it last, to save time. */
    static void assertCaught(long firstSeed, LongFunction<? extends LeaseSimulation> broken) {
        long caught = LongStream.range(firstSeed, firstSeed + CANARY_SEEDS)
                .filter(seed -> !broken.apply(seed).run().isEmpty())
                .findFirst()
                .orElse(0);
        System.out.println("caught by seed " + caught);
        assertThat(caught).isPositive();
    }
}
