package io.concordcache.hibernate.stress;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.hibernate.VerifiedHits;
import io.concordcache.hibernate.stress.FaultyStore.Canary;
import io.concordcache.hibernate.stress.StressCluster.DatabaseFault;
import io.concordcache.hibernate.stress.StressCluster.Setup;
import io.concordcache.hibernate.stress.StressCluster.Verification;
import io.concordcache.raft.fuzz.Seeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Under the load and the faults of {@link StressIT}, verification reports a wrong hit only if a safeguard is disabled.
 *
 * <p>{@code tests/run verify-stress} runs until a million hits are verified, most of them by multi-loads of changing
 * rows.
 */
@Tag("system")
@Tag("long")
class VerifyStressIT {
    private static final long HITS = Long.getLong("stress.verified", 20_000);
    private static final long MIN_HITS_PER_SECOND = 500;
    private static final long PATIENCE_SECONDS = 180;
    private static final long CANARY_SECONDS = 600;
    private static final int PERIOD_MILLIS = 5_000;

    private final long seed = Seeds.of("stress.seed", 1);
    private final Random random = new Random(seed);

    @TempDir
    private Path directory;

    @TempDir
    private Path databaseDirectory;

    @ParameterizedTest
    @MethodSource("io.concordcache.hibernate.stress.StressIT#databases")
    void noAlarmIsFalse(Database database) throws Exception {
        assertNoAlarm(new Setup(database, Workload.HIBERNATE, Canary.NONE, Verification.WITH_BATCHES), HITS);
    }

    @ParameterizedTest
    @EnumSource(names = {"WITH_REPLICA", "WITH_SQL"})
    void permittedLagRaisesNoAlarm(Workload workload) throws Exception {
        assertNoAlarm(new Setup(Database.POSTGRESQL, workload, Canary.NONE, Verification.ON), 3_000);
    }

    private void assertNoAlarm(Setup setup, long hits) throws Exception {
        StressCluster applications = new StressCluster(setup, directory, databaseDirectory, random);
        try (applications) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_SECONDS + hits / MIN_HITS_PER_SECOND);
            VerifiedHits seen = VerifiedHits.NONE;
            while (seen.verified() < hits && seen.wrong() == 0 && System.nanoTime() - end < 0) {
                applications.injectFaults();
                applications.runFor(random.nextInt(2 * PERIOD_MILLIS), Map.of());
                seen = total(applications);
            }
        }
        VerifiedHits total = total(applications);
        String summary = setup + ", seed " + seed + ", faults " + applications.faults() + ", " + total + " "
                + applications.verifiedHits() + ", " + applications.counts();
        System.out.println(summary);
        Duration bound = setup.workload().maxStaleness();
        assertThat(HistoryChecker.findViolations(applications::notes, StressCluster.ROWS, bound))
                .as(summary)
                .isEmpty();
        assertThat(total.wrong()).as(summary).isZero();
        assertThat(total.verified()).as(summary).isGreaterThanOrEqualTo(hits);
    }

    @ParameterizedTest
    @EnumSource(
            mode = EnumSource.Mode.EXCLUDE,
            names = {"NONE", "NO_SHARE_LOCK", "NO_LEASE_WAIT", "EXPIRED_STANDING_LOCK"})
    @Tag("canary")
    void aDisabledSafeguardIsReported(Canary canary) throws Exception {
        Workload workload = switch (canary) {
            case NO_SHARE_LOCK, NO_LEASE_WAIT -> Workload.WITH_LEASE;
            case EXPIRED_STANDING_LOCK -> Workload.MOSTLY_INSERTS;
            case NO_REPLICA_LAG -> Workload.WITH_REPLICA;
            case NO_LAG_CHECK -> Workload.WITH_SQL;
            case NONE, NO_LOCK, COMMIT_BEFORE_ACK, ANY_LOAD -> Workload.HIBERNATE;
        };
        Setup setup = new Setup(Database.POSTGRESQL, workload, canary, Verification.ON);
        StressCluster applications = new StressCluster(setup, directory, databaseDirectory, random);
        try (applications) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("stress.seconds", CANARY_SECONDS));
            while (total(applications).wrong() == 0 && System.nanoTime() - end < 0) {
                applications.runFor(PERIOD_MILLIS, Map.of());
                if (canary == Canary.NO_LAG_CHECK) {
                    applications.injectDatabaseFault(DatabaseFault.BLOCKED_POLLS);
                }
            }
        }
        System.out.println(canary + ": " + total(applications));
        assertThat(total(applications).wrong()).as("seed %d", seed).isPositive();
    }

    private static VerifiedHits total(StressCluster applications) {
        return applications.verifiedHits().values().stream().reduce(VerifiedHits.NONE, VerifiedHits::plus);
    }
}
