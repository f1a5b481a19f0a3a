package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import io.concordcache.hibernate.differential.ScheduleRunner.Finding;
import io.concordcache.raft.fuzz.Seeds;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * At each isolation level, overlapping transactions read, fail and commit as they do without a cache.
 *
 * <p>The test runs a schedule of two transactions without a cache and with Concord, and compares every read and
 * failure.
 *
 * <p>The canary sets {@code isolation=ignore}. The gate runs one mapping, and {@code tests/run isolation} runs all
 * mappings on each database server.
 */
abstract class IsolationContract extends OutcomeContract {
    private static final long FIRST_SEED = Seeds.of("interleaved.first", 0);

    @ParameterizedTest
    @MethodSource("levels")
    void oneMapping(Mode level) throws Exception {
        compare(Layout.SINGLE_NODE, level, Anomaly.MODEL, 2);
    }

    Stream<Arguments> levelsAndMappings() {
        return levels().stream()
                .flatMap(level -> InterleavedModel.selected(serverIndex() + levels().indexOf(level), levels().size())
                        .map(model -> Arguments.of(level, model)));
    }

    @ParameterizedTest
    @MethodSource("levelsAndMappings")
    @Tag("long")
    void eachMapping(Mode level, InterleavedModel model) throws Exception {
        compare(Layout.SINGLE_NODE, level, model, 10);
    }

    @ParameterizedTest
    @MethodSource("levels")
    @Tag("long")
    void onClients(Mode level) throws Exception {
        compare(Layout.CLIENTS, level, Anomaly.MODEL, 30);
    }

    @ParameterizedTest
    @EnumSource(names = {"REPEATABLE_READ", "SERIALIZABLE"})
    @Tag("canary")
    void anIgnoredLevelIsDetected(Mode level) throws Exception {
        InterleavedModel model = Anomaly.MODEL;
        Map<String, String> canary = Map.of("hibernate.cache.concord.isolation", "ignore");
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE);
                InterleavedNodes nodes =
                        new InterleavedNodes(deployment, createDatabase(level), model, level, canary)) {
            Anomaly anomaly = level == Mode.SERIALIZABLE ? Anomaly.WRITE_SKEW : Anomaly.READ_SKEW;
            assertThat(new IsolationComparison(nodes, model).findDifference(anomaly.schedule()))
                    .isPresent();
        }
    }

    final void compare(Layout layout, Mode level, InterleavedModel model, int defaultRounds) throws Exception {
        int rounds = Integer.getInteger("interleaved.rounds", defaultRounds);
        try (Deployment deployment = new Deployment(layout);
                InterleavedNodes nodes = new InterleavedNodes(deployment, createDatabase(level), model, level)) {
            IsolationComparison comparison = new IsolationComparison(nodes, model);
            boolean expectsHits = level != Mode.READ_UNCOMMITTED && level != Mode.SERIALIZABLE;
            assertNoFinding(
                    model, rounds, comparison::findDifference, () -> !expectsHits || Interleavings.hits(nodes, 0) > 0);
            if (expectsHits) {
                assertThat(Interleavings.hits(nodes, 0)).as("hits of %s", model).isPositive();
            }
        }
    }

    private static void assertNoFinding(
            InterleavedModel model,
            int rounds,
            Function<List<Event>, Optional<Finding>> check,
            BooleanSupplier isCovered) {
        if (model == Anomaly.MODEL) {
            assertThat(Anomaly.values())
                    .allSatisfy(anomaly ->
                            assertThat(check.apply(anomaly.schedule())).isEmpty());
        }
        Seeds.runRounds(
                FIRST_SEED,
                rounds,
                seed -> assertThat(Interleavings.search(
                                model, seed, 1, random -> TransactionPair.round(model, random), check))
                        .isEmpty(),
                isCovered);
    }
}
