package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.Deployment;
import io.concordcache.hibernate.Deployment.Layout;
import io.concordcache.hibernate.EarlyLocks;
import io.concordcache.hibernate.LockCanary;
import io.concordcache.hibernate.PostgresqlServer;
import io.concordcache.hibernate.QuietHibernate;
import io.concordcache.hibernate.SharedServers;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Concurrent moves, edits and deletes of unversioned children on PostgreSQL leave no stale collection. */
@Tag("system")
@ExtendWith(QuietHibernate.class)
class MoveStressIT {
    private static final int ROUNDS = Integer.getInteger("stress.rounds", 60);

    private static PostgresqlServer server;

    private final long seed = Seeds.of("stress.seed", 1);

    @BeforeAll
    static void takeServer() throws IOException {
        server = SharedServers.takePostgresql();
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENTS", "MIXED_RELEASES"})
    void noCollectionIsStale(Layout layout) throws Exception {
        EarlyLocks early = new EarlyLocks();
        try (Deployment deployment = new Deployment(layout, early::countOn).withAwaitedUnlocks();
                MoveWorkload workload = new MoveWorkload(deployment, server.createDatabase())) {
            assertThat(workload.findStaleCollection(seed, ROUNDS)).isEmpty();

            System.out.println(layout + ": " + workload.commits() + " commits, " + workload.checkedHits()
                    + " cached collections compared, " + early.count() + " early locks");
            assertThat(workload.commits()).isGreaterThan(ROUNDS * MoveWorkload.WRITERS / 2);
            assertThat(workload.checkedHits()).isPositive();
            if (layout == Layout.CLIENTS) {
                assertThat(early.count()).as("early locks").isPositive();
            }
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"SINGLE_NODE", "SHARDS"})
    @Tag("long")
    void noCollectionIsStaleInTheOtherLayouts(Layout layout) throws Exception {
        noCollectionIsStale(layout);
    }

    @Test
    @Tag("canary")
    void missingWriteChecksAreDetected() throws Exception {
        try (Deployment deployment = new Deployment(Layout.CLIENTS, LockCanary.NO_CHECKS::on);
                MoveWorkload workload = new MoveWorkload(deployment, server.createDatabase())) {
            assertThat(workload.findStaleCollection(seed, 2_000)).hasValueSatisfying(System.out::println);
        }
    }
}
