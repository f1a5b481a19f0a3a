package io.concordcache.benchmarks.ordinary;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Response;
import io.concordcache.benchmarks.statements.Run;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * What writes cost on an ordinary mapping, compared with the cheapest Ehcache setup that answers correctly.
 *
 * <p>The test runs a whole workload, on H2, PostgreSQL, MariaDB and MySQL.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class OrdinaryContract {
    /** The database check runs every few seconds, whatever the requests are. */
    private static final Predicate<String> IS_PERIODIC =
            Pattern.compile("pg_catalog|information_schema|@@server_id|_lock").asPredicate();

    /** Set by the subclass before all tests. */
    OrdinaryComparison comparison;

    @ParameterizedTest
    @CsvSource({"SINGLE_NODE, 1", "SINGLE_NODE, 5", "CLIENT, 1", "CLIENT, 5"})
    void answersCorrectlyWithAtMostAQuarterMoreSqlThanEhcache(CacheSetup concord, int writePercent) {
        Run ehcache = comparison.run(CacheSetup.EHCACHE_MANUAL, writePercent);
        Run run = comparison.run(concord, writePercent);
        System.out.println(concord + ", " + writePercent + " % writes: " + run.statements() + " statements, Ehcache "
                + ehcache.statements() + ", no cache "
                + comparison.run(CacheSetup.NONE, writePercent).statements());

        assertThat(comparison.wrongAnswers(CacheSetup.EHCACHE_MANUAL, writePercent))
                .isEmpty();
        assertThat(comparison.wrongAnswers(concord, writePercent)).isEmpty();
        long checks = run.mix().stream()
                .flatMap(each -> each.statements().stream())
                .filter(IS_PERIODIC.or(OrdinaryContract::isCheck))
                .count();
        assertThat(run.statements() - checks)
                .as("Concord ran %s%nEhcache ran %s", run.statementCounts(), ehcache.statementCounts())
                .isLessThanOrEqualTo(ehcache.statements() * 5 / 4);
    }

    /** Ehcache has no such statement, and writes stale hits back. */
    private static boolean isCheck(String sql) {
        return sql.startsWith("select c0.");
    }

    @ParameterizedTest
    @CsvSource({"SINGLE_NODE, 1", "SINGLE_NODE, 5", "CLIENT, 1", "CLIENT, 5"})
    void aRequestThatChecksItsHitsRunsNoMoreSqlThanWithoutACache(CacheSetup concord, int writePercent) {
        List<Response> cached = comparison.run(concord, writePercent).mix();
        List<Response> uncached = comparison.run(CacheSetup.NONE, writePercent).mix();
        assertThat(IntStream.range(0, cached.size())
                        .filter(i -> cached.get(i).statements().stream().anyMatch(OrdinaryContract::isCheck)))
                .isNotEmpty()
                .allSatisfy(i -> assertThat(cached.get(i).statements())
                        .filteredOn(IS_PERIODIC.negate())
                        .hasSizeLessThanOrEqualTo(uncached.get(i).statements().size()));
    }

    @ParameterizedTest
    @CsvSource({"SINGLE_NODE, 1", "SINGLE_NODE, 5", "CLIENT, 1", "CLIENT, 5"})
    void aWarmPageNeedsNoSql(CacheSetup concord, int writePercent) {
        assertThat(comparison.run(concord, writePercent).warm())
                .isNotEmpty()
                .flatMap(Response::statements)
                .filteredOn(IS_PERIODIC.negate())
                .isEmpty();
    }

    @Test
    void countsStatementsOfEveryUncachedRequest() {
        assertThat(comparison.run(CacheSetup.NONE, 1).mix())
                .hasSize(2000)
                .noneMatch(response -> response.statements().isEmpty());
    }
}
