package io.concordcache.benchmarks;

import io.concordcache.benchmarks.Chart.Line;
import io.concordcache.benchmarks.Chart.Point;
import io.concordcache.benchmarks.Chart.Tick;
import io.concordcache.benchmarks.FigureTable.Caveat;
import io.concordcache.benchmarks.ReportElement.Charts;
import io.concordcache.benchmarks.ReportElement.Code;
import io.concordcache.benchmarks.ReportElement.Heading;
import io.concordcache.benchmarks.ReportElement.Table;
import io.concordcache.benchmarks.ReportElement.Text;
import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.DoubleFunction;
import java.util.function.DoubleUnaryOperator;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Renders results as Markdown, or as HTML with charts. */
final class ReportRenderer {
    private static final String TITLE = "Concord and others, side by side";

    private final Results results;
    private final List<ReportElement> blocks = new ArrayList<>();

    private ReportRenderer(Results results) {
        this.results = results;
        head();
        targets();
        charts();
        figures();
        heaps();
        pauses();
    }

    static String markdown(Results results) {
        return new ReportRenderer(results)
                .blocks.stream()
                        .map(ReportElement::toMarkdown)
                        .filter(block -> !block.isEmpty())
                        .collect(Collectors.joining("\n"));
    }

    /** Returns a self-contained HTML page. */
    static String html(Results results) {
        String body = new ReportRenderer(results)
                .blocks.stream().map(ReportElement::toHtml).collect(Collectors.joining("\n"));
        return resource("page.html").replace("TITLE", TITLE).replace("BODY", body);
    }

    static String resource(String name) {
        try (InputStream in = Objects.requireNonNull(ReportRenderer.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void head() {
        Results.Setup setup = results.setup();
        blocks.add(new Heading(1, TITLE));
        blocks.add(new Text("Measured on %s: %s, %s.".formatted(setup.date(), setup.machine(), setup.jdk())));
        blocks.add(
                new Text(
                        "Members are separate JVMs on one machine. Unless noted, there are 10,000 entries with 16-character"
                                + " String keys and 100-byte values. Medians of %d rounds of %s s each, after %s s"
                                        .formatted(
                                                setup.rounds(),
                                                FigureFormatter.plain(setup.seconds()),
                                                FigureFormatter.plain(setup.warmUp()))
                                + " of warm-up per workload. All systems stay up, and run each workload in turn in each round."));
        blocks.add(new Code(setup.command()));
        blocks.add(new Table(
                List.of("system", "version", "configuration"),
                results.systems().stream()
                        .map(system -> List.of(
                                system.candidate().title(),
                                system.version(),
                                system.notRun() == null ? system.candidate().how() : "not run: " + system.notRun()))
                        .toList()));
    }

    private void targets() {
        blocks.add(new Heading(2, "Targets"));
        blocks.add(new Table(
                List.of("what", "Concord", "compared with", "ratio", "target", "verdict"),
                PerformanceTargets.of(results).stream()
                        .map(row -> List.of(
                                row.what(), row.ours(), row.peer(), row.ratio(), row.target(), verdict(row.isMet())))
                        .toList()));
    }

    private static String verdict(@Nullable Boolean isMet) {
        if (isMet == null) {
            return "not measured";
        }
        return isMet ? "✔ met" : "✘ missed";
    }

    // Charts

    private void charts() {
        Predicate<SeriesKey> put =
                series -> series.work() == OperationType.PUT && series.valueBytes() == WorkloadStep.VALUE_BYTES;
        Predicate<SeriesKey> main = series ->
                series.members() == results.members() || series.candidate().isLocal();
        Predicate<SeriesKey> one = series -> series.threads() == 1 && series.type() == ValueType.STRING;
        List<Chart> charts = new ArrayList<>();
        charts.add(latencies(
                "get hit, 1 thread: latency",
                main.and(one)
                        .and(series -> series.work() == OperationType.GET
                                && series.valueBytes() == WorkloadStep.VALUE_BYTES)));
        charts.add(latencies("put, 1 thread: latency", main.and(one).and(put)));
        charts.add(against(
                "puts per second by thread count", "threads", main.and(put), SeriesKey::threads, ReportRenderer::log2));
        charts.add(against(
                "puts per second, 1 thread, by cluster size",
                "members",
                one.and(put).and(series -> !series.candidate().isLocal()),
                SeriesKey::members,
                x -> x));
        for (OperationType work : List.of(OperationType.GET, OperationType.PUT)) {
            charts.add(against(
                    work.name().toLowerCase(Locale.ROOT) + "s per second, 1 thread, by value size",
                    "bytes",
                    main.and(one).and(series -> series.work() == work),
                    SeriesKey::valueBytes,
                    ReportRenderer::log2));
        }
        List<Chart> shown = charts.stream().filter(Chart::hasData).toList();
        if (!shown.isEmpty()) {
            blocks.add(new Charts(shown));
        }
    }

    private static double log2(double x) {
        return Math.log(x) / Math.log(2);
    }

    private static Line line(SeriesKey series, List<Point> points) {
        WorkloadLocation place = series.place();
        boolean isDashed = place == WorkloadLocation.FOLLOWER || place == WorkloadLocation.CLIENT;
        return new Line(
                series.candidate() + (isDashed ? " dashed" : ""),
                series.candidate().title() + (place.isOneOfSeveral() ? ", " + place : ""),
                points);
    }

    /** Plots latency by percentile. */
    private Chart latencies(String title, Predicate<SeriesKey> which) {
        double[] percentiles = {0, 50, 90, 99, 99.9, 99.99};
        List<Tick> ticks = new ArrayList<>();
        for (double percentile : percentiles) {
            ticks.add(new Tick(rarity(percentile), FigureFormatter.plain(percentile) + " %"));
        }
        List<Line> lines = new ArrayList<>();
        results.series().stream().filter(which).forEach(series -> {
            Histogram all = new Histogram(3);
            results.of(series).forEach(sample -> all.add(sample.latencies()));
            double batch = results.of(series).get(0).batch();
            List<Point> points = new ArrayList<>();
            for (double percentile : percentiles) {
                if (Percentiles.hasEnoughSamples(all, percentile)) {
                    points.add(
                            new Point(rarity(percentile), Math.max(1, all.getValueAtPercentile(percentile)) / batch));
                }
            }
            lines.add(line(series, points));
        });
        return new Chart(title, "percentile", ticks, FigureFormatter::time, lines);
    }

    private static double rarity(double percentile) {
        return Math.log10(100 / (100 - percentile));
    }

    /** Plots the throughput of each system and role against one parameter. */
    private Chart against(
            String title,
            String xTitle,
            Predicate<SeriesKey> which,
            ToIntFunction<SeriesKey> what,
            DoubleUnaryOperator scale) {
        Map<String, TreeMap<Integer, SeriesKey>> lines = new LinkedHashMap<>();
        results.series().stream()
                .filter(which)
                .forEach(series -> lines.computeIfAbsent(
                                series.candidate() + " " + series.place(), any -> new TreeMap<>())
                        .put(what.applyAsInt(series), series));
        lines.values().removeIf(line -> line.size() < 2);
        return new Chart(
                title,
                xTitle,
                lines.values().stream()
                        .flatMap(line -> line.keySet().stream())
                        .distinct()
                        .sorted()
                        .map(x -> new Tick(scale.applyAsDouble(x), String.format(Locale.ROOT, "%,d", x)))
                        .toList(),
                FigureFormatter::rate,
                lines.values().stream()
                        .map(line -> line(
                                line.firstEntry().getValue(),
                                line.entrySet().stream()
                                        .map(entry -> new Point(
                                                scale.applyAsDouble(entry.getKey()),
                                                median(entry.getValue(), Sample::perSecond)))
                                        .toList()))
                        .toList());
    }

    // Tables

    private void figures() {
        blocks.add(new Heading(2, "Figures"));
        blocks.add(new Text("Gets below 5 µs are timed in batches of 1,000, so their percentiles are those of the batch"
                + " means. The spread is the range over the rounds, with † if they are unsettled. Where a round"
                + " has too few samples for a percentile, the maximum is shown. Throughput of putAll counts entries."));
        groups().forEach((title, group) -> {
            blocks.add(new Heading(3, title));
            blocks.add(new Table(
                    List.of("system", "on", "per second", "spread", "mean", "p50", "p99", "p99.9"),
                    group.stream().map(this::figures).toList()));
        });
    }

    private List<String> figures(SeriesKey series) {
        DoubleFunction<String> time = series.work() == OperationType.MIXED ? nanos -> "" : FigureFormatter::time;
        return List.of(
                series.candidate().title(),
                series.place().toString(),
                FigureFormatter.whole(median(series, Sample::perSecond)),
                spread(series),
                time.apply(median(series, Sample::mean)),
                time.apply(median(series, Sample::p50)),
                tail(series, 99, Sample::p99),
                tail(series, 99.9, Sample::p999));
    }

    private String tail(SeriesKey series, double percentile, ToDoubleFunction<Sample> figure) {
        if (series.work() == OperationType.MIXED) {
            return "";
        }
        List<Sample> rounds = results.of(series);
        if (rounds.stream().allMatch(round -> Percentiles.hasEnoughSamples(round.latencies(), percentile))) {
            return FigureFormatter.time(median(series, figure));
        }
        double max = rounds.stream().mapToDouble(Sample::max).max().orElseThrow();
        return FigureFormatter.time(max) + Caveat.MAXIMUM.suffix;
    }

    /** Groups the series by workload title. Single-JVM systems join the first cluster group with the same workload. */
    private Map<String, List<SeriesKey>> groups() {
        Map<String, List<SeriesKey>> groups = new LinkedHashMap<>();
        for (SeriesKey series : results.series()) {
            String work = series.step().title();
            String title = work + "; " + series.members() + (series.members() == 1 ? " member" : " members");
            String group = series.candidate().isLocal()
                    ? groups.keySet().stream()
                            .filter(other -> other.startsWith(work + ";"))
                            .findFirst()
                            .orElse(title)
                    : title;
            groups.computeIfAbsent(group, any -> new ArrayList<>()).add(series);
        }
        return groups;
    }

    private double median(SeriesKey series, ToDoubleFunction<Sample> figure) {
        return results.median(series, figure).orElse(Double.NaN);
    }

    private String spread(SeriesKey series) {
        var rates = results.of(series).stream().mapToDouble(Sample::perSecond).summaryStatistics();
        return FigureFormatter.whole(rates.getMin()) + " to " + FigureFormatter.whole(rates.getMax())
                + (results.rounds(series, Sample::perSecond).isSettled() ? "" : Caveat.UNSETTLED.suffix);
    }

    private void heaps() {
        if (results.heaps().isEmpty()) {
            return;
        }
        blocks.add(new Heading(2, "Heap"));
        blocks.add(
                new Text("One member with an unbounded cache: heap in use after GC, minus that of the empty cache."));
        blocks.add(new Table(
                List.of("system", "entries", "bytes per entry", "overhead over a payload of " + Results.Heap.PAYLOAD),
                results.heaps().stream()
                        .map(heap -> List.of(
                                heap.candidate().title(),
                                String.format(Locale.ROOT, "%,d", heap.entries()),
                                FigureFormatter.whole(heap.bytesPerEntry()),
                                FigureFormatter.whole(heap.bytesPerEntry() - Results.Heap.PAYLOAD)))
                        .toList()));
    }

    private void pauses() {
        if (results.pauses().isEmpty()) {
            return;
        }
        blocks.add(new Heading(2, "GC pauses"));
        blocks.add(
                new Text("G1, while 64 threads put on one member; includes all members of a system and all rounds."));
        Map<String, List<Results.Pauses>> groups = results.pauses().stream()
                .collect(Collectors.groupingBy(
                        pauses -> pauses.candidate().title() + "|" + pauses.members(),
                        LinkedHashMap::new,
                        Collectors.toList()));
        blocks.add(new Table(
                List.of("system", "members", "seconds", "pauses", "together", "longest"),
                groups.values().stream().map(ReportRenderer::pauses).toList()));
    }

    private static List<String> pauses(List<Results.Pauses> rounds) {
        Results.Pauses first = rounds.get(0);
        return List.of(
                first.candidate().title(),
                String.valueOf(first.members()),
                FigureFormatter.digits(
                        rounds.stream().mapToDouble(Results.Pauses::seconds).sum()),
                String.valueOf(rounds.stream().mapToInt(Results.Pauses::count).sum()),
                FigureFormatter.digits(rounds.stream()
                                .mapToDouble(Results.Pauses::totalMillis)
                                .sum())
                        + " ms",
                FigureFormatter.digits(rounds.stream()
                                .mapToDouble(Results.Pauses::longestMillis)
                                .max()
                                .orElse(0))
                        + " ms");
    }
}
