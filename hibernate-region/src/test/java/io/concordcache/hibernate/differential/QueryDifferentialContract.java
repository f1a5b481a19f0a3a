package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.QueryRounds.Variation;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The comparison of {@link DifferentialContract}, for {@link QueryRounds}: pages, fetches, and repeated and reordered parameters. The mappings have
 * filters with resolvers and subqueries, views, and triggers. {@code -Ddifferential.models=REGEX} selects mappings.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
abstract class QueryDifferentialContract {
    private static final double MIN_HIT_RATIO = 0.1;

    private Supplier<String> databases;
    private Deployment deployment;

    /** Returns what creates an empty database, and returns its URL. */
    abstract Supplier<String> startDatabase() throws IOException;

    abstract Deployment.Layout layout();

    @BeforeAll
    void start() throws Exception {
        databases = startDatabase();
        deployment = new Deployment(layout());
    }

    @AfterAll
    void stop() throws IOException {
        deployment.close();
    }

    Stream<Model> models() {
        return Stream.of(Model.values())
                .filter(model -> model.isComputed() || model == Model.ONE_TO_MANY || model == Model.MANY_TO_MANY)
                .filter(model -> model.name().matches(System.getProperty("differential.models", ".*")));
    }

    @ParameterizedTest
    @MethodSource("models")
    void generatedQueriesChangeNoAnswer(Model model) {
        try (Comparison comparison =
                new Comparison(model, databases, List.of(deployment.store(0), deployment.store(1)), Map.of())) {
            Seeds.runRounds(
                    Seeds.of("differential.first", getClass().getSimpleName().hashCode() & 0xfffff),
                    Long.getLong("differential.rounds", 1),
                    seed -> assertThat(comparison.findDifference(
                                    seed,
                                    1,
                                    random -> QueryRounds.random(model, EnumSet.allOf(Variation.class), random)))
                            .isEmpty(),
                    () -> comparison.queryHitRatio() > MIN_HIT_RATIO && comparison.hitRatio() > MIN_HIT_RATIO);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %d transactions, %d failed alike, hit ratio %.2f, of queries %.2f%n",
                    model,
                    comparison.transactions(),
                    comparison.failedTransactions(),
                    comparison.hitRatio(),
                    comparison.queryHitRatio());

            assertThat(comparison.queryHitRatio()).isGreaterThan(MIN_HIT_RATIO);
            assertThat(comparison.hitRatio()).isGreaterThan(MIN_HIT_RATIO);
            assertThat(comparison.failedTransactions()).isLessThan(comparison.transactions() / 4);
        }
    }
}
