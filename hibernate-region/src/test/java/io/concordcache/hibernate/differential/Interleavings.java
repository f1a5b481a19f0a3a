package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import io.concordcache.raft.fuzz.Seeds;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Function;

/** Searches seeded schedules of interleaved transactions for a wrong answer. */
final class Interleavings {
    private Interleavings() {}

    static String h2() {
        return "jdbc:h2:mem:" + UUID.randomUUID() + ";QUERY_CACHE_SIZE=64";
    }

    /** Each mode takes other seeds. */
    static void assertNoDifference(Deployment deployment, String url, InterleavedModel model, Mode mode, int rounds)
            throws SQLException {
        long firstSeed = Seeds.of("interleaved.first", mode.name().hashCode() & 0xfffff);
        try (InterleavedNodes nodes = new InterleavedNodes(deployment, url, model, mode)) {
            Seeds.runRounds(
                    firstSeed,
                    Integer.getInteger("interleaved.rounds", rounds),
                    seed -> assertThat(findDifference(nodes, model, seed, 1))
                            .as("%s", mode)
                            .isEmpty(),
                    () -> hits(nodes, 0) > 0 && hits(nodes, 1) > 0);
            for (int node = 0; node < 2; node++) {
                assertThat(hits(nodes, node))
                        .as("hits of %s on node %d", model, node)
                        .isPositive();
            }
        }
    }

    static long hits(InterleavedNodes nodes, int node) {
        return nodes.get(node).getStatistics().getSecondLevelCacheHitCount();
    }

    /** Runs one round for each seed, and describes the first difference by the fewest events that show it. */
    static Optional<String> findDifference(
            InterleavedNodes nodes, InterleavedModel model, long firstSeed, long rounds) {
        return search(
                model,
                firstSeed,
                rounds,
                random -> Episode.round(model, random),
                events -> ScheduleRunner.run(nodes, events));
    }

    static Random random(InterleavedModel model, long seed) {
        return random(model.name(), seed);
    }

    static Random random(String model, long seed) {
        return new Random(new SplittableRandom(seed).nextLong() ^ model.hashCode());
    }

    static Optional<String> search(
            InterleavedModel model,
            long firstSeed,
            long rounds,
            Function<Random, List<Event>> generator,
            Function<List<Event>, Optional<Finding>> check) {
        return search(model.name(), firstSeed, rounds, generator, check);
    }

    static Optional<String> search(
            String model,
            long firstSeed,
            long rounds,
            Function<Random, List<Event>> generator,
            Function<List<Event>, Optional<Finding>> check) {
        for (long seed = firstSeed; seed < firstSeed + rounds; seed++) {
            Optional<Finding> found = check.apply(generator.apply(random(model, seed)));
            if (found.isPresent()) {
                return Optional.of(model + ", seed " + seed + ":\n" + shrink(check, found.get()));
            }
        }
        return Optional.empty();
    }

    /** Removes ever shorter runs of events while a difference remains. */
    private static Finding shrink(Function<List<Event>, Optional<Finding>> check, Finding found) {
        Finding least = found;
        for (int length = found.events().size() / 2; length > 0; length /= 2) {
            for (int end = least.events().size() - 1;
                    end >= length;
                    end = Math.min(end - length, least.events().size())) {
                List<Event> fewer = new ArrayList<>(least.events());
                fewer.subList(end - length, end).clear();
                least = check.apply(fewer).orElse(least);
            }
        }
        return least.equals(found) ? least : shrink(check, least);
    }
}
