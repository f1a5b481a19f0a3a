package io.concordcache.hibernate.differential;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.DatabaseServer;
import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Below REPEATABLE READ, compares only writers: without MVCC, a hit answers where a select would wait. */
@Tag("slow")
class DerbyIsolationIT extends OutcomeContract {
    @Override
    int serverIndex() {
        return 5;
    }

    @Override
    DatabaseServer startServer(Path directory) {
        return closeLater(new EmbeddedDerby());
    }

    @Override
    long firstWriterSeed() {
        return 2;
    }

    @Override
    List<Mode> criticalLevels() {
        return List.of(Mode.READ_COMMITTED);
    }

    /** Each select keeps its read locks, which a hit would not take. */
    @ParameterizedTest
    @EnumSource(names = {"REPEATABLE_READ", "SERIALIZABLE"})
    void readsLockAsTheyDoWithoutACache(Mode level) throws Exception {
        try (Deployment deployment = new Deployment(Deployment.Layout.SINGLE_NODE);
                InterleavedNodes nodes =
                        new InterleavedNodes(deployment, createDatabase(level), Anomaly.MODEL, level)) {
            IsolationComparison comparison = new IsolationComparison(nodes, Anomaly.MODEL);
            assertThat(Anomaly.values())
                    .allSatisfy(anomaly -> assertThat(comparison.findDifference(anomaly.schedule()))
                            .isEmpty());
        }
    }

    @Test
    void softDeletesDoNotWaitForReferrers() throws Exception {
        assertHarmless(SelectHazard.SOFT_DELETES_WITH_LOCKED_REFERRERS, Mode.READ_COMMITTED);
    }
}
