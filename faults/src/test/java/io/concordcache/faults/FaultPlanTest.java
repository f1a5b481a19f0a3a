package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.EnumSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FaultPlanTest {
    private static final List<Fault.Kind> ALL = List.of(Fault.Kind.values());

    private static List<Fault> faults(long seed, int count) {
        FaultPlan plan = new FaultPlan(seed, ALL, 2_500, 60_000);
        return Stream.generate(plan::next).limit(count).toList();
    }

    @Test
    void isDeterministicForASeed() {
        assertThat(faults(7, 100)).isEqualTo(faults(7, 100)).isNotEqualTo(faults(8, 100));
    }

    @Test
    void schedulesEachKindBeforeRepeatingAny() {
        List<Fault> faults = faults(1, 5 * ALL.size());
        for (int round = 0; round < 5; round++) {
            assertThat(faults.subList(round * ALL.size(), (round + 1) * ALL.size()))
                    .extracting(Fault::kind)
                    .containsExactlyInAnyOrderElementsOf(ALL);
        }
        assertThat(faults)
                .extracting(Fault::number)
                .isEqualTo(IntStream.rangeClosed(1, faults.size()).boxed().toList());
    }

    /** A new kind of fault changes the order; choose another seed then. */
    @Test
    void theRunOfTheGateKillsPausesAndPartitionsTheLeader() {
        RunMode mode = RunMode.QUICK;
        FaultPlan plan =
                new FaultPlan(FaultRunIT.FIXED_SEED, mode.kinds(), mode.longestMillis(), mode.longestStopMillis());
        assertThat(Stream.generate(plan::next).limit(mode.enough().faults() / 4))
                .extracting(Fault::kind)
                .contains(Fault.Kind.KILL_LEADER, Fault.Kind.STOP_LEADER, Fault.Kind.CUT_LEADER, Fault.Kind.KILL_ALL);
    }

    @Test
    void onlyPausesAreOccasionallyLong() {
        List<Fault> faults = faults(1, 4_000);
        assertThat(faults).allMatch(fault -> fault.lengthMillis() >= 200 && fault.restMillis() >= 200);
        assertThat(faults)
                .filteredOn(fault -> fault.lengthMillis() > 2_500)
                .hasSizeGreaterThan(20)
                .extracting(Fault::kind)
                .containsOnly(Fault.Kind.STOP_LEADER, Fault.Kind.STOP_FOLLOWER);
    }

    @Test
    void requiresAtLeastOneFaultKind() {
        assertThatThrownBy(() -> new FaultPlan(1, List.of(), 1, 1)).hasMessageContaining("fault kind");
    }

    @Test
    void parsesKindsByName() {
        for (Fault.Kind kind : ALL) {
            assertThat(Fault.Kind.parse(kind.text())).isEqualTo(kind);
        }
        assertThatThrownBy(() -> Fault.Kind.parse("rain"))
                .hasMessageContaining("unknown fault rain")
                .hasMessageContaining("kill-leader");
    }

    @Test
    void aSoakRunRestartsNoProcess() {
        assertThat(EnumSet.copyOf(RunMode.SOAK.kinds()))
                .contains(Fault.Kind.STOP_LEADER)
                .doesNotContain(Fault.Kind.KILL_ALL, Fault.Kind.REPLACE);
        assertThat(RunMode.NIGHTLY.kinds())
                .containsExactlyElementsOf(
                        ALL.stream().filter(kind -> !kind.needsShards()).toList());
    }

    @Test
    void aQuickRunOmitsSlowFaults() {
        assertThat(RunMode.QUICK.kinds())
                .doesNotContain(Fault.Kind.LIMITS, Fault.Kind.NARROW, Fault.Kind.AWAY_AND_DISK)
                .contains(Fault.Kind.KILL_ALL, Fault.Kind.LAG)
                .hasSizeLessThanOrEqualTo(RunMode.QUICK.enough().faults());
    }

    @Test
    void consecutiveSeedsCoverAllReadLeases() {
        assertThat(LongStream.range(4_711, 4_714).mapToObj(ReadLeaseOption::of))
                .containsExactlyInAnyOrder(ReadLeaseOption.values());
        assertThat(ReadLeaseOption.of(-1)).isEqualTo(ReadLeaseOption.of(2));
        for (ReadLeaseOption lease : ReadLeaseOption.values()) {
            assertThat(ReadLeaseOption.parse(lease.text())).isEqualTo(lease);
        }
        assertThatThrownBy(() -> ReadLeaseOption.parse("2s")).hasMessageContaining("1s, 15s, off");
    }
}
