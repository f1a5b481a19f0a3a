package io.concordcache.hibernate.stress;

import static java.sql.Connection.TRANSACTION_READ_COMMITTED;
import static java.sql.Connection.TRANSACTION_REPEATABLE_READ;
import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.stress.FaultyStore.Canary;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.hibernate.stress.StressCluster.Verification;
import io.concordcache.raft.fuzz.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** The stress test with the outbox lease: applications keep committing without their store, and read nothing stale. */
@Tag("system")
@Tag("long")
class LeaseStressIT {
    private static final int ROUNDS = Integer.getInteger("stress.rounds", 1);
    private static final long CANARY_SECONDS = 120;

    private final long seed = Seeds.of("stress.seed", 1);
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @TempDir
    private Path databaseDirectory;

    static Stream<Database> databases() {
        return Stream.of(System.getProperty("stress.database", "postgresql,mariadb")
                        .split(",", -1))
                .map(name -> Database.valueOf(name.toUpperCase(Locale.ROOT)));
    }

    @ParameterizedTest
    @MethodSource("databases")
    void noReadIsStaleAndNoCommitFailsAtReadCommitted(Database database) throws Exception {
        StressCluster cluster = open(database, readCommitted(database), Canary.NONE);
        try (cluster) {
            assertIsolation(cluster, TRANSACTION_READ_COMMITTED);
            LeaseFaults faults = injectOutages(cluster);
            interruptCommits(cluster, faults, List.of(OutboxStep.values()));
        }
        assertThat(checkHistory(database, cluster)).doesNotContainKeys(Kind.CACHE_FAILURE, Kind.SNAPSHOT_ABORT);
    }

    @ParameterizedTest
    @MethodSource("databases")
    void noReadIsStaleUnderSnapshotIsolation(Database database) throws Exception {
        String options = database.isMysqlFamily()
                ? "&sessionVariables=innodb_snapshot_isolation=ON"
                : "&options=-c%20default_transaction_isolation=repeatable%5C%20read";
        StressCluster cluster = open(database, options, Canary.NONE);
        try (cluster) {
            assertIsolation(cluster, TRANSACTION_REPEATABLE_READ);
            LeaseFaults faults = injectOutages(cluster);
            if (!cluster.counts().containsKey(Kind.SNAPSHOT_ABORT)) {
                faults.abortSnapshot(client(cluster));
            }
            interruptCommits(cluster, faults, List.of(anyOf(List.of(OutboxStep.values()))));
        }
        assertThat(checkHistory(database, cluster))
                .containsKey(Kind.SNAPSHOT_ABORT)
                .doesNotContainKey(Kind.CACHE_FAILURE);
    }

    @ParameterizedTest
    @EnumSource(names = {"ONE_SERVER", "ONE_SERVER_WITHOUT_DISK"})
    void noReadIsStaleAndNoCommitFailsWithOneServer(Workload workload) throws Exception {
        Database database = databases().findFirst().orElseThrow();
        StressCluster cluster = open(database, workload, readCommitted(database), Canary.NONE);
        try (cluster) {
            assertIsolation(cluster, TRANSACTION_READ_COMMITTED);
            LeaseFaults faults = new LeaseFaults(cluster, random);
            faults.awaitRecovery("the start");
            for (int round = 0; round < ROUNDS; round++) {
                cluster.awaitStandingCommit(anyOf(cluster.applications()));
                faults.killServer();
                faults.hangServersUnderContinuousWrites();
                faults.killAndRestartServerAtOnce();
                faults.killServerAnd(anyOf(cluster.applications()));
            }
        }
        assertThat(checkHistory(database, cluster)).doesNotContainKeys(Kind.CACHE_FAILURE, Kind.SNAPSHOT_ABORT);
    }

    @ParameterizedTest
    @MethodSource("databases")
    @Tag("canary")
    void aCommitWithoutTheShareLockIsDetected(Database database) throws Exception {
        assertDetected(database, Canary.NO_SHARE_LOCK);
    }

    @ParameterizedTest
    @MethodSource("databases")
    @Tag("canary")
    void aCommitWithoutTheWaitIsDetected(Database database) throws Exception {
        assertDetected(database, Canary.NO_LEASE_WAIT);
    }

    private LeaseFaults injectOutages(StressCluster cluster) throws Exception {
        LeaseFaults faults = new LeaseFaults(cluster, random);
        faults.awaitRecovery("the start");
        for (int round = 0; round < ROUNDS; round++) {
            cluster.awaitStandingCommit(anyOf(cluster.applications()));
            faults.hangServersUnderContinuousWrites();
            faults.hangLeader();
            for (int writer : cluster.applications()) {
                cluster.awaitStandingCommit(writer);
                faults.cutOff(writer);
            }
        }
        return faults;
    }

    private void interruptCommits(StressCluster cluster, LeaseFaults faults, List<OutboxStep> steps) throws Exception {
        for (int left = ROUNDS * steps.size() - 1; left >= 0; left--) {
            OutboxStep step = steps.get(left % steps.size());
            faults.pauseAfter(step, anyOf(cluster.applications()));
            int writer = anyOf(cluster.applications());
            faults.killAfter(step, writer);
            if (left > 0) {
                faults.restart(writer);
            }
        }
    }

    private Map<Kind, Long> checkHistory(Database database, StressCluster cluster) {
        Map<Kind, Long> counts = cluster.counts();
        System.out.println(database + ", seed " + seed + ", " + counts);
        assertThat(HistoryChecker.findViolations(cluster::notes, StressCluster.ROWS, Duration.ZERO))
                .as("reproduce with -Dstress.seed=" + seed)
                .isEmpty();
        assertThat(counts)
                .containsKeys(
                        Kind.OUTBOX_COMMIT,
                        Kind.ROW,
                        Kind.MARKS,
                        Kind.NAMED,
                        Kind.ALL,
                        Kind.STANDING_COMMIT,
                        Kind.NEWEST);
        assertThat(counts.get(Kind.COMMITTED)).as("all commits").isGreaterThan(counts.get(Kind.OUTBOX_COMMIT));
        return counts;
    }

    /** Uses a fault of the other tests, which shows that they would detect the same. */
    private void assertDetected(Database database, Canary canary) throws Exception {
        StressCluster cluster = open(database, readCommitted(database), canary);
        try (cluster) {
            LeaseFaults faults = new LeaseFaults(cluster, random);
            faults.awaitRecovery("the start");
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(CANARY_SECONDS);
            do {
                faults.cutOff(client(cluster));
            } while (cluster.invalidReads().isEmpty() && System.nanoTime() - end < 0);
        }
        List<String> wrong = HistoryChecker.findViolations(cluster::notes, StressCluster.ROWS, Duration.ZERO);
        System.out.println(database + ", " + canary + ": " + wrong.size() + " wrong, " + cluster.counts());
        assertThat(wrong).isNotEmpty().allMatch(line -> line.contains("matches no"));
    }

    private static void assertIsolation(StressCluster cluster, int level) {
        assertThat(cluster.ask(client(cluster), "isolation")).isEqualTo("up " + level);
    }

    private static int client(StressCluster cluster) {
        return cluster.applications().get(1);
    }

    private static String readCommitted(Database database) {
        return database.isMysqlFamily() ? "&transactionIsolation=READ-COMMITTED" : "";
    }

    private <T> T anyOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private StressCluster open(Database database, String urlOptions, Canary canary) throws Exception {
        return open(database, Workload.WITH_LEASE, urlOptions, canary);
    }

    private StressCluster open(Database database, Workload workload, String urlOptions, Canary canary)
            throws Exception {
        return new StressCluster(
                new StressCluster.Setup(database, workload, canary, Verification.OFF, urlOptions),
                directory,
                databaseDirectory,
                random);
    }
}
