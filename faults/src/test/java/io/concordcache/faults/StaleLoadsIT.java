package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.loads.LoadPath;
import io.concordcache.faults.loads.SharedVersionLedger;
import io.concordcache.faults.loads.SharedVersionLedger.Count;
import io.concordcache.raft.core.FeatureLevel;
import io.concordcache.raft.fuzz.SampleSize;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** No read returns a version older than one whose removal was acknowledged before the read began: see docs/faults.md. */
@Tag("system")
@Tag("sampled")
@Timeout(7_200)
class StaleLoadsIT {
    private static final long READS = SampleSize.of("stale.reads", 1_000_000);
    private static final long SEED = Long.getLong("stale.seed", System.nanoTime() & 0xffffff);
    private static final Duration LIMIT = Duration.ofHours(1);
    private static final Duration CANARY_LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path databaseDirectory;

    @Test
    void noReadIsStale() throws IOException {
        SharedVersionLedger ledger;
        try (StaleLoadRun run = newRun("guarded")) {
            ledger = run.ledger();
            run.start(FeatureLevel.LATEST);
            run.injectUntil(
                    () -> ledger.total(Count.READS) >= READS
                            || ledger.total(Count.STALE) + ledger.total(Count.ERRORS) > 0,
                    LIMIT);
        }

        assertThat(ledger.total(Count.STALE)).as("stale reads").isZero();
        assertThat(ledger.total(Count.ERRORS)).as("unexpected failures").isZero();
        assertThat(ledger.total(Count.READS)).as("reads").isGreaterThanOrEqualTo(READS);
        for (LoadPath path : LoadPath.values()) {
            long reads = ledger.get(path, Count.READS);
            long loads = ledger.get(path, Count.LOADS);
            // Removals cause the loads; how many hits come between them depends on the machine.
            assertThat(loads).as("loads of " + path.text()).isBetween(ledger.get(path, Count.REMOVALS) / 2, reads / 2);
            assertThat(ledger.get(path, Count.REFUSED))
                    .as("refusals of " + path.text())
                    .isPositive();
        }
        assertThat(ledger.get(LoadPath.REFRESH_AHEAD, Count.REFRESHES))
                .as("refreshes")
                .isPositive();
    }

    /** Goes on after the first stale read, to show which paths the test can catch. */
    @Test
    void withoutTheGuardAStaleReadIsFoundWithinAMinute() throws IOException {
        try (StaleLoadRun run = newRun("canary")) {
            SharedVersionLedger ledger = run.ledger();
            run.start(FeatureLevel.INITIAL);
            Duration untilFound = run.injectUntil(() -> ledger.total(Count.STALE) > 0, CANARY_LIMIT);
            run.injectUntil(
                    () -> Arrays.stream(LoadPath.values()).allMatch(path -> ledger.get(path, Count.STALE) > 0),
                    CANARY_LIMIT.minus(untilFound));

            assertThat(ledger.total(Count.STALE)).as("stale reads").isPositive();
            assertThat(untilFound).isLessThan(CANARY_LIMIT);
        }
    }

    private StaleLoadRun newRun(String name) throws IOException {
        Path output = Path.of("target", "faults", "stale-loads", name).toAbsolutePath();
        System.out.println("-Dstale.seed=" + SEED + ", logs in " + output);
        return new StaleLoadRun(output, databaseDirectory, SEED);
    }
}
