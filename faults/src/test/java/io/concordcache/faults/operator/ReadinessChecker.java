package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/** Finds a member that keeps reporting ready while its linearizable reads fail. */
final class ReadinessChecker {
    /** A fault can fall between a health check and the read, and health is cached briefly: only a streak counts. */
    private static final int MIN_PROBES = 3;

    private static final long MIN_NANOS = TimeUnit.SECONDS.toNanos(5);

    private record Streak(long beganNanos, int probes) {}

    private ReadinessChecker() {}

    /** Judges probes, which are in order for each member. */
    static Optional<Violation> judge(List<HealthProbeResult> probes) {
        Map<String, Streak> streaks = new HashMap<>();
        for (HealthProbeResult probe : probes) {
            if (!probe.isReady() || probe.isReadable()) {
                streaks.remove(probe.member());
                continue;
            }
            Streak streak = streaks.merge(
                    probe.member(),
                    new Streak(probe.beganNanos(), 1),
                    (earlier, unused) -> new Streak(earlier.beganNanos, earlier.probes + 1));
            long nanos = probe.beganNanos() - streak.beganNanos;
            if (streak.probes >= MIN_PROBES && nanos >= MIN_NANOS) {
                return Optional.of(new Violation(
                        Invariant.READINESS,
                        probe.member() + " reported ready for " + TimeUnit.NANOSECONDS.toSeconds(nanos) + " s while "
                                + streak.probes + " reads in a row failed"));
            }
        }
        return Optional.empty();
    }
}
