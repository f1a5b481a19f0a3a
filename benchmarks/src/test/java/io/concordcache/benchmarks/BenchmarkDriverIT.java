package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs each workload briefly on real member processes. */
@Tag("slow")
@Tag("long")
class BenchmarkDriverIT {
    private final List<String> said = new ArrayList<>();

    @Test
    void measuresThreeMembersAndOneJvm() throws InterruptedException {
        BenchmarkDriver.Options options = new BenchmarkDriver.Options(
                List.of(SystemUnderTest.CONCORD, SystemUnderTest.HAZELCAST, SystemUnderTest.CAFFEINE_REFERENCE),
                List.of(3),
                1,
                0.1,
                List.of(),
                false,
                false);
        Results.Setup setup = new Results.Setup("today", "here", "JDK", "benchmarks/run", 1, 0.1, options.warmUp());
        Results results;
        try (BenchmarkDriver driver =
                new BenchmarkDriver(options, new LaunchConfigFactory(Path.of("none"), CpuAffinity.SHARED), said::add)) {
            results = driver.run(setup);
        }
        assertThat(results.series())
                .contains(series(SystemUnderTest.CONCORD, OperationType.GET, WorkloadLocation.LEADER, 3, 1))
                .contains(series(SystemUnderTest.CONCORD, OperationType.GET, WorkloadLocation.FOLLOWER, 3, 1))
                .contains(series(SystemUnderTest.CONCORD, OperationType.MIXED, WorkloadLocation.ALL, 3, 2))
                .contains(series(SystemUnderTest.CONCORD, OperationType.PUT, WorkloadLocation.FOLLOWER, 3, 64))
                .contains(series(SystemUnderTest.CONCORD, OperationType.PUT, WorkloadLocation.CLIENT, 3, 1))
                .contains(series(SystemUnderTest.CAFFEINE_REFERENCE, OperationType.GET, WorkloadLocation.ANY, 1, 1));
        assertThat(results.samples())
                .allSatisfy(sample -> assertThat(sample.perSecond()).isPositive());
        assertThat(results.systems().stream()
                        .filter(system -> system.notRun() != null)
                        .map(Results.Measured::candidate))
                .containsExactly(SystemUnderTest.HAZELCAST);
        assertThat(ReportRenderer.markdown(results)).contains("| Hazelcast |  | not run: Hazelcast is not built");
        assertThat(members()).isEmpty();
    }

    @Test
    void findsStaleReadsOnlyWhereLoadsAreNotGuarded() throws Exception {
        LaunchConfigFactory launcher = new LaunchConfigFactory(Path.of("none"), CpuAffinity.SHARED);
        List<FigureTable.Figure> figures =
                new StaleReadBenchmark(launcher, List.of(SystemUnderTest.CONCORD), 1, said::add).run();
        assertThat(figures)
                .filteredOn(figure -> figure.column().contains("stale") && figure.value() > 0)
                .extracting(FigureTable.Figure::row)
                .containsOnly("Concord, cache-aside with `put`");
        assertThat(members()).isEmpty();
    }

    private static SeriesKey series(
            SystemUnderTest candidate, OperationType work, WorkloadLocation place, int members, int threads) {
        return new SeriesKey(candidate, work, ValueType.STRING, place, members, threads, WorkloadStep.VALUE_BYTES);
    }

    /** Returns the child processes that are still running. */
    private static List<Long> members() {
        return ProcessHandle.current().descendants().map(ProcessHandle::pid).collect(Collectors.toList());
    }
}
