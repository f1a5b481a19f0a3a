package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.fuzz.Rotation;
import io.concordcache.raft.fuzz.SampleSize;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.store.CacheStore;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.stream.Stream;
import org.hibernate.SessionFactory;
import org.hibernate.stat.Statistics;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * With the cache, an application gets the same answers and stores the same rows as without it.
 *
 * <p>The test runs the same random transactions, one at a time, without a cache and through two session factories that
 * share Concord. It compares every result and the final rows, and shrinks a failure to a few steps.
 * {@code -Ddifferential.omit} leaves out the named operations.
 *
 * <p>Each mapping of {@code Model} runs on a single node. The fully cacheable mappings also run on members and clients
 * with H2, and on a member and a client with PostgreSQL, where plain SQL and an application without a cache write too.
 * The gate runs a sixth of these mappings in each of the three deployments, and the long tier can run all in each.
 * {@code tests/run differential} runs over 100,000 transactions, a third with each Hibernate version.
 *
 * <p>{@code Probes} adds each query shape, stored procedure, hint and history read, and {@code Rollbacks} adds edits in
 * place and early commits. Two mappings have values and ids with transient and inherited fields; {@code LostFieldsTest}
 * puts such values into each kind of attribute and key.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
abstract class DifferentialContract {
    private static final double MIN_HIT_RATIO = 0.1;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private List<? extends CacheStore> stores;

    /** Starts the stores of the two nodes. */
    abstract List<? extends CacheStore> startStores() throws Exception;

    String createDatabase() {
        return "jdbc:h2:mem:" + UUID.randomUUID();
    }

    Map<String, ?> settings(Model model) {
        return Map.of();
    }

    Stream<Model> models() {
        return Model.plain().filter(model -> !model.testsCacheability());
    }

    /** Returns the mappings that get random transactions in this run. */
    abstract Stream<Model> selectedModels();

    /** Returns this deployment's share of the mappings, and those with probes. */
    final Stream<Model> share(int deployment, int deployments) {
        List<Model> share = Rotation.share(models().toList(), deployment, deployments);
        return models().filter(model -> share.contains(model) || probes(model));
    }

    /** Returns whether the gate may run a single round, which must have enough hits. */
    boolean isSampled(Model model) {
        return model != Model.UNCACHED_PARENT;
    }

    /** Returns whether rounds of {@link Probes} follow the random transactions. */
    boolean probes(Model model) {
        return model == Model.BAGS;
    }

    final <T extends AutoCloseable> T closeLater(T resource) {
        opened.push(resource);
        return resource;
    }

    @BeforeAll
    void start() throws Exception {
        stores = startStores();
    }

    @AfterAll
    void stop() throws Exception {
        while (!opened.isEmpty()) {
            opened.pop().close();
        }
    }

    @ParameterizedTest
    @MethodSource("selectedModels")
    void theCacheChangesNoAnswer(Model model) {
        long rounds =
                isSampled(model) ? SampleSize.of("differential.rounds", 2) : Long.getLong("differential.rounds", 2);
        long firstSeed = firstSeed();
        try (Comparison comparison = new Comparison(model, this::createDatabase, stores, settings(model))) {
            Seeds.runRounds(
                    firstSeed,
                    rounds,
                    seed -> assertThat(comparison.findDifference(seed, 1)).isEmpty(),
                    () -> (model.testsCacheability() || comparison.hitRatio() > MIN_HIT_RATIO)
                            && comparison.failedTransactions() < comparison.transactions() / 4);
            long transactions = comparison.transactions();

            System.out.printf(
                    Locale.ROOT,
                    "%s: %d transactions, %d failed alike, hit ratio %.2f, %d query hits%n",
                    model,
                    transactions,
                    comparison.failedTransactions(),
                    comparison.hitRatio(),
                    comparison.sum(Statistics::getQueryCacheHitCount));
            if (!model.testsCacheability()) {
                assertThat(comparison.hitRatio()).isGreaterThan(MIN_HIT_RATIO);
            }
            assertThat(comparison.failedTransactions()).isLessThan(transactions / 4);

            if (probes(model)) {
                assertThat(comparison.findDifference(
                                firstSeed, (rounds + 1) / 2, random -> Probes.random(model, random)))
                        .isEmpty();
            }
        }
    }

    /** The long tier takes all. */
    Stream<Model> modelsForRollbacks() {
        return models().filter(model -> System.getProperty("differential.rounds") != null
                || model == Model.MUTABLE_VALUES
                || model == Model.ONE_TO_MANY);
    }

    @ParameterizedTest
    @MethodSource("modelsForRollbacks")
    void editsAndEarlyCommitsChangeNoAnswer(Model model) {
        try (Comparison comparison = new Comparison(model, this::createDatabase, stores, settings(model))) {
            assertThat(comparison.findDifference(firstSeed(), 1, random -> Rollbacks.random(model, random)))
                    .isEmpty();
        }
    }

    /** Each subclass takes other seeds. */
    private long firstSeed() {
        return Seeds.of("differential.first", getClass().getSimpleName().hashCode() & 0xfffff);
    }

    Stream<Model> modelsWithoutConstraints() {
        return models().filter(model -> model == Model.ELEMENTS || model.hasHistory());
    }

    /** An operation that always fails would fail alike on both sides, and test nothing. */
    @ParameterizedTest
    @MethodSource("modelsWithoutConstraints")
    void eachProbeSucceedsWithoutACache(Model model) {
        String url = createDatabase();
        try (SessionFactory factory = model.open(url, Comparison.NO_CACHE)) {
            NativeCalls.createProcedure(url);
            for (Script script : Probes.random(model, new Random(0))) {
                assertThat(ScriptRunner.run(factory, script))
                        .as("%s", script)
                        .noneMatch(result -> result.startsWith(ScriptRunner.FAILED));
            }
        }
    }
}
