package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.faults.loads.LoadPath;
import io.concordcache.faults.loads.SharedVersionLedger;
import io.concordcache.faults.loads.SharedVersionLedger.Count;
import io.concordcache.raft.fuzz.Seeds;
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
@Tag("long")
@Timeout(7_200)
class StaleLoadsIT {
    private static final long READS = Long.getLong("stale.reads", 1_000_000);
    /** By default, each kind of fault occurs. */
    private static final long FAULTS = Long.getLong("stale.faults", StaleLoadRun.KINDS.size());

    private static final long SEED = Seeds.of("stale.seed", 1);
    private static final Duration LIMIT = Duration.ofSeconds(Long.getLong("stale.seconds", 3_600));
    private static final Duration CANARY_LIMIT = Duration.ofMinutes(1);

    @TempDir
    Path databaseDirectory;

    @Test
    void noReadIsStale() throws IOException {
        SharedVersionLedger ledger;
        try (StaleLoadRun run = newRun("guarded", Canary.NONE)) {
            ledger = run.ledger();
            run.start();
            run.injectUntil(
                    () -> (run.faults() >= FAULTS
                                    && ledger.total(Count.READS) >= READS
                                    && hasRefusalsOnEachPath(ledger))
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

    private static boolean hasRefusalsOnEachPath(SharedVersionLedger ledger) {
        return Arrays.stream(LoadPath.values()).allMatch(path -> ledger.get(path, Count.REFUSED) > 0);
    }

    @Test
    @Tag("canary")
    void withoutTheGuardAStaleReadIsFoundWithinAMinute() throws IOException {
        try (StaleLoadRun run = newRun("canary", Canary.UNGUARDED_LOADS)) {
            SharedVersionLedger ledger = run.ledger();
            run.start();

            await().atMost(CANARY_LIMIT)
                    .untilAsserted(() -> assertThat(ledger.total(Count.STALE))
                            .as("stale reads")
                            .isPositive());
        }
    }

    private StaleLoadRun newRun(String name, Canary canary) throws IOException {
        Path output = Path.of("target", "faults", "stale-loads", name).toAbsolutePath();
        System.out.println("-Dstale.seed=" + SEED + ", logs in " + output);
        return new StaleLoadRun(output, databaseDirectory, SEED, canary);
    }
}
