package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.PreviousRelease;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.hibernate.differential.QueryRounds.Variation;
import io.concordcache.hibernate.jdbc.JdbcObserver;
import io.concordcache.hibernate.stress.Database;
import io.concordcache.raft.member.LocalCluster;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@link QueryRounds} finds the wrong answers of release 0.7.0, which relied on Hibernate's query keys and query spaces, and ignored triggers. */
@Tag("system")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
class QueryDifferentialCanaryIT {
    private static final int ROUNDS = 5;

    private Supplier<String> databases;
    private PreviousRelease release;
    private LocalCluster cluster;

    @BeforeAll
    void start() throws Exception {
        databases = SharedServers.take(Database.POSTGRESQL)::createDatabase;
        release = new PreviousRelease("0.7.0");
        cluster = LocalCluster.startUnfinalized(1);
    }

    @AfterAll
    void stop() throws Exception {
        release.close();
        cluster.close();
    }

    private Comparison compare(Model model) {
        return new Comparison(model, databases, Map.of(), (_, settings) -> {
            settings.remove(JdbcObserver.PROPERTY);
            return release.open(cluster, settings, model.entities().toArray(Class<?>[]::new));
        });
    }

    @ParameterizedTest
    @CsvSource({
        "ONE_TO_MANY, PAGE",
        "ONE_TO_MANY, PARAMETER_ORDER",
        "RESOLVED_FILTER, FILTER",
        "SUBQUERY_FILTER, ARGUMENTS",
        "VIEWS, ARGUMENTS",
        "TRIGGERS, ARGUMENTS"
    })
    void aWrongAnswerIsFound(Model model, Variation variation) {
        try (Comparison comparison = compare(model)) {
            assertThat(comparison.findDifference(
                            0, ROUNDS, random -> QueryRounds.random(model, Set.of(variation), random)))
                    .hasValueSatisfying(System.out::println);
        }
    }

    /** So the differences above are due to the variation or the mapping. */
    @ParameterizedTest
    @CsvSource("ONE_TO_MANY, ARGUMENTS")
    void otherQueriesAreRight(Model model, Variation variation) {
        try (Comparison comparison = compare(model)) {
            assertThat(comparison.findDifference(0, 1, random -> QueryRounds.random(model, Set.of(variation), random)))
                    .isEmpty();
        }
    }
}
