package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import io.concordcache.benchmarks.Percentiles;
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
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.Nullable;

/** Compares the shop with more users than database connections: at full load, with a hot row, and during each {@link Fault}. */
final class UserComparison {
    /** The database connections of each instance. */
    static final int POOL_SIZE = 10;

    /** The parts of the comparison, in the order in which they run. */
    enum State {
        FULL_LOAD(null),
        HOT_ROW(null),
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
    private static final int USERS = 32;
    private static final Duration ROUND = Duration.ofMillis(1500);

    /** The queues at the pool and at the hot row form in this time, which is not measured. */
    private static final Duration RAMP_UP = Duration.ofSeconds(2);

    /** Leaves CPU time for the failover. */
    private static final Duration THINK_TIME = Duration.ofMillis(100);

    private final List<Deployment> deployments;
    private final int rounds;

    /** Stretches the runs without pauses on a slower network, so that they have as many requests. */
    private final long slowdown;

    private final List<Figure> figures = new ArrayList<>();
    private final Map<Column, Samples> totals = new EnumMap<>(Column.class);

    UserComparison(List<Deployment> deployments, int rounds, Duration roundTrip) {
        this.slowdown = Math.max(1, roundTrip.dividedBy(DEFAULT_ROUND_TRIP));
        this.deployments = deployments;
        this.rounds = rounds;
    }

    List<Figure> measure(Set<State> states) throws Exception {
        for (Deployment shop : deployments) {
            warmUp(shop);
        }
        for (State state : states) {
            Fault fault = state.fault;
            if (fault != null) {
                for (Deployment shop : deployments) {
                    observe(fault, shop);
                }
            } else if (state == State.FULL_LOAD) {
                fullLoad("full load", UnaryOperator.identity());
            } else {
                fullLoad(
                        "hot row",
                        request -> request.action() == Action.CHECKOUT ? new Request(Action.CHECKOUT, 0) : request);
            }
        }
        totals.forEach((column, samples) -> {
            figures.add(new Figure("all requests", column.title(), samples.count(), Unit.COUNT));
            figures.add(new Figure("stale", column.title(), samples.stale(), Unit.COUNT));
            figures.add(new Figure("failed", column.title(), samples.failed(), Unit.COUNT));
        });
        return figures;
    }

    /** Each user continues its sequence of requests from one run to the next. */
    private static Users users(Duration thinkTime, UnaryOperator<Request> change) {
        List<Traffic> traffic = IntStream.range(0, USERS)
                .mapToObj(user -> Traffic.ofUser(user, USERS))
                .toList();
        return new Users(
                USERS, thinkTime, user -> () -> change.apply(traffic.get(user).next()));
    }

    /** Shows every product on each instance, and then runs the mix. */
    private void warmUp(Deployment shop) throws Exception {
        Phases.concurrently(IntStream.range(0, USERS).boxed().toList(), user -> {
            try (UserConnection connection = shop.connect(user)) {
                for (int product = user / 2; product < Shop.PRODUCTS; product += USERS / 2) {
                    var unused = connection.send(new Request(Action.DETAIL, product));
                }
            }
        });
        count(
                shop.column(),
                users(Duration.ZERO, UnaryOperator.identity()).run(shop, Duration.ofSeconds(rounds * slowdown)));
    }

    private void fullLoad(String title, UnaryOperator<Request> change) throws Exception {
        for (Deployment shop : deployments) {
            IdleCpuMeter cpu = new IdleCpuMeter();
            Timeline whole = users(Duration.ZERO, change).runDuring(shop, unused -> {
                Thread.sleep(RAMP_UP.toMillis());
                cpu.start();
                Thread.sleep(ROUND.toMillis() * rounds * slowdown);
                cpu.stop();
            });
            shop.checkPlacement();
            count(shop.column(), whole);
            Timeline steady = whole.after(RAMP_UP);
            String column = shop.column().title();
            figures.add(new Figure(title + ": throughput", column, steady.successesPerSecond(), Unit.PER_SECOND));
            figures.add(Percentiles.figure(title + ": p99", column, steady.latencies(action -> true), 99));
            figures.add(Percentiles.figure(title + ": median write", column, steady.latencies(Action::writes), 50));
            figures.add(new Figure(title + ": idle CPU time", column, cpu.percent(), Unit.PERCENT));
        }
    }

    private void observe(Fault fault, Deployment shop) throws Exception {
        List<Timeline> timelines = fault.observe(shop, users(THINK_TIME, UnaryOperator.identity()));
        timelines.forEach(timeline -> addFault(fault.title, shop.column(), timeline));
        if (!timelines.isEmpty()) {
            Samples all = new Samples();
            timelines.forEach(timeline -> timeline.entries().forEach(entry -> all.add(entry.sample())));
            figures.add(new Figure(fault.title + ": failed", shop.column().title(), all.failed(), Unit.COUNT));
            figures.add(new Figure(fault.title + ": stale", shop.column().title(), all.stale(), Unit.COUNT));
        }
    }

    private void addFault(String title, Column column, Timeline timeline) {
        count(column, timeline);
        figures.add(new Figure(title + ": throughput", column.title(), timeline.successesPerSecond(), Unit.PER_SECOND));
        figures.add(Percentiles.figure(title + ": p99", column.title(), timeline.latencies(action -> true), 99));
        Histogram reads = timeline.latencies(Predicate.not(Action::writes));
        Histogram writes = timeline.latencies(Action::writes);
        addTime(title + ": longest read", column, reads.getMaxValue());
        addTime(title + ": longest write", column, writes.getMaxValue());
        addTime(title + ": longest time without a commit", column, timeline.longestGapNanos(Action::writes));
    }

    private void addTime(String row, Column column, long nanos) {
        figures.add(new Figure(row, column.title(), (double) nanos, Unit.NANOSECONDS));
    }

    private void count(Column column, Timeline timeline) {
        Samples total = totals.computeIfAbsent(column, unused -> new Samples());
        timeline.entries().forEach(entry -> total.add(entry.sample()));
    }
}
