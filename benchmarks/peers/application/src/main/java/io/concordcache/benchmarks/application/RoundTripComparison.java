package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Rounds;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Compares minimal transactions on a network so slow that their time is mostly awaited round trips. */
final class RoundTripComparison {
    private static final Request FIND = new Request(Action.FIND_VARIANT, 0);
    private static final Request FIND_UNCHANGED = new Request(Action.FIND_VARIANT, 500);
    private static final Request UPDATE = new Request(Action.LOWER_STOCK, 0);
    private static final Request INSERT = new Request(Action.INSERT_PURCHASE, 0);
    private static final Request BRANDS = new Request(Action.UPDATE_BRANDS, 0);
    private static final Request VARIANTS = new Request(Action.UPDATE_VARIANTS, 1);
    private static final long RARE_READ_MILLIS = 3000;

    /** Long enough for an unlock that was not awaited. */
    private static final long PAUSE_MILLIS = 60;

    private interface Round {
        double nanos(Deployment deployment) throws Exception;
    }

    private final List<Deployment> deployments;
    private final int rounds;
    private final Map<Column, IdleCpuMeter> cpu = new EnumMap<>(Column.class);
    private final List<Figure> figures = new ArrayList<>();

    RoundTripComparison(List<Deployment> deployments, int rounds) {
        this.deployments = deployments;
        this.rounds = rounds;
    }

    List<Figure> commits() throws Exception {
        Phases.concurrently(deployments, this::warmUp);
        measureCommits();
        return figures;
    }

    List<Figure> all() throws Exception {
        Phases.concurrently(deployments, this::warmUp);
        measureRareReads();
        measureCommits();
        for (Fault fault : List.of(Fault.NONE, Fault.ONE_SERVER, Fault.ALL_SERVERS)) {
            measureLongestRead(fault);
        }
        return figures;
    }

    private void measureCommits() throws Exception {
        compare("insert into an uncached table", shop -> repeat(shop, INSERT, 3, instance -> pause()));
        compare("the insert, back to back", shop -> repeat(shop, INSERT, 5, instance -> {}));
        compare(
                "lock and update a row that the other instance reads",
                shop -> repeat(shop, UPDATE, 3, instance -> {
                    pause();
                    find(shop, instance + 1, FIND);
                }));
        compare("a query and 20 stateless updates", shop -> repeat(shop, BRANDS, 1, instance -> pause()));
        compare("the same, on elements of a cached collection", shop -> repeat(shop, VARIANTS, 1, instance -> pause()));
        compare("eight users update one row, per commit", RoundTripComparison::hotRow);
        for (Deployment shop : deployments) {
            shop.checkPlacement();
            figures.add(new Figure(
                    "idle CPU time during these writes",
                    shop.column().title(),
                    cpuOf(shop).percent(),
                    Unit.PERCENT));
        }
    }

    private IdleCpuMeter cpuOf(Deployment shop) {
        return cpu.computeIfAbsent(shop.column(), column -> new IdleCpuMeter());
    }

    /** Compiles the code, opens the connections, and lets Concord learn with which statement each transaction ends. */
    private void warmUp(Deployment shop) throws Exception {
        for (Action action : List.of(FIND.action(), INSERT.action(), UPDATE.action(), VARIANTS.action())) {
            Users users = new Users(8, Duration.ZERO, user -> () -> new Request(action, 10L * user));
            var unused = users.run(shop, Duration.ofSeconds(rounds));
        }
        var unused = repeat(shop, BRANDS, 1, instance -> {});
    }

    /** Returns the mean of the instances' medians. */
    private static double repeat(Deployment shop, Request request, int times, Phases.Task<Integer> before)
            throws Exception {
        double sum = 0;
        for (int instance = 0; instance < shop.column().instances(); instance++) {
            Samples samples = new Samples();
            for (int i = 0; i < times; i++) {
                before.run(instance);
                samples.add(shop.send(instance, request));
            }
            sum += samples.checked().medianNanos();
        }
        return sum / shop.column().instances();
    }

    private static double hotRow(Deployment shop) throws Exception {
        Timeline timeline = new Users(8, Duration.ZERO, user -> () -> UPDATE).run(shop, Duration.ofSeconds(1));
        var unused = timeline.samples().checked();
        return timeline.meanIntervalNanos();
    }

    private void measureRareReads() throws Exception {
        for (Deployment shop : deployments) {
            find(shop, 0, FIND_UNCHANGED);
            find(shop, 0, FIND_UNCHANGED);
        }
        Map<Column, List<Double>> nanos = new EnumMap<>(Column.class);
        for (int i = 0; i < rounds; i++) {
            Thread.sleep(RARE_READ_MILLIS);
            runRound(shop -> find(shop, 0, FIND_UNCHANGED), nanos);
        }
        add("a warm `find` of an unchanged row, one request in 3 s", nanos);
    }

    private void measureLongestRead(Fault fault) throws Exception {
        Users readers = new Users(2, Duration.ofMillis(20), user -> () -> FIND);
        for (Deployment shop : deployments) {
            for (Timeline timeline : fault.observe(shop, readers)) {
                double nanos = (double) timeline.samples().checked().latencies().getMaxValue();
                figures.add(new Figure(
                        "longest `find`: " + fault.title, shop.column().title(), nanos, Unit.NANOSECONDS));
            }
        }
    }

    private static double find(Deployment shop, int instance, Request request)
            throws BenchmarkFailedException, InterruptedException {
        Samples.Sample sample = shop.send(instance, request);
        if (sample.response().failed() || (sample.isStale() && !shop.column().isPeer())) {
            throw new BenchmarkFailedException(shop.column() + " answered " + request + " with " + sample);
        }
        return (double) sample.response().nanos();
    }

    private static void pause() throws InterruptedException {
        Thread.sleep(PAUSE_MILLIS);
    }

    private void compare(String row, Round round) throws Exception {
        Map<Column, List<Double>> nanos = new EnumMap<>(Column.class);
        for (int i = 0; i < rounds; i++) {
            runRound(
                    shop -> {
                        cpuOf(shop).start();
                        double result = round.nanos(shop);
                        cpuOf(shop).stop();
                        return result;
                    },
                    nanos);
        }
        add(row, nanos);
    }

    private void runRound(Round round, Map<Column, List<Double>> nanos) throws Exception {
        for (Deployment shop : deployments) {
            nanos.computeIfAbsent(shop.column(), column -> new ArrayList<>()).add(round.nanos(shop));
        }
    }

    /** Adds the time without a cache, and the other columns as multiples of it. Without that column, adds their times. */
    private void add(String row, Map<Column, List<Double>> nanos) {
        List<Double> uncached = nanos.get(Column.NONE);
        nanos.forEach((column, values) -> {
            Figure time = new Rounds(values).figure(row, column.title(), Unit.NANOSECONDS);
            if (uncached == null || column == Column.NONE) {
                figures.add(time);
            } else {
                double ratio = time.value() / new Rounds(uncached).median();
                figures.add(new Figure(row, column.title(), ratio, Unit.TIMES, time.caveat()));
            }
        });
    }
}
