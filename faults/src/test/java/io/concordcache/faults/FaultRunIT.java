package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.fuzz.Seeds;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a quarter of {@code faults/run --quick} as part of the build. */
@Tag("system")
@Tag("exclusive")
class FaultRunIT {
    /** Chosen for its first faults, which {@link FaultPlanTest} checks. */
    static final long FIXED_SEED = 595;

    private static final int RATE = 2_400;
    /** Longer than the command's limit, because other modules are tested concurrently. */
    private static final long MOST_SECONDS = 1_500;

    private static final @Nullable Long SECONDS = Long.getLong("faults.seconds");

    @Test
    @Timeout(2_400)
    void historiesStayConsistentUnderFaults() throws Exception {
        long seed = Seeds.of("faults.seed", FIXED_SEED);
        FaultRun.Amount quick = RunMode.QUICK.enough();
        FaultRun.Amount quarter = new FaultRun.Amount(MOST_SECONDS, quick.faults() / 4, quick.operations() / 4);
        FaultRun.Amount amount = SECONDS == null ? quarter : FaultRun.Amount.ofSeconds(SECONDS);
        RunReport report = FaultRun.of(
                new FaultRun.Settings(
                        seed,
                        3,
                        false,
                        2,
                        amount,
                        RATE,
                        RunMode.QUICK.kinds(),
                        RunMode.QUICK.longestMillis(),
                        RunMode.QUICK.longestStopMillis(),
                        ReadLeaseOption.SHORT,
                        false,
                        2,
                        Path.of("target", "faults", "it").toAbsolutePath(),
                        "mvn -pl faults -am verify -Pfull -Dfaults.seed=" + seed + "; faults/run --quick"),
                System.out);
        System.out.println(report.summary());
        assertThat(report.anomalies()).as(report.repeat()).isEmpty();
        assertThat(report.faults()).hasSizeGreaterThanOrEqualTo(SECONDS == null ? quarter.faults() : 1);
        if (SECONDS == null) {
            assertThat(report.operations().all()).isGreaterThanOrEqualTo(quarter.operations());
        }
    }
}
