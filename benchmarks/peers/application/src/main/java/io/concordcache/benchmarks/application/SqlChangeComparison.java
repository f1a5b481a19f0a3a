package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Rounds;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Compares clients without and with {@code sql-changes=all}, in alternating rounds. */
final class SqlChangeComparison {
    private static final String OFF = "off";
    private static final String ON = "`sql-changes=all`";
    private static final String RATIO = "ratio";
    private static final int POLL_INTERVAL_MILLIS = 200;
    private static final int MAX_BULK_ROWS = 50_000;

    record Side(Deployment shop, SqlWriter writer) {}

    private interface Round {
        double nanos(Side side) throws Exception;
    }

    private final Side off;
    private final Side on;
    private final Phases.Size size;
    private final List<Figure> figures = new ArrayList<>();

    SqlChangeComparison(Side off, Side on, Phases.Size size) {
        this.off = off;
        this.on = on;
        this.size = size;
    }

    /** Takes the measurements of the warm mix, which must run first: plain SQL leaves one of the caches stale. */
    List<Figure> measure(Measurements mix) throws Exception {
        addMix(mix, "mean latency", Unit.NANOSECONDS, Samples::meanNanos);
        addMix(mix, "SQL statements", Unit.NUMBER, Samples::statements);
        compare("hits: a parent and its collection of 100", this::hits);
        compare("single-row commit through Hibernate", this::hibernateCommits);
        compare("single-row commit by plain SQL", this::sqlTransactions);
        compare("single-row auto-commit by plain SQL", side -> medianNanos(variant -> lowerStock(side, variant)));
        visibility();
        pollingCpu("database CPU: a second of polling, idle", 0);
        for (Side side : List.of(off, on)) {
            side.writer()
                    .execute("insert into part select -i, 'Part', i % 100 from generate_series(1, ?) i", MAX_BULK_ROWS);
        }
        for (int rows : List.of(1000, MAX_BULK_ROWS)) {
            compare(
                    String.format(Locale.ROOT, "database CPU: update of %,d rows", rows),
                    side -> bulkUpdate(side, rows));
        }
        pollingCpu("database CPU: a second of polling, 1,000 changes", 1000);
        return figures;
    }

    private void addMix(Measurements mix, String title, Unit unit, ToDoubleFunction<Samples> statistic)
            throws BenchmarkFailedException {
        add(
                "warm mix: " + title,
                unit,
                statistic.applyAsDouble(mix.of(Scenario.WARM, Column.CLIENT).checked()),
                statistic.applyAsDouble(mix.of(Scenario.WARM, Column.WATCHING).checked()));
    }

    private void add(String row, Unit unit, double without, double with) {
        figures.add(new Figure(row, OFF, without, unit));
        figures.add(new Figure(row, ON, with, unit));
        figures.add(new Figure(row, RATIO, with / without, Unit.TIMES));
    }

    private void compare(String row, Round round) throws Exception {
        List<Double> without = new ArrayList<>();
        List<Double> with = new ArrayList<>();
        for (int i = 0; i < size.repetitions(); i++) {
            without.add(afterPolls(round, off));
            with.add(afterPolls(round, on));
        }
        List<Double> ratios = IntStream.range(0, with.size())
                .mapToObj(i -> with.get(i) / without.get(i))
                .toList();
        figures.add(new Rounds(without).figure(row, OFF, Unit.NANOSECONDS));
        figures.add(new Rounds(with).figure(row, ON, Unit.NANOSECONDS));
        figures.add(new Rounds(ratios).figure(row, RATIO, Unit.TIMES));
    }

    /** Keeps the invalidations of one round out of the next. */
    private static double afterPolls(Round round, Side side) throws Exception {
        Thread.sleep(2L * POLL_INTERVAL_MILLIS);
        return round.nanos(side);
    }

    private double hits(Side side) throws Exception {
        Request read = new Request(Action.READ_BUNDLE, 0);
        side.shop().awaitCached(read);
        Samples samples = new Samples();
        for (int i = 0; i < size.turn(); i++) {
            samples.add(side.shop().send(i, read));
        }
        return samples.checked().medianNanos();
    }

    private double hibernateCommits(Side side) throws Exception {
        Samples samples = new Samples();
        for (int i = 0; i < size.turn() / 5; i++) {
            samples.add(side.shop().send(i, new Request(Action.CHANGE_PRICE, i)));
        }
        return samples.checked().medianNanos();
    }

    private double sqlTransactions(Side side) throws Exception {
        return medianNanos(variant -> {
            side.writer().begin();
            lowerStock(side, variant);
            side.writer().commit();
        });
    }

    private double medianNanos(Phases.Task<Integer> write) throws Exception {
        Histogram latencies = new Histogram(3);
        for (int i = 0; i < size.turn(); i++) {
            long began = System.nanoTime();
            write.run(i);
            latencies.recordValue(System.nanoTime() - began);
        }
        return (double) latencies.getValueAtPercentile(50);
    }

    private static void lowerStock(Side side, long variant) throws Exception {
        side.writer().execute("update variant set stock = stock - 1 where id = ?", variant);
    }

    private void visibility() throws Exception {
        Request page = new Request(Action.DETAIL, 0);
        Random random = new Random(0);
        Histogram delays = new Histogram(3);
        Thread.sleep(2L * POLL_INTERVAL_MILLIS);
        for (int i = 0; i < size.turn() / 2; i++) {
            on.shop().awaitCached(page);
            // Otherwise each change would follow a poll immediately.
            Thread.sleep(random.nextInt(POLL_INTERVAL_MILLIS));
            List<String> old = on.shop()
                    .await(i, page, response -> response.statements() == 0)
                    .values();
            long began = System.nanoTime();
            lowerStock(on, 0);
            on.shop().await(i, page, response -> !response.values().containsAll(old));
            delays.recordValue(System.nanoTime() - began);
        }
        figures.add(
                new Figure("change visible: median", ON, (double) delays.getValueAtPercentile(50), Unit.NANOSECONDS));
        figures.add(new Figure("change visible: maximum", ON, (double) delays.getMaxValue(), Unit.NANOSECONDS));
    }

    private static double bulkUpdate(Side side, int rows) throws Exception {
        side.writer().execute("vacuum analyze part");
        long before = side.writer().ownCpuNanos();
        updateParts(side, rows);
        return (double) (side.writer().ownCpuNanos() - before);
    }

    private static void updateParts(Side side, int rows) throws Exception {
        side.writer().execute("update part set name = reverse(name) where id between ? and -1", -rows);
    }

    private void pollingCpu(String row, int rows) throws Exception {
        long before = on.writer().shopCpuNanos();
        long began = System.nanoTime();
        for (int i = 1; i <= size.repetitions(); i++) {
            updateParts(on, rows);
            TimeUnit.NANOSECONDS.sleep(began + TimeUnit.SECONDS.toNanos(i) - System.nanoTime());
        }
        double nanos = (double) (on.writer().shopCpuNanos() - before);
        figures.add(new Figure(row, ON, nanos / size.repetitions(), Unit.NANOSECONDS));
    }
}
