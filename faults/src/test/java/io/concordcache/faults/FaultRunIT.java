package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs a quarter of {@code faults/run --quick} as part of the build. */
@Tag("system")
class FaultRunIT {
    private static final int RATE = 2_400;
    /** Longer than the command's limit, because other modules are tested concurrently. */
    private static final long MOST_SECONDS = 1_500;

    private static final @Nullable Long SECONDS = Long.getLong("faults.seconds");

    @Test
    @Timeout(2_400)
    void historiesStayConsistentUnderFaults() throws Exception {
        long seed = Long.getLong("faults.seed", System.nanoTime() & 0xffffff);
        Run.Amount quick = Mode.QUICK.enough();
        Run.Amount quarter = new Run.Amount(MOST_SECONDS, quick.faults() / 4, quick.operations() / 4);
        Run.Amount amount = SECONDS == null ? quarter : Run.Amount.ofSeconds(SECONDS);
        Report report = Run.of(
                new Run.Settings(
                        seed,
                        3,
                        2,
                        amount,
                        RATE,
                        Mode.QUICK.kinds(),
                        Mode.QUICK.longestMillis(),
                        Mode.QUICK.longestStopMillis(),
                        Canary.NONE,
                        ReadLease.SHORT,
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
