package io.concordcache.hibernate.differential;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs interleaved transactions beside the previous release, on PostgreSQL, and with every mapping. */
@Tag("system")
@ExtendWith(QuietHibernate.class)
class InterleavedIT {
    /**
     * An update by release 0.4.0 caches a row that another transaction has soft-deleted, and leaves a natural id cached
     * that it overwrites.
     */
    private static final Set<InterleavedModel> WRONG_IN_0_4_0 =
            Set.of(InterleavedModel.SOFT_DELETE, InterleavedModel.DELETED_TARGETS, InterleavedModel.CASCADES);

    @Test
    void besideThePreviousRelease() throws Exception {
        try (Deployment deployment = new Deployment(Layout.MIXED_RELEASES)) {
            for (InterleavedModel model : List.of(
                    InterleavedModel.UNVERSIONED, InterleavedModel.JOIN_COLUMN, InterleavedModel.NESTED_CASCADES)) {
                Interleavings.assertNoDifference(deployment, Interleavings.h2(), model, Mode.PLAIN, 5);
            }
        }
    }

    @ParameterizedTest
    @CsvSource({
        "SINGLE_NODE, PLAIN, 25",
        "SINGLE_NODE, QUERY_CACHE, 10",
        "SINGLE_NODE, BATCHES, 25",
        "SINGLE_NODE, REPEATABLE_READ, 10",
        "MIXED_RELEASES, PLAIN, 15",
        "MIXED_RELEASES, QUERY_CACHE, 5",
        "BESIDE_0_4_0, PLAIN, 15",
        "BESIDE_0_4_0_AT_LEVEL_3, QUERY_CACHE, 5"
    })
    @Tag("long")
    void eachMappingOnH2(Layout layout, Mode mode, int rounds) throws Exception {
        runEachMapping(layout, mode, rounds, Interleavings::h2);
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENTS, PLAIN, 10",
        "SINGLE_NODE, REPEATABLE_READ, 10",
        "MIXED_RELEASES, BATCHES, 10",
        "BESIDE_0_4_0, BATCHES, 10"
    })
    @Tag("long")
    void eachMappingOnPostgresql(Layout layout, Mode mode, int rounds, @TempDir Path directory) throws Exception {
        try (PostgresqlServer server = new PostgresqlServer(directory)) {
            runEachMapping(layout, mode, rounds, server::createDatabase);
        }
    }

    private static void runEachMapping(Layout layout, Mode mode, int rounds, Supplier<String> databases)
            throws Exception {
        try (Deployment deployment = new Deployment(layout)) {
            if (layout == Layout.CLIENTS) {
                deployment.withAsyncUnlocks();
            }
            assertAll(InterleavedModel.selected()
                    .filter(model -> !layout.isBeside040() || !WRONG_IN_0_4_0.contains(model))
                    .<Executable>map(model ->
                            () -> Interleavings.assertNoDifference(deployment, databases.get(), model, mode, rounds)));
        }
    }
}
