package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Percentiles;
import io.concordcache.benchmarks.ThroughputTrend;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Column;
import io.concordcache.benchmarks.application.shop.Request;
import io.concordcache.benchmarks.application.shop.Shop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Compares the shop with more users than database connections: at full load, with a hot row, and during each {@link Fault}. One column runs at a time. */
final class UserComparison {
    /** The database connections of each instance. */
    static final int POOL_SIZE = 10;

    /** The parts of the comparison, in the order in which they run. */
    enum State {
        FRESH(null),
        FULL_LOAD(null),
        FIXED_RATE(null),
        HOT_ROW(null),
        SLOW_NETWORK(null),
        NO_FAILURE(Fault.NONE),
        ONE_SERVER(Fault.ONE_SERVER),
        ALL_SERVERS(Fault.ALL_SERVERS),
        KILLED_INSTANCE(Fault.KILLED_INSTANCE);

        private final @Nullable Fault fault;

        State(@Nullable Fault fault) {
            this.fault = fault;
        }

        @Override
        public String toString() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    private static final Duration DEFAULT_ROUND_TRIP = Duration.ofMillis(10);
    private static final Duration SLOW_ROUND_TRIP = Duration.ofMillis(40);
    private static final int USERS = 32;
    private static final Duration ROUND = Duration.ofMillis(1500);
    private static final Duration WARM_UP_INTERVAL = Duration.ofSeconds(3);
    private static final int WARM_UP_INTERVALS_PER_ROUND = 5;

    /** The fixed rate, which the shop sustains without a cache. */
    private static final int REQUESTS_PER_SECOND = 350;

    /** The queues at the pool and at the hot row form in this time, which is not measured. */
    private static final Duration RAMP_UP = Duration.ofSeconds(2);

    /** Leaves CPU time for the failover. */
    private static final Duration THINK_TIME = Duration.ofMillis(100);

    private final Testbed testbed;
    private final int rounds;

    /** Stretches the runs without pauses on a slower network, so that they have as many requests. */
    private final long slowdown;

    private final Map<State, List<Figure>> figures = new EnumMap<>(State.class);
    private final Map<Column, Samples> totals = new EnumMap<>(Column.class);

    UserComparison(Testbed testbed, int rounds) {
        this.slowdown = Math.max(1, testbed.roundTrip().dividedBy(DEFAULT_ROUND_TRIP));
        this.testbed = testbed;
        this.rounds = rounds;
    }

    /** Measures a deployment that has just started. */
    void measure(Deployment shop, Set<State> states) throws Exception {
        showEveryProduct(shop);
        if (states.contains(State.FRESH)) {
            add(State.FRESH, fresh(shop));
        }
        ThroughputTrend trend = new ThroughputTrend(rounds * WARM_UP_INTERVALS_PER_ROUND);
        count(
                shop.column(),
                users(Duration.ZERO, UnaryOperator.identity())
                        .warmUp(shop, trend, WARM_UP_INTERVAL.multipliedBy(slowdown)));
        for (State state : states) {
            List<Figure> measured = switch (state) {
                case FRESH -> List.of();
                case FULL_LOAD -> fullLoad(shop, ROUND.multipliedBy(2L * rounds * slowdown));
                case FIXED_RATE -> fixedRate(shop);
                case HOT_ROW -> hotRow(shop);
                case SLOW_NETWORK -> slowNetwork(shop);
                case NO_FAILURE, ONE_SERVER, ALL_SERVERS, KILLED_INSTANCE ->
                    observe(Objects.requireNonNull(state.fault), shop);
            };
            add(
                    state,
                    measured.stream()
                            .map(figure -> figure.unsettledIf(isTimed(figure) && !trend.isSettled()))
                            .toList());
        }
    }

    private static boolean isTimed(Figure figure) {
        return figure.unit() == Unit.NANOSECONDS || figure.unit() == Unit.PER_SECOND;
    }

    private void add(State state, List<Figure> more) {
        figures.computeIfAbsent(state, _ -> new ArrayList<>()).addAll(more);
    }

    /** Returns the figures of the slow network, which have a table of their own. */
    List<Figure> slowNetworkFigures() {
        return figures.getOrDefault(State.SLOW_NETWORK, List.of());
    }

    /** Returns the figures of all other states, and the counts of the whole run. */
    List<Figure> figures() {
        List<Figure> all = new ArrayList<>();
        figures.forEach((state, some) -> all.addAll(state == State.SLOW_NETWORK ? List.of() : some));
        totals.forEach((column, samples) -> {
            all.add(new Figure("all requests", column.title(), samples.count(), Unit.COUNT));
            all.add(new Figure("stale", column.title(), samples.stale(), Unit.COUNT));
            all.add(new Figure("failed", column.title(), samples.failed(), Unit.COUNT));
        });
        return all;
    }

    /** Each user continues its sequence of requests from one run to the next. */
    private static Users users(Duration thinkTime, UnaryOperator<Request> change) {
        List<Traffic> traffic = IntStream.range(0, USERS)
                .mapToObj(user -> Traffic.ofUser(user, USERS))
                .toList();
        return new Users(
                USERS, thinkTime, user -> () -> change.apply(traffic.get(user).next()));
    }

    private static Request buyHotRow(Request request) {
        return request.action() == Action.CHECKOUT ? new Request(Action.CHECKOUT, 0) : request;
    }

    private static void showEveryProduct(Deployment shop) throws Exception {
        Phases.concurrently(IntStream.range(0, USERS).boxed().toList(), user -> {
            try (UserConnection connection = shop.connect(user)) {
                for (int product = user / 2; product < Shop.PRODUCTS; product += USERS / 2) {
                    var _ = connection.send(new Request(Action.DETAIL, product));
                }
            }
        });
    }

    private List<Figure> fresh(Deployment shop) throws Exception {
        Timeline steady = runWithoutPauses(shop, UnaryOperator.identity());
        return List.of(throughput("fresh JVMs", shop, steady), p99("fresh JVMs", shop, steady));
    }

    private List<Figure> hotRow(Deployment shop) throws Exception {
        return overview("hot row", shop, runWithoutPauses(shop, UserComparison::buyHotRow));
    }

    private Timeline runWithoutPauses(Deployment shop, UnaryOperator<Request> change) throws Exception {
        return steady(
                shop, users(Duration.ZERO, change).run(shop, RAMP_UP.plus(ROUND.multipliedBy(rounds * slowdown))));
    }

    private List<Figure> fixedRate(Deployment shop) throws Exception {
        Traffic traffic = new Traffic(0);
        FixedRateUsers users = new FixedRateUsers(
                2 * USERS, Math.max(1, REQUESTS_PER_SECOND / slowdown), () -> buyHotRow(traffic.next()));
        Timeline whole = users.run(shop, RAMP_UP.plus(ROUND.multipliedBy(2L * rounds * slowdown)));
        return overview("hot row at a fixed rate", shop, steady(shop, whole));
    }

    private List<Figure> slowNetwork(Deployment shop) throws Exception {
        List<Figure> measured = new ArrayList<>();
        testbed.withRoundTrip(SLOW_ROUND_TRIP, _ -> measured.addAll(fullLoad(shop, ROUND.multipliedBy(3L * rounds))));
        return measured;
    }

    private List<Figure> fullLoad(Deployment shop, Duration duration) throws Exception {
        String column = shop.column().title();
        IdleCpuMeter idle = new IdleCpuMeter();
        ProcessCpuMeter cpu = new ProcessCpuMeter(shop);
        ReplicationMeter replication = shop.column().hasCluster() ? new ReplicationMeter(shop, testbed) : null;
        Timeline whole = users(Duration.ZERO, UnaryOperator.identity()).runDuring(shop, _ -> {
            Thread.sleep(RAMP_UP.toMillis());
            idle.start();
            cpu.start();
            Thread.sleep(duration.toMillis());
            cpu.stop();
            idle.stop();
        });
        List<Figure> ofCluster = new ArrayList<>();
        if (replication != null) {
            ofCluster.add(new Figure(
                    "full load: replication messages per log entry",
                    column,
                    replication.packetsPerEntry(),
                    Unit.NUMBER));
        }
        if (shop.column().hasClients()) {
            ofCluster.add(new Figure(
                    "full load: clients that read from the leader",
                    column,
                    (double) shop.cluster().clientsOfLeader(),
                    Unit.COUNT));
        }
        Timeline steady = steady(shop, whole);
        List<Figure> measured = new ArrayList<>(overview("full load", shop, steady));
        measured.add(new Figure("full load: idle CPU time", column, idle.percent(), Unit.PERCENT));
        double requests = Math.max(1, steady.successesPerSecond() * (double) duration.toMillis() / 1000);
        cpu.nanos()
                .forEach((process, nanos) -> measured.add(
                        time("full load: CPU time per request, " + process, shop.column(), (double) nanos / requests)));
        measured.addAll(ofCluster);
        return measured;
    }

    /** Counts all requests of a run, and returns those after its ramp-up. */
    private Timeline steady(Deployment shop, Timeline whole) throws BenchmarkFailedException {
        shop.checkLeader();
        count(shop.column(), whole);
        return whole.after(RAMP_UP);
    }

    private static List<Figure> overview(String title, Deployment shop, Timeline timeline) {
        return List.of(
                throughput(title, shop, timeline),
                p99(title, shop, timeline),
                Percentiles.figure(
                        title + ": median write", shop.column().title(), timeline.latencies(Action::writes), 50));
    }

    private static Figure throughput(String title, Deployment shop, Timeline timeline) {
        return new Figure(
                title + ": throughput", shop.column().title(), timeline.successesPerSecond(), Unit.PER_SECOND);
    }

    private static Figure p99(String title, Deployment shop, Timeline timeline) {
        return Percentiles.figure(title + ": p99", shop.column().title(), timeline.latencies(action -> true), 99);
    }

    private List<Figure> observe(Fault fault, Deployment shop) throws Exception {
        String title = fault.title;
        Column column = shop.column();
        List<Figure> measured = new ArrayList<>();
        Samples all = new Samples();
        for (Timeline timeline : fault.observe(shop, users(THINK_TIME, UnaryOperator.identity()))) {
            count(column, timeline);
            timeline.entries().forEach(entry -> all.add(entry.sample()));
            Histogram reads = timeline.latencies(Predicate.not(Action::writes));
            Histogram writes = timeline.latencies(Action::writes);
            measured.add(throughput(title, shop, timeline));
            measured.add(p99(title, shop, timeline));
            measured.add(time(title + ": longest read", column, (double) reads.getMaxValue()));
            measured.add(time(title + ": longest write", column, (double) writes.getMaxValue()));
            measured.add(time(title + ": longest time without a commit", column, (double)
                    timeline.longestGapNanos(Action::writes)));
        }
        if (!measured.isEmpty()) {
            measured.add(new Figure(title + ": failed", column.title(), all.failed(), Unit.COUNT));
            measured.add(new Figure(title + ": stale", column.title(), all.stale(), Unit.COUNT));
        }
        return measured;
    }

    private static Figure time(String row, Column column, double nanos) {
        return new Figure(row, column.title(), nanos, Unit.NANOSECONDS);
    }

    private void count(Column column, Timeline timeline) {
        Samples total = totals.computeIfAbsent(column, _ -> new Samples());
        timeline.entries().forEach(entry -> total.add(entry.sample()));
    }
}
