package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.stress.FaultyStore.Canary;
import io.concordcache.hibernate.stress.Observation.Kind;
import io.concordcache.hibernate.stress.StressCluster.DatabaseFault;
import io.concordcache.hibernate.stress.StressCluster.Fault;
import io.concordcache.hibernate.stress.StressCluster.Setup;
import io.concordcache.hibernate.stress.StressCluster.Usage;
import io.concordcache.raft.fuzz.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Adds an {@link OutsideWriter} and faults of PostgreSQL to {@link StressIT}. A read may miss an outside commit for
 * {@code max-staleness}, and a commit by Hibernate not at all.
 */
@Tag("system")
@Tag("long")
class SqlStressIT {
    private static final long READS = Long.getLong("stress.reads", 1_000_000);
    private static final List<DatabaseFault> DATABASE_FAULTS = List.of(DatabaseFault.values());
    private static final int MIN_READS_PER_ROUND = 2_000;
    private static final int CANARY_ROUNDS = 50;
    private static final int FAULT_FREE_MILLIS = 5_000;

    private final long seed = Seeds.of("stress.seed", 1);

    @TempDir
    private Path directory;

    @TempDir
    private Path databaseDirectory;

    @Test
    void noReadExceedsTheBound() throws Exception {
        StressCluster cluster = open(Canary.NONE);
        Usage usage;
        int rounds = 0;
        try (cluster) {
            do {
                usage = runRound(cluster, rounds++);
                assertThat(rounds)
                        .as("rounds for " + usage)
                        .isLessThanOrEqualTo(DATABASE_FAULTS.size() + (int) (READS / MIN_READS_PER_ROUND));
            } while (usage.reads() < READS || rounds < DATABASE_FAULTS.size());
        }
        Map<Kind, Long> counts = cluster.counts();
        int lagging = readsBeyond(Duration.ZERO, cluster).size();
        System.out.println(rounds + " database faults, " + cluster.faults() + ", " + counts + ", " + usage + ", "
                + lagging + " lagging reads");

        assertThat(readsBeyond(Workload.WITH_SQL.maxStaleness(), cluster))
                .as("reproduce with -Dstress.seed=" + seed)
                .isEmpty();
        assertThat(usage.hits()).as("hits in " + usage).isGreaterThan((usage.hits() + usage.misses()) / 5);
        assertThat(lagging).as("reads that missed an outside commit").isPositive();
        assertThat(counts.get(Kind.BEGUN)).as("writes by Hibernate").isGreaterThan(10L * rounds);
    }

    private static Usage runRound(StressCluster cluster, int round) throws Exception {
        switch (round % 3) {
            case 0 -> cluster.injectFault(Fault.STOP);
            case 1 -> cluster.injectFault(Fault.KILL);
            default -> cluster.injectFaults();
        }
        recover(cluster);
        cluster.injectDatabaseFault(DATABASE_FAULTS.get(round % DATABASE_FAULTS.size()));
        return recover(cluster);
    }

    /** An application may miss the other's commits for the bound, and its own not at all. */
    @Test
    void noReadExceedsTheBoundWithoutAServer() throws Exception {
        StressCluster cluster = open(Workload.NO_SERVER, Canary.NONE);
        List<Integer> both = cluster.applications();
        Usage usage;
        try (cluster) {
            usage = recover(cluster);
            for (int killed = 0; killed < both.size(); killed++) {
                int restarted = both.get(killed);
                int other = both.get(1 - killed);
                cluster.shutDown(restarted);
                assertThat(cluster.ask(other, "cursors"))
                        .as("the cursors of the other application and of the killed ones")
                        .isEqualTo("up " + (1 + killed));
                cluster.restart(restarted);
                recover(cluster);

                cluster.begin(Fault.STOP, restarted);
                cluster.runFor(Workload.NO_SERVER.maxStaleness().toMillis() * 4, Map.of());
                cluster.end(Fault.STOP, restarted);
                cluster.awaitHits();

                cluster.begin(Fault.KILL, restarted);
                cluster.end(Fault.KILL, restarted);
                cluster.restart(restarted);
                usage = recover(cluster);
            }
        }
        System.out.println("no server: " + cluster.counts() + ", " + usage);
        assertThat(usage.hits()).as("hits in " + usage).isGreaterThan((usage.hits() + usage.misses()) / 5);
        for (int application : both) {
            Function<Duration, List<String>> beyond = bound ->
                    HistoryChecker.findViolations(() -> cluster.notesSeenBy(application), StressCluster.ROWS, bound);
            int lagging = beyond.apply(Duration.ZERO).size();
            System.out.println("application " + application + ": " + lagging + " lagging reads");
            assertThat(beyond.apply(Workload.NO_SERVER.maxStaleness()))
                    .as("reproduce with -Dstress.seed=" + seed)
                    .isEmpty();
            assertThat(lagging).as("reads that missed a commit of the other").isPositive();
        }
    }

    @Test
    @Tag("canary")
    void aDisabledLagCheckIsDetected() throws Exception {
        StressCluster cluster = open(Canary.NO_LAG_CHECK);
        List<String> stale = List.of();
        int rounds = 0;
        try (cluster) {
            for (; stale.isEmpty() && rounds < CANARY_ROUNDS; rounds++) {
                recover(cluster);
                cluster.injectDatabaseFault(DatabaseFault.BLOCKED_POLLS);
                stale = cluster.invalidReads();
            }
        }
        System.out.println(stale.size() + " reads beyond the bound in " + rounds + " rounds, " + cluster.counts());

        assertThat(stale).isNotEmpty();
        assertThat(readsBeyond(Duration.ofDays(1), cluster))
                .as("invalid reads that lag does not explain")
                .isEmpty();
    }

    private static Usage recover(StressCluster cluster) throws Exception {
        cluster.runFor(FAULT_FREE_MILLIS, Map.of());
        return cluster.awaitHits();
    }

    private static List<String> readsBeyond(Duration bound, StressCluster cluster) {
        return HistoryChecker.findViolations(cluster::notes, StressCluster.ROWS, bound);
    }

    private StressCluster open(Canary canary) throws Exception {
        return open(Workload.WITH_SQL, canary);
    }

    private StressCluster open(Workload workload, Canary canary) throws Exception {
        assertThat(Database.POSTGRESQL.isInstalled())
                .as("the package postgresql is installed")
                .isTrue();
        System.out.println("seed " + seed);
        return new StressCluster(
                new Setup(Database.POSTGRESQL, workload, canary), directory, databaseDirectory, new Random(seed));
    }
}
