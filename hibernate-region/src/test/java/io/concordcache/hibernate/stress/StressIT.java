package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.stress.FaultyStore.Canary;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.hibernate.stress.StressCluster.Fault;
import io.concordcache.raft.fuzz.Seeds;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Four applications read and write at random on one database and one cache, while they are killed, suspended and
 * partitioned from each other (but not from the database), their clocks jump and their calls fail. Every read must
 * match a state of the database. Needs root and {@code ip} for the partitions.
 *
 * <p>Three applications are members and one is a client; two of them have {@code await-unlock=true}. They read by id,
 * natural id, query, collection and refresh. They write through ordinary and stateless sessions and with bulk and
 * native statements, including rollbacks and failing statements. A read must return a state that the database had
 * during that read, or at REPEATABLE READ during its session. A {@link KeyWorker} adds queries by key, on two layouts.
 *
 * <p>Applications are killed at random times, between the steps of a transaction (soft lock, commit, unlock), and with
 * a lock or an unlock in flight. Partitions apply in either direction, and wall clocks jump by up to an hour.
 *
 * <p>The test must detect five canaries: one omits the soft locks, one commits before its lock is acknowledged, one
 * relies on an expired standing lock, one accepts late loads, and one sets {@code replica-lag=0s}. The gate runs 30
 * seconds on PostgreSQL. The long tier runs the canaries, restarts of a server without a disk, a lagging replica, and
 * MySQL and PostgreSQL in turn. See docs/faults.md.
 */
@Tag("system")
class StressIT {
    private static final long SECONDS = Long.getLong("stress.seconds", 30);
    private static final long CANARY_SECONDS = 600;
    private static final long CANARY_PERIOD_MILLIS = 5_000;
    private static final int MAX_FAULT_FREE_MILLIS = 5_000;
    private static final List<Fault> CRASHES =
            List.of(Fault.DIE_LOCKED, Fault.DIE_LOCK_SENT, Fault.DIE_COMMITTED, Fault.DIE_UNLOCK_SENT);
    private static final List<Fault> HOLDER_FAULTS =
            List.of(Fault.DIE_COMMITTED, Fault.CUT, Fault.DIE_LOCKED, Fault.STOP, Fault.CLOCK, Fault.FAILING);

    private final long seed = Seeds.of("stress.seed", 1);
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @TempDir
    private Path databaseDirectory;

    static List<Database> databases() {
        String which = System.getProperty("stress.database", "postgresql");
        return List.of(Database.valueOf(which.toUpperCase(Locale.ROOT)));
    }

    @ParameterizedTest
    @MethodSource("databases")
    void noReadIsStale(Database database) throws Exception {
        assertNoStaleRead(database, Workload.HIBERNATE);
    }

    @Test
    @Tag("long")
    void noReadIsStaleBesideALaggingReplica() throws Exception {
        StressCluster applications = assertNoStaleRead(Database.POSTGRESQL, Workload.WITH_REPLICA);
        assertThat(statistics(applications).get(3))
                .as("transactions on the replica")
                .isGreaterThan(SECONDS);
    }

    /** No writer pauses between its lock and its commit for as long as a restart takes, so a lost lock excuses no read. */
    @Test
    @Tag("long")
    void noReadIsStaleAfterCrashesAndRestartsWithoutADisk() throws Exception {
        StressCluster applications = open(Database.POSTGRESQL, Workload.WITHOUT_DISK, Canary.NONE);
        try (applications) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            for (int round = 0; round < CRASHES.size() || System.nanoTime() - end < 0; round++) {
                applications.injectFault(CRASHES.get(round % CRASHES.size()));
                applications.awaitStandingCommit(
                        1 + random.nextInt(applications.applications().size()));
                applications.restartServer();
                applications.awaitHits();
            }
            applications.runFor(MAX_FAULT_FREE_MILLIS, Map.of());
        }
        assertValidHistory(Database.POSTGRESQL, applications);
    }

    /** The first fault is a failover. */
    @Test
    @Tag("long")
    void noReadIsStaleAfterFaultsOfTheHoldersOfStandingLocks() throws Exception {
        StressCluster applications = open(Database.POSTGRESQL, Workload.MOSTLY_INSERTS, Canary.NONE);
        try (applications) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            applications.injectIntoHolder(Fault.KILL, applications.leader());
            for (int round = 0; round < HOLDER_FAULTS.size() || System.nanoTime() - end < 0; round++) {
                applications.injectIntoHolder(
                        HOLDER_FAULTS.get(round % HOLDER_FAULTS.size()),
                        1 + random.nextInt(applications.applications().size()));
            }
            applications.runFor(MAX_FAULT_FREE_MILLIS, Map.of());
        }
        assertValidHistory(Database.POSTGRESQL, applications);
    }

    /** The first fault is a failover. */
    @ParameterizedTest
    @EnumSource(names = {"POSTGRESQL", "MARIADB"})
    @Tag("long")
    void noResultByKeyIsStaleAfterAFailoverAndCrashes(Database database) throws Exception {
        StressCluster applications = open(database, Workload.MOSTLY_KEYS, Canary.NONE);
        try (applications) {
            applications.injectIntoHolder(Fault.KILL, applications.leader());
            for (Fault fault : Stream.concat(CRASHES.stream(), Stream.of(Fault.CUT, Fault.FAILING))
                    .toList()) {
                applications.injectFault(fault);
                applications.runFor(random.nextInt(MAX_FAULT_FREE_MILLIS), Map.of());
            }
        }
        assertValidHistory(database, applications);
        assertThat(statistics(applications).get(2)).as("query hits").isPositive();
    }

    private StressCluster assertNoStaleRead(Database database, Workload workload) throws Exception {
        StressCluster applications = open(database, workload, Canary.NONE);
        try (applications) {
            applications.awaitStandingCommit(1);
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(SECONDS);
            while (System.nanoTime() - end < 0) {
                applications.injectFaults();
                applications.runFor(random.nextInt(MAX_FAULT_FREE_MILLIS), Map.of());
            }
        }
        assertValidHistory(database, applications);
        return applications;
    }

    private void assertValidHistory(Database database, StressCluster applications) throws IOException {
        Map<Kind, Long> counts = applications.counts();
        String said = database + ", seed " + seed + ", faults " + applications.faults() + ", " + counts
                + ", hits, misses, query hits and replica transactions of the surviving processes "
                + statistics(applications);
        System.out.println(said);
        assertThat(HistoryChecker.findViolations(applications::notes, StressCluster.ROWS, Duration.ZERO))
                .as(said + "; reproduce with -Dstress.seed=" + seed)
                .isEmpty();
        assertThat(counts.get(Kind.COMMITTED)).as("commits").isGreaterThan(SECONDS / 2);
        assertThat(counts.get(Kind.ROW)).as("reads").isGreaterThan(10 * SECONDS);
        assertThat(statistics(applications).get(0)).as("hits").isPositive();
        assertThat(counts)
                .containsKeys(Kind.EARLY_LOCK, Kind.ASYNC_UNLOCK, Kind.ASYNC_FILL, Kind.STANDING_COMMIT, Kind.NEWEST);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "NO_LAG_CHECK", "NO_SHARE_LOCK", "NO_LEASE_WAIT", "EXPIRED_STANDING_LOCK"})
    @Tag("long")
    @Tag("canary")
    void aDisabledSafeguardIsDetected(Canary canary) throws Exception {
        assertThat(awaitInvalidReads(
                        canary == Canary.NO_REPLICA_LAG ? Workload.WITH_REPLICA : Workload.HIBERNATE, canary))
                .isNotEmpty();
    }

    @Test
    @Tag("long")
    @Tag("canary")
    void anExpiredStandingLockIsDetected() throws Exception {
        assertThat(awaitInvalidReads(Workload.MOSTLY_INSERTS, Canary.EXPIRED_STANDING_LOCK))
                .isNotEmpty()
                .allMatch(line -> line.contains("since the commit of event"));
    }

    private List<String> awaitInvalidReads(Workload workload, Canary canary) throws Exception {
        StressCluster applications = open(Database.POSTGRESQL, workload, canary);
        List<String> wrong = List.of();
        try (applications) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CANARY_SECONDS);
            while (wrong.isEmpty() && System.nanoTime() - end < 0) {
                applications.runFor(CANARY_PERIOD_MILLIS, Map.of());
                wrong = applications.invalidReads();
            }
        }
        System.out.println(canary + ": " + wrong.size() + " wrong, " + applications.counts());
        return wrong;
    }

    private StressCluster open(Database database, Workload workload, Canary canary) throws Exception {
        return new StressCluster(
                new StressCluster.Setup(database, workload, canary), directory, databaseDirectory, random);
    }

    private static List<Long> statistics(StressCluster applications) throws IOException {
        long[] sums = new long[4];
        try (Stream<Observation> all = applications.notes()) {
            all.filter(each -> each.what() == Kind.STATISTICS).forEach(each -> {
                for (int i = 0; i < sums.length; i++) {
                    sums[i] += Long.parseLong(each.words().get(i));
                }
            });
        }
        return List.of(sums[0], sums[1], sums[2], sums[3]);
    }
}
