package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Rounds;
import io.concordcache.benchmarks.application.helpdesk.HelpdeskMain;
import io.concordcache.benchmarks.application.helpdesk.HelpdeskMain.Load;
import io.concordcache.benchmarks.application.helpdesk.HelpdeskMain.Outcome;
import io.concordcache.benchmarks.application.helpdesk.HelpdeskMain.Pages;
import io.concordcache.benchmarks.application.shop.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;

/** Times the helpdesk on two instances. The columns take turns with the same requests, and a figure is the median of its rounds. */
final class HelpdeskComparison {
    static final List<Column> COLUMNS = List.of(Column.NONE, Column.CLIENT, Column.HAZELCAST);

    /** The users of each instance at full load. */
    private static final int USERS = 16;

    private static final int ROUNDS = 5;

    /** The rounds of one column. */
    private static final class Series {
        final List<Double> rates = new ArrayList<>();
        final LongAdder statements = new LongAdder();
        final LongAdder conflicts = new LongAdder();
        final Deployment deployment;
        final ProcessCpuMeter cpu;

        Series(Deployment deployment) {
            this.deployment = deployment;
            cpu = new ProcessCpuMeter(deployment);
        }

        void round(Load load) throws Exception {
            cpu.start();
            long began = System.nanoTime();
            Phases.concurrently(List.of(0, 1), instance -> {
                Outcome outcome = Outcome.of(deployment.ask(instance, load.toLine()));
                statements.add(outcome.statements());
                conflicts.add(outcome.conflicts());
            });
            rates.add(2 * load.requests() * 1e9 / (double) (System.nanoTime() - began));
            cpu.stop();
            deployment.checkLeader();
        }

        double cpuNanos(String processPrefix) {
            return cpu.nanos().entrySet().stream()
                    .filter(process -> process.getKey().startsWith(processPrefix))
                    .mapToDouble(Map.Entry::getValue)
                    .sum();
        }
    }

    private final List<Deployment> deployments;
    private final int divisor;
    private final List<Figure> figures = new ArrayList<>();

    /** Takes the started deployments of {@link #COLUMNS}, and a number by which to divide the requests. */
    HelpdeskComparison(List<Deployment> deployments, int divisor) {
        this.deployments = deployments;
        this.divisor = divisor;
    }

    List<Figure> measure() throws Exception {
        warmUp(deployments, load(Pages.MIX, 5, USERS, 5_000));
        var _ = compare("one user", deployments, load(Pages.MIX, 5, 1, 150));
        Load full = load(Pages.MIX, 5, USERS, 500);
        for (Series series : compare("full load", deployments, full)) {
            String column = series.deployment.column().title();
            double requests = 2.0 * ROUNDS * full.requests();
            figures.add(new Figure(
                    "full load: SQL statements", column, series.statements.doubleValue() / requests, Unit.NUMBER));
            figures.add(new Figure(
                    "full load: CPU time, application",
                    column,
                    series.cpuNanos("instance") / requests,
                    Unit.NANOSECONDS));
            figures.add(new Figure(
                    "full load: CPU time, database", column, series.cpuNanos("database") / requests, Unit.NANOSECONDS));
            figures.add(new Figure(
                    "full load: CPU time, all processes", column, series.cpuNanos("") / requests, Unit.NANOSECONDS));
            figures.add(new Figure("full load: version conflicts", column, series.conflicts.doubleValue(), Unit.COUNT));
        }

        List<Deployment> pair = deployments.subList(0, 2);
        Phases.concurrently(List.of(0, 1), instance -> pair.getLast().command(instance, HelpdeskMain.GO_AUTOMATIC));
        warmUp(pair, load(Pages.UNIQUE, 5, USERS, 1_000));
        var _ = compare("no query recurs, one user", pair, load(Pages.UNIQUE, 0, 1, 150));
        var _ = compare("no query recurs, full load", pair, load(Pages.UNIQUE, 0, USERS, 400));
        var _ = compare("no query recurs, 5 % writes, one user", pair, load(Pages.UNIQUE, 5, 1, 150));
        return figures;
    }

    private Load load(Pages pages, int writePercent, int users, int requestsOfAnInstance) {
        return new Load(pages, writePercent, users, requestsOfAnInstance / divisor);
    }

    private static void warmUp(List<Deployment> columns, Load load) throws Exception {
        for (Deployment deployment : columns) {
            new Series(deployment).round(load);
        }
    }

    private List<Series> compare(String title, List<Deployment> columns, Load load) throws Exception {
        System.err.println("        " + title);
        List<Series> all = columns.stream().map(Series::new).toList();
        for (int round = 0; round < ROUNDS; round++) {
            for (Series series : all) {
                series.round(load);
            }
        }
        for (Series series : all) {
            figures.add(new Rounds(series.rates)
                    .figure(title + ": throughput", series.deployment.column().title(), Unit.PER_SECOND));
        }
        return all;
    }
}
