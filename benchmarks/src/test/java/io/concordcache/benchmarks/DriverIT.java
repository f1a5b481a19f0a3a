package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.Work;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs each workload briefly on real member processes. */
@Tag("slow")
class DriverIT {
    private final List<String> said = new ArrayList<>();

    @Test
    void measuresThreeMembersAndOneJvm() throws InterruptedException {
        Driver.Options options = new Driver.Options(
                List.of(Candidate.CONCORD, Candidate.HAZELCAST, Candidate.CAFFEINE_REFERENCE),
                List.of(3),
                1,
                0.1,
                List.of(),
                false,
                false);
        Results.Setup setup = new Results.Setup("today", "here", "JDK", "benchmarks/run", 1, 0.1, options.warmUp());
        Results results;
        try (Driver driver = new Driver(options, new Launcher(Path.of("none"), Cores.SHARED), said::add)) {
            results = driver.run(setup);
        }
        assertThat(results.series())
                .contains(series(Candidate.CONCORD, Work.GET, Place.LEADER, 3, 1))
                .contains(series(Candidate.CONCORD, Work.GET, Place.FOLLOWER, 3, 1))
                .contains(series(Candidate.CONCORD, Work.MIXED, Place.ALL, 3, 2))
                .contains(series(Candidate.CONCORD, Work.PUT, Place.FOLLOWER, 3, 64))
                .contains(series(Candidate.CONCORD, Work.PUT, Place.CLIENT, 3, 1))
                .contains(series(Candidate.CAFFEINE_REFERENCE, Work.GET, Place.ANY, 1, 1));
        assertThat(results.samples())
                .allSatisfy(sample -> assertThat(sample.perSecond()).isPositive());
        assertThat(results.systems().stream()
                        .filter(system -> system.notRun() != null)
                        .map(Results.Measured::candidate))
                .containsExactly(Candidate.HAZELCAST);
        assertThat(Report.markdown(results)).contains("| Hazelcast |  | not run: Hazelcast is not built");
        assertThat(members()).isEmpty();
    }

    @Test
    @Tag("long")
    void findsTheLongestPutOfEachDurability() throws Exception {
        List<Sheet.Figure> figures = new Stalls(new Launcher(Path.of("none"), Cores.SHARED), 0.1, said::add).run();
        assertThat(figures.stream().map(Sheet.Figure::row).distinct())
                .hasSize(12)
                .allMatch(row -> row.matches("[13] members?, `(memory|disk|fsync)`, (1|64) threads?"));
        assertThat(members()).isEmpty();
    }

    @Test
    @Tag("long")
    void measuresNewlyStartedServers(@TempDir Path root) throws Exception {
        List<Sheet.Figure> figures = new Fresh(withServer(root), List.of(Candidate.CONCORD), 1.5, said::add).run(true);
        assertThat(figures)
                .hasSize(24)
                .allSatisfy(figure -> assertThat(figure.value()).isPositive());
        assertThat(members()).isEmpty();
    }

    @Test
    @Tag("long")
    void measuresNearCacheReadsAndWrites(@TempDir Path root) throws Exception {
        List<Sheet.Figure> figures = new Clients(withServer(root), List.of(Candidate.CONCORD), 0.1, said::add).run();
        assertThat(figures)
                .hasSizeBetween(13, 14) // the last one needs root
                .allSatisfy(figure -> assertThat(figure.value()).isPositive());
        assertThat(members()).isEmpty();
    }

    @Test
    @Tag("long")
    void findsStaleReadsOnlyWhereLoadsAreNotGuarded() throws Exception {
        Launcher launcher = new Launcher(Path.of("none"), Cores.SHARED);
        List<Sheet.Figure> figures = new StaleReads(launcher, List.of(Candidate.CONCORD), 1, said::add).run();
        assertThat(figures)
                .filteredOn(figure -> figure.column().contains("stale") && figure.value() > 0)
                .extracting(Sheet.Figure::row)
                .containsOnly("Concord, cache-aside with `put`");
        assertThat(members()).isEmpty();
    }

    /** The tests have the server on their own class path. */
    private static Launcher withServer(Path root) throws IOException {
        Path target = Files.createDirectories(root.resolve("server/target"));
        Files.writeString(target.resolve("class-path"), System.getProperty("java.class.path"));
        return new Launcher(Files.createDirectories(root.resolve("benchmarks/peers")), Cores.SHARED);
    }

    private static Series series(Candidate candidate, Work work, Place place, int members, int threads) {
        return new Series(candidate, work, ValueType.STRING, place, members, threads, Step.VALUE_BYTES);
    }

    /** Returns the child processes that are still running. */
    private static List<Long> members() {
        return ProcessHandle.current().descendants().map(ProcessHandle::pid).collect(Collectors.toList());
    }
}
