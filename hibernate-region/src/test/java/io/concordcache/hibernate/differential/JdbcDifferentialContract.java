package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.WithoutReadTimeout;
import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.member.LocalCluster;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.CacheStore;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The comparison of {@link DifferentialContract}, for an application that also writes through JDBC and native SQL: generated statements, procedures and
 * batches, with savepoints and rollbacks. Only the writing node observes the connection. {@code -Ddifferential.models=REGEX} selects mappings.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@ExtendWith(QuietHibernate.class)
@WithoutReadTimeout
abstract class JdbcDifferentialContract {
    private Supplier<String> databases;
    private LocalCluster cluster;
    private CacheStore client;

    /** Returns what creates an empty database, and returns its URL. */
    abstract Supplier<String> startDatabase() throws IOException;

    @BeforeAll
    void start() throws Exception {
        databases = startDatabase();
        cluster = LocalCluster.start(1);
        client = ClientStore.connect(ClientSettings.of("concord", cluster.members()));
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        cluster.close();
    }

    Stream<Model> models() {
        return Model.plain()
                .filter(model -> !model.testsCacheability()
                        && model.name().matches(System.getProperty("differential.models", ".*")));
    }

    private Comparison compare(Model model) throws SQLException {
        return new Comparison(model, databases, List.of(cluster.store("m1"), client), Map.of()).withJdbc();
    }

    @ParameterizedTest
    @MethodSource("models")
    void writesThroughJdbcChangeNoAnswer(Model model) throws SQLException {
        try (Comparison comparison = compare(model)) {
            Seeds.runRounds(
                    Seeds.of("differential.first", getClass().getSimpleName().hashCode() & 0xfffff),
                    Long.getLong("differential.rounds", 1),
                    seed -> assertThat(comparison.findDifference(seed, 1, random -> JdbcWrites.round(model, random)))
                            .isEmpty(),
                    () -> comparison.hitRatio() > 0.1 && comparison.jdbc().effectiveShare() > 0.1);
            System.out.printf(
                    Locale.ROOT,
                    "%s: %d transactions, %d failed alike, hit ratio %.2f, %.2f of the JDBC statements changed rows%n",
                    model,
                    comparison.transactions(),
                    comparison.failedTransactions(),
                    comparison.hitRatio(),
                    comparison.jdbc().effectiveShare());

            assertThat(comparison.hitRatio()).isGreaterThan(0.1);
            assertThat(comparison.jdbc().effectiveShare()).isGreaterThan(0.1);
        }
    }

    @Test
    void aLockAfterTheCommitIsDetected() throws SQLException {
        try (Comparison comparison = compare(Model.ONE_TO_MANY)) {
            comparison.disableShrinking();
            comparison.jdbc().lockAfterCommit();

            assertThat(comparison.findDifference(0, 20, random -> JdbcWrites.round(Model.ONE_TO_MANY, random)))
                    .hasValueSatisfying(report -> assertThat(report.lines()
                                    .filter(line -> line.startsWith("  node "))
                                    .toList()
                                    .getLast())
                            .contains("route=COMMIT,"));
        }
    }
}
