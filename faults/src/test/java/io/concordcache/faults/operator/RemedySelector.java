package io.concordcache.faults.operator;

import io.concordcache.faults.operator.Violation.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides after a round whether the operator waits, follows a member's advice, or finds the cluster stuck. */
final class RemedySelector {
    /** Advice is followed only when it has stood this long, since members also give it during an election. */
    static final long PATIENCE_NANOS = TimeUnit.SECONDS.toNanos(4);

    /** The time to heal, after the round and after each remedy. Generous, for a busy machine. */
    static final long BOUND_NANOS = TimeUnit.SECONDS.toNanos(60);

    /** The health of a member without a problem of its own quotes that of another, after that member's name. */
    private static final Pattern QUOTED_PROBLEM = Pattern.compile("([^;]*; )?m\\d+: ");

    private static final Pattern TAIL_SEPARATOR = Pattern.compile(ServerHandle.TAIL_SEPARATOR, Pattern.LITERAL);

    record Advice(Remedy remedy, String member) {}

    private final boolean mayRecover;
    private final List<String> survivors;
    private final List<Advice> followed = new ArrayList<>();
    private @Nullable Advice standing;
    private long standingSinceNanos;
    private long deadlineNanos;

    /**
     * @param mayRecover whether the quorum may be lost; otherwise the cluster must heal without {@code recover}
     * @param survivors the members to send {@code recover} to, in order of preference
     */
    RemedySelector(boolean mayRecover, List<String> survivors, long nowNanos) {
        this.mayRecover = mayRecover;
        this.survivors = survivors;
        this.deadlineNanos = nowNanos + BOUND_NANOS;
    }

    /**
     * The advice to follow now, given the latest probe of each running member. Each remedy has one try per member.
     *
     * @throws Violation.Found if the bound has passed
     */
    Optional<Advice> next(List<HealthProbeResult> probes, long nowNanos) {
        Advice advice = advice(probes);
        if (!Objects.equals(advice, standing)) {
            standing = advice;
            standingSinceNanos = nowNanos;
        }
        if (advice != null && nowNanos - standingSinceNanos >= patienceNanos(advice)) {
            followed.add(advice);
            deadlineNanos = nowNanos + BOUND_NANOS;
            return Optional.of(advice);
        }
        if (nowNanos - deadlineNanos > 0) {
            throw new Violation.Found(
                    Invariant.PROGRESS,
                    "not healed within " + TimeUnit.NANOSECONDS.toSeconds(BOUND_NANOS) + " s"
                            + (followed.isEmpty() ? "" : " after " + followed)
                            + (mayRecover ? "" : ", although a quorum runs with its data")
                            + probes.stream().map(each -> "\n  " + each).collect(Collectors.joining()));
        }
        return Optional.empty();
    }

    private @Nullable Advice advice(List<HealthProbeResult> probes) {
        List<Advice> given =
                probes.stream().flatMap(each -> adviceOf(each).stream()).toList();
        // A member that names nothing may still be starting, and recover must not exclude it.
        boolean canRecover = mayRecover
                && given.size() == probes.size()
                && followed.stream().noneMatch(each -> each.remedy == Remedy.RECOVER);
        Stream<Advice> recoveries = survivors.stream()
                .map(survivor -> new Advice(Remedy.RECOVER, survivor))
                .filter(each -> canRecover && given.contains(each));
        Stream<Advice> others = given.stream()
                .filter(each -> each.remedy != Remedy.RECOVER && !followed.contains(each))
                .sorted(Comparator.comparing(RemedySelector::patienceNanos));
        return Stream.concat(recoveries, others).findFirst().orElse(null);
    }

    private static Optional<Advice> adviceOf(HealthProbeResult probe) {
        boolean isQuoted = QUOTED_PROBLEM.matcher(probe.problem()).lookingAt();
        return TAIL_SEPARATOR
                .splitAsStream(probe.problem())
                .flatMap(line -> Remedy.namedIn(line).stream())
                .reduce((earlier, later) -> later) // a log also has advice that no longer holds
                .filter(remedy -> !probe.isReady() && (!isQuoted || remedy == Remedy.RECOVER))
                .map(remedy -> new Advice(remedy, probe.member()));
    }

    /** A member also blames its seed list while the others are merely slow to start. */
    private static long patienceNanos(Advice advice) {
        return advice.remedy == Remedy.CORRECT_SEEDS ? BOUND_NANOS * 3 / 4 : PATIENCE_NANOS;
    }
}
