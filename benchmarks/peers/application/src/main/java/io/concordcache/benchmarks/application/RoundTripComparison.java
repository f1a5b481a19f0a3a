package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Rounds;
import io.concordcache.benchmarks.ThroughputTrend;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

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

    /** So long that the CPU time of a transaction is a small fraction of it. */
    private static final Duration COUNTED_ROUND_TRIP = Duration.ofMillis(40);

    /** So short that the warm-up is limited by CPU time. */
    private static final Duration WARM_UP_ROUND_TRIP = Duration.ofMillis(1);

    private static final Duration WARM_UP_INTERVAL = Duration.ofSeconds(2);
    private static final int WARM_UP_INTERVALS_PER_ROUND = 4;
    private static final List<Action> WARM_UP_ACTIONS =
            List.of(Action.CHECKOUT, FIND.action(), INSERT.action(), UPDATE.action(), VARIANTS.action());

    /** Concord learns from repeated transactions what they write, and which tables no query reads. */
    private static final Duration REHEARSAL = Duration.ofSeconds(3);

    private static final int CONCURRENT_USERS = 8;
    private static final int COUNTED_PER_ROUND = 3;

    /** The products from here on are written only by the counted transactions. A row that is written often would leave the near caches. */
    private static final int FIRST_COUNTED_PRODUCT = 600;

    private interface Round {
        double nanos(Deployment deployment) throws Exception;
    }

    private final Testbed testbed;
    private final List<Deployment> deployments;
    private final int rounds;
    private final Map<Column, IdleCpuMeter> cpu = new EnumMap<>(Column.class);
    private final Set<Column> unsettled = EnumSet.noneOf(Column.class);
    private final List<Figure> figures = new ArrayList<>();

    RoundTripComparison(Testbed testbed, List<Deployment> deployments, int rounds) {
        this.testbed = testbed;
        this.deployments = deployments;
        this.rounds = rounds;
    }

    /** Measures only the round trips of the three basic writes. */
    List<Figure> commits() throws Exception {
        for (Deployment shop : deployments) {
            testbed.withRoundTrip(WARM_UP_ROUND_TRIP, _ -> warmUp(shop));
            count("round trips of a checkout", shop, Action.CHECKOUT);
            count("round trips to lock and update a row", shop, UPDATE.action());
            count("round trips of an insert into an unqueried table", shop, INSERT.action());
            if (shop.column().hasClients()) {
                figures.add(new Figure(
                        "clients that read from the leader",
                        shop.column().title(),
                        (double) shop.cluster().clientsOfLeader(),
                        Unit.COUNT));
            }
            shop.checkLeader();
        }
        return figures;
    }

    List<Figure> all() throws Exception {
        var _ = commits();
        measureRareReads();
        measureCommits();
        for (Fault fault : List.of(Fault.NONE, Fault.ONE_SERVER, Fault.ALL_SERVERS)) {
            measureLongestRead(fault);
        }
        return figures;
    }

    /** Adds the time of a transaction in round trips. Both instances have just read its row, and nothing else is in flight. */
    private void count(String row, Deployment shop, Action action) throws Exception {
        long first = FIRST_COUNTED_PRODUCT + (action == Action.CHECKOUT ? 0L : 100L);
        int transactions = COUNTED_PER_ROUND * shop.column().instances();
        List<Double> roundTrips = new ArrayList<>();
        testbed.withRoundTrip(WARM_UP_ROUND_TRIP, _ -> {
            for (int i = 0; i < rounds * transactions; i++) {
                Request page = new Request(Action.DETAIL, first + i);
                for (int view = 0; view < 2 * shop.column().instances(); view++) {
                    find(shop, view, page);
                }
            }
        });
        Users users = new Users(CONCURRENT_USERS, Duration.ZERO, user -> () -> new Request(action, 10L * user));
        var _ = users.run(shop, REHEARSAL).samples().checked();
        testbed.withRoundTrip(COUNTED_ROUND_TRIP, roundTrip -> {
            long product = first;
            for (int round = 0; round < rounds; round++) {
                Samples samples = new Samples();
                for (int i = 0; i < transactions; i++) {
                    Thread.sleep(roundTrip.multipliedBy(4).toMillis());
                    find(shop, i + 1, new Request(Action.FIND_VARIANT, product));
                    samples.add(shop.send(i, new Request(action, product++)));
                }
                roundTrips.add(samples.checked().meanNanos() / (double) roundTrip.toNanos());
            }
        });
        add(new Rounds(roundTrips).figure(row, shop.column().title(), Unit.NUMBER), shop.column());
    }

    private void add(Figure figure, Column column) {
        figures.add(figure.unsettledIf(unsettled.contains(column)));
    }

    private void measureCommits() throws Exception {
        compare("inserts, back to back", shop -> repeat(shop, INSERT, 5, instance -> {}));
        compare("a query and 20 stateless updates", shop -> repeat(shop, BRANDS, 1, instance -> pause()));
        compare("the same, on elements of a cached collection", shop -> repeat(shop, VARIANTS, 1, instance -> pause()));
        compare("eight users update one row, per commit", RoundTripComparison::hotRow);
        for (Deployment shop : deployments) {
            shop.checkLeader();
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

    /** Compiles the code and opens the connections. */
    private void warmUp(Deployment shop) throws Exception {
        var _ = repeat(shop, BRANDS, 1, instance -> {});
        ThroughputTrend trend = new ThroughputTrend(rounds * WARM_UP_INTERVALS_PER_ROUND);
        Users users = new Users(CONCURRENT_USERS, Duration.ZERO, user -> {
            AtomicInteger turn = new AtomicInteger(user);
            return () -> new Request(WARM_UP_ACTIONS.get(turn.getAndIncrement() % WARM_UP_ACTIONS.size()), 10L * user);
        });
        var _ = users.warmUp(shop, trend, WARM_UP_INTERVAL);
        if (!trend.isSettled()) {
            unsettled.add(shop.column());
        }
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
        Timeline timeline =
                new Users(CONCURRENT_USERS, Duration.ZERO, user -> () -> UPDATE).run(shop, Duration.ofSeconds(1));
        var _ = timeline.samples().checked();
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
                add(time, column);
            } else {
                double ratio = time.value() / new Rounds(uncached).median();
                add(new Figure(row, column.title(), ratio, Unit.TIMES, time.caveat()), column);
            }
        });
    }
}
