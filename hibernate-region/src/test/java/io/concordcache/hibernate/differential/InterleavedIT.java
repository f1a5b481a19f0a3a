package io.concordcache.hibernate.differential;

import static org.junit.jupiter.api.Assertions.assertAll;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.hibernate.differential.InterleavedNodes.Mode;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs interleaved transactions beside the previous release, on PostgreSQL, and with every mapping. */
@Tag("system")
@ExtendWith(QuietHibernate.class)
class InterleavedIT {

    record Setup(Layout layout, Mode mode, int rounds) {}

    @Test
    void besideThePreviousRelease() throws Exception {
        try (Deployment deployment = new Deployment(Layout.MIXED_RELEASES)) {
            for (InterleavedModel model : List.of(
                    InterleavedModel.UNVERSIONED, InterleavedModel.JOIN_COLUMN, InterleavedModel.NESTED_CASCADES)) {
                Interleavings.assertNoDifference(deployment, Interleavings.h2(), model, Mode.PLAIN, 5);
            }
        }
    }

    static List<Setup> h2Setups() {
        return List.of(
                new Setup(Layout.SINGLE_NODE, Mode.PLAIN, 25),
                new Setup(Layout.SINGLE_NODE, Mode.QUERY_CACHE, 10),
                new Setup(Layout.CLIENTS, Mode.QUERY_CACHE, 5),
                new Setup(Layout.SINGLE_NODE, Mode.BATCHES, 25),
                new Setup(Layout.SINGLE_NODE, Mode.H2_SNAPSHOT, 10),
                new Setup(Layout.MIXED_RELEASES, Mode.PLAIN, 15),
                new Setup(Layout.MIXED_RELEASES, Mode.QUERY_CACHE, 5));
    }

    @ParameterizedTest
    @MethodSource("h2Setups")
    @Tag("long")
    void eachMappingOnH2(Setup setup) throws Exception {
        runEachMapping(setup, h2Setups(), Interleavings::h2);
    }

    static List<Setup> postgresqlSetups() {
        return List.of(
                new Setup(Layout.CLIENTS, Mode.PLAIN, 10),
                new Setup(Layout.SINGLE_NODE, Mode.REPEATABLE_READ, 10),
                new Setup(Layout.MIXED_RELEASES, Mode.BATCHES, 10));
    }

    @ParameterizedTest
    @MethodSource("postgresqlSetups")
    @Tag("long")
    void eachMappingOnPostgresql(Setup setup) throws Exception {
        runEachMapping(setup, postgresqlSetups(), SharedServers.takePostgresql()::createDatabase);
    }

    private static void runEachMapping(Setup setup, List<Setup> all, Supplier<String> databases) throws Exception {
        Layout layout = setup.layout();
        try (Deployment deployment = new Deployment(layout)) {
            if (layout == Layout.CLIENTS) {
                deployment.withAwaitedUnlocks();
            }
            assertAll(InterleavedModel.selected(all.indexOf(setup), all.size())
                    .<Executable>map(model -> () -> Interleavings.assertNoDifference(
                            deployment, databases.get(), model, setup.mode(), setup.rounds())));
        }
    }
}
