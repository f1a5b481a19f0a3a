package io.concordcache.benchmarks.helpdesk;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.benchmarks.statements.CacheSetup;
import io.concordcache.benchmarks.statements.Run;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs the helpdesk with a tenth of its rows and requests. Some misses depend on timing, so the bound is generous. */
@Tag("slow")
class HelpdeskTest {
    private static final HelpdeskModel HELPDESK = new HelpdeskModel(0.1);

    private static Run uncached;

    @BeforeAll
    static void runWithoutACache() {
        uncached = run(CacheSetup.NONE);
    }

    @ParameterizedTest
    @EnumSource(names = {"TWO_CLIENTS", "AUTOMATIC"})
    void answersCorrectlyAndKeepsResultsAcrossUnrelatedWrites(CacheSetup concord) {
        Run run = run(concord);
        System.out.println(concord + ": " + run.statementsPerRequest() + " statements per request");

        assertThat(run.wrongAnswers(uncached)).isEmpty();
        assertThat(run.statements()).as("%s", run.statementCounts()).isLessThan(uncached.statements() / 2);
    }

    private static Run run(CacheSetup cache) {
        return HELPDESK.run(cache, 5, 1_000);
    }
}
