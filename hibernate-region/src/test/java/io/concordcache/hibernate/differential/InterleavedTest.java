package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.EarlyLocks;
import io.concordcache.hibernate.LockCanary;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Interleaved transactions leave nothing stale in the cache. {@link InterleavedIT} has all mappings and more seeds.
 *
 * <p>Other transactions write, and readers warm the cache, between the steps of a transaction and just before its
 * statements. {@code tests/run interleaved} runs many seeds, also on PostgreSQL. Like {@code tests/run move-stress}, it
 * also runs beside earlier releases, and must detect a {@code LockCanary}. On clients, one node has
 * {@code await-unlock=true}. See docs/faults.md.
 */
@Tag("slow")
@ExtendWith(QuietHibernate.class)
class InterleavedTest {
    private static final int ROUNDS = 2;

    @ParameterizedTest
    @CsvSource({
        "UNVERSIONED, PLAIN",
        "UNVERSIONED, H2_SNAPSHOT",
        "DYNAMIC_UPDATE, QUERY_CACHE",
        "COMPOSITE_KEYS, BATCHES",
        "NESTED_CASCADES, PLAIN",
        "INVERSE_BAGS, BATCHES",
        "HIDDEN_ELEMENTS, PLAIN",
        "JOIN_COLUMN, PLAIN"
    })
    void onASingleNode(InterleavedModel model, Mode mode) throws Exception {
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE)) {
            Interleavings.assertNoDifference(deployment, Interleavings.h2(), model, mode, ROUNDS);
        }
    }

    @Test
    void onClients() throws Exception {
        EarlyLocks early = new EarlyLocks();
        try (Deployment deployment = new Deployment(Layout.CLIENTS, early::countOn).withAwaitedUnlocks()) {
            for (InterleavedModel model : List.of(InterleavedModel.UNVERSIONED, InterleavedModel.TWO_OWNING_SIDES)) {
                Interleavings.assertNoDifference(deployment, Interleavings.h2(), model, Mode.BATCHES, ROUNDS);
            }
        }
        assertThat(early.count()).as("early locks").isPositive();
    }

    @ParameterizedTest
    @Tag("canary")
    @EnumSource
    void aWeakenedLockIsDetected(LockCanary canary) throws Exception {
        InterleavedModel model = InterleavedModel.UNVERSIONED;
        try (Deployment deployment = new Deployment(Layout.SINGLE_NODE, canary::on);
                InterleavedNodes nodes = new InterleavedNodes(deployment, Interleavings.h2(), model, Mode.PLAIN)) {
            assertThat(Interleavings.findDifference(nodes, model, 0, 200)).hasValueSatisfying(report -> {
                assertThat(report).contains("without a cache: Basket");
                assertThat(report.lines()).hasSizeLessThan(20);
            });
        }
    }
}
