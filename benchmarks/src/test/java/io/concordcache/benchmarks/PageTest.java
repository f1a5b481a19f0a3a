package io.concordcache.benchmarks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.concordcache.benchmarks.FigureTable.Caveat;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.WorkloadResult;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

/** The figures that are kept, and the page that shows them. */
class PageTest {
    private static final Path ROOT = Path.of("").toAbsolutePath().getParent();
    private static final FigureTable PUTS = new FigureTable(
            "2026-12-18",
            "2 cores",
            "benchmarks/run --stale",
            List.of("Hazelcast 5.7.0: 2 backups"),
            List.of(
                    new Figure("1 member", "puts", 12_100, Unit.PER_SECOND, Caveat.UNSETTLED),
                    new Figure("1 member", "median", 73_512.4, Unit.NANOSECONDS),
                    new Figure("3 members", "median", 423_000, Unit.NANOSECONDS),
                    new Figure("3 members", "median", 390_000, Unit.NANOSECONDS)));

    private static String between(String name, String text) {
        return "Before.\n\n<!-- figures: %s -->\n%s<!-- end of figures -->\n\nAfter.\n".formatted(name, text);
    }

    @Test
    void theManualMatchesTheStoredFigures() throws IOException {
        assertThat(Page.generated(ROOT))
                .containsKeys(ROOT.resolve("README.md"), ROOT.resolve("docs/benchmarks.md"))
                .allSatisfy((file, expected) -> assertThat(file)
                        .content(StandardCharsets.UTF_8)
                        .as("regenerate %s with: benchmarks/run --page tables", file)
                        .isEqualTo(expected));
    }

    @Test
    void anExcerptSelectsRowsAndColumns() {
        assertThat(new Excerpt(List.of("1 member"), List.of("median")).of(PUTS).figures())
                .containsExactly(PUTS.figures().getFirst());
        assertThatThrownBy(() -> new Excerpt(List.of("5 members"), List.of()).of(PUTS))
                .hasMessage("the figures of 'benchmarks/run --stale' have no row '5 members'");
    }

    @Test
    void anExcerptLinksToAllFigures() throws IOException {
        FigureTable heap = Page.read(ROOT.resolve("benchmarks/figures")).get("heap");

        assertThat(Page.written(between("heap", ""), Map.of("heap", heap)))
                .contains("| Concord |", "> Excerpt from [heap.tsv](../benchmarks/figures/heap.tsv)")
                .doesNotContain("cache2k");
    }

    @Test
    void theSummaryHasEachShareOfWrites() throws IOException {
        Map<String, FigureTable> sheets = Page.read(ROOT.resolve("benchmarks/figures"));
        List<Figure> statements = Stream.of("0 % writes", "10 % writes", "Spring Data, 5 % writes")
                .flatMap(row -> Stream.of(
                                "Hazelcast", "Ehcache", "Concord single node", "Concord, two clients", "no cache")
                        .map(column -> new Figure(row, column, column.length(), Unit.COUNT)))
                .toList();
        sheets.put("helpdesk", new FigureTable("", "", "", List.of(), statements));

        assertThat(Page.summarized(between("summary", ""), sheets)).contains("""
                        |  | no cache | Concord | Ehcache | Hazelcast |
                        |---|---|---|---|---|
                        | helpdesk: statements per request, 0 % writes | 8 | 20 | 7 | 9 |
                        | helpdesk: statements per request, 10 % writes | 8 | 20 | 7 | 9 |
                        | shop: stale pages served |""");
    }

    @Test
    void theSummaryNamesWhatIsMissing() {
        assertThatThrownBy(() -> Summary.ofReadme(Map.of())).hasMessage("the summary needs the figures 'helpdesk'");
        assertThatThrownBy(() -> Summary.ofReadme(Map.of("helpdesk", PUTS, "application", PUTS)))
                .hasMessage("the summary needs 'stale' of 'no cache' in the figures 'application'");
    }

    @Test
    void replacesOnlyTheOldTable() {
        assertThat(Page.written(between("puts", "old\n"), Map.of("puts", PUTS))).isEqualTo(between("puts", """
                        |  | puts | median |
                        |---|---|---|
                        | 1 member | 12,100/s † | 73.5 µs |
                        | 3 members |  | 390 µs to 423 µs |

                        > [puts.tsv](../benchmarks/figures/puts.tsv), 2026-12-18, `benchmarks/run --stale`
                        """));
    }

    @Test
    void eachTableNamesItsMachineAndTheConfigurationOfItsPeers() throws IOException {
        List<String> peers = Stream.concat(
                        Stream.of("Kryo"),
                        Stream.of(SystemUnderTest.values())
                                .filter(system -> system != SystemUnderTest.CONCORD)
                                .map(system -> system.title().replaceFirst(" .*", "")))
                .toList();
        assertThat(Page.read(ROOT.resolve("benchmarks/figures"))).isNotEmpty().allSatisfy((name, table) -> {
            assertThat(table.machine()).as(name).contains("cores", "JDK");
            peers.stream()
                    .filter(table.toMarkdown()::contains)
                    .forEach(peer -> assertThat(table.configurations())
                            .as("the configuration of %s in %s", peer, name)
                            .anyMatch(line -> line.startsWith(peer)));
        });
    }

    @Test
    void noFiguresAreLostOrMissing() {
        assertThatThrownBy(() -> Page.written("", Map.of("puts", PUTS)))
                .hasMessage("the page has no marker or link for the figures 'puts'");
        assertThatThrownBy(() -> Page.written(between("puts", ""), Map.of())).hasMessage("there are no figures 'puts'");
        String linked = "See [puts.tsv](../benchmarks/figures/puts.tsv).";
        assertThat(Page.written(linked, Map.of("puts", PUTS))).isEqualTo(linked);
    }

    @Test
    void fileKeepsFourDigits() {
        assertThat(PUTS.toText()).contains("# 2 cores\n", "1 member\tmedian\t73510\tns\n");
        assertThat(FigureTable.ofText(PUTS.toText()).toText()).isEqualTo(PUTS.toText());
        assertThatThrownBy(() -> FigureTable.ofText("")).hasMessageStartingWith("invalid figures file");
        assertThatThrownBy(() -> FigureTable.ofText(PUTS.toText() + "puts\n"))
                .hasMessage("expected row, column, value and unit: puts");
    }

    private static Results results() throws IOException {
        try (InputStream in = PageTest.class.getResourceAsStream("results.json")) {
            return Results.ofJson(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
    }

    @Test
    void systemsAreComparedWithConcordOnTheLeader() throws IOException {
        Map<String, FigureTable> sheets = ResultComparison.of(results());
        assertThat(sheets.get("others").figures())
                .contains(
                        new Figure("Concord 0.1.0, leader", "get hit, immutable value, 1 thread", 1, Unit.TIMES),
                        new Figure(
                                "Hazelcast 5.7.0",
                                "get hit, immutable value, 1 thread",
                                800,
                                Unit.TIMES,
                                Caveat.UNSETTLED),
                        new Figure("Concord 0.1.0, leader", "put, 1 thread, median", 1, Unit.TIMES, Caveat.UNSETTLED));
        assertThat(sheets.get("heap").figures())
                .contains(new Figure("Hazelcast", "1,000,000 entries", 300, Unit.BYTES));
        assertThat(sheets.get("others").configurations())
                .contains(SystemUnderTest.HAZELCAST.configuration("5.7.0"))
                .noneMatch(line -> line.startsWith("Redisson"));
        assertThat(sheets).doesNotContainKey("growth");
    }

    @Test
    void clientIsComparedWithTheLeader() throws IOException {
        Results results = results();
        SeriesKey put = new SeriesKey(
                SystemUnderTest.CONCORD,
                OperationType.PUT,
                ValueType.STRING,
                WorkloadLocation.LEADER,
                3,
                1,
                WorkloadStep.VALUE_BYTES);
        Sample sample = results.of(put).get(0);
        SeriesKey client = new SeriesKey(
                SystemUnderTest.CONCORD,
                OperationType.PUT,
                ValueType.STRING,
                WorkloadLocation.CLIENT,
                3,
                1,
                WorkloadStep.VALUE_BYTES);
        Sample slower =
                new Sample(client, 1, sample.perSecond() / 2, 0, sample.p50() * 4, 0, 0, 0, 1, sample.histogram());
        Results both = new Results(
                results.setup(), results.systems(), List.of(sample, slower), results.heaps(), results.pauses());
        assertThat(ResultComparison.of(both).get("others").figures())
                .contains(
                        new Figure("Concord 0.1.0, client", "put, 1 thread", 2, Unit.TIMES, Caveat.UNSETTLED),
                        new Figure("Concord 0.1.0, client", "put, 1 thread, median", 4, Unit.TIMES, Caveat.UNSETTLED),
                        new Figure(
                                "1× in absolute terms",
                                "put, 1 thread, median",
                                sample.p50(),
                                Unit.NANOSECONDS,
                                Caveat.UNSETTLED));
    }

    private static WorkloadResult done(long... nanos) {
        Histogram latencies = new Histogram(3);
        for (long one : nanos) {
            latencies.recordValue(one);
        }
        return new WorkloadResult(nanos.length, 1, 1, latencies);
    }

    @Test
    void aPercentileOfFewSamplesIsTheMaximum() {
        Histogram latencies = done(LongStream.range(1, 500).toArray()).latencies();
        assertThat(Percentiles.figure("put", "p99", latencies, 99).text()).isEqualTo("499 ns (max)");
        latencies.recordValue(500);
        assertThat(Percentiles.figure("put", "p99", latencies, 99).text()).isEqualTo("495 ns");
        assertThat(Percentiles.figure("put", "p99.9", latencies, 99.9).text()).isEqualTo("500 ns (max)");
    }

    @Test
    void roundsAreSettledIfAtLeastThreeAgree() {
        assertThat(new Rounds(List.of(100.0, 100.0)).isSettled()).isFalse();
        assertThat(new Rounds(List.of(125.0, 100.0, 110.0)).isSettled()).isTrue();
        assertThat(new Rounds(List.of(126.0, 100.0, 110.0)).isSettled()).isFalse();
        assertThat(new Rounds(List.of(900.0, 100.0, 110.0, 105.0, 99.0)).isSettled())
                .isTrue();
        assertThat(new Rounds(List.of(900.0, 400.0, 200.0, 105.0, 99.0)).isSettled())
                .isFalse();
    }

    @Test
    void convertsJmhResults() {
        assertThat(JmhResults.figures("""
                        "Benchmark","Mode","Threads","Samples","Score","Score Error (99.9%)","Unit","Param: cache","Param: entities","Param: provider","Param: system","Param: type"
                        "io.concordcache.benchmarks.jmh.OneJvm.get","avgt",1,5,63.000000,1.000000,"ns/op",,,,CONCORD,STRING
                        "io.concordcache.benchmarks.jmh.AnnotatedHit.annotated","avgt",1,5,686.000000,1.000000,"ns/op",,,CONCORD,,
                        "io.concordcache.benchmarks.jmh.AnnotatedHit.get","avgt",1,5,236.000000,1.000000,"ns/op",,,CONCORD,,
                        "io.concordcache.benchmarks.hibernate.Update.update","avgt",1,5,1600.000000,900.000000,"us/op",MEMBER_1,1,,,
                        """))
                .containsExactly(
                        new Figure("`get`", "Concord", 63, Unit.NANOSECONDS),
                        new Figure("annotated method hit, overhead over `get`", "Concord", 450, Unit.NANOSECONDS),
                        new Figure(
                                "Hibernate: transaction with 1 update",
                                "Concord",
                                1_600_000,
                                Unit.NANOSECONDS,
                                Caveat.UNSETTLED));
    }
}
