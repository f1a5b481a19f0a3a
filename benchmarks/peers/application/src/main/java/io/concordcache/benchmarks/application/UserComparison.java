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
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.HdrHistogram.Histogram;

/** Compares the shop with more users than database connections: at full load, with a hot row, and during each {@link Fault}. */
final class UserComparison {
    /** The database connections of each instance. */
    static final int POOL_SIZE = 10;

    private static final int USERS = 32;
    private static final Duration ROUND = Duration.ofMillis(1500);

    /** The queues at the pool and at the hot row form in this time, which is not measured. */
    private static final Duration RAMP_UP = Duration.ofSeconds(2);

    /** Leaves CPU time for the failover. */
    private static final Duration THINK_TIME = Duration.ofMillis(100);

    private final List<Deployment> deployments;
    private final int rounds;
    private final List<Figure> figures = new ArrayList<>();
    private final Map<Column, Samples> totals = new EnumMap<>(Column.class);

    UserComparison(List<Deployment> deployments, int rounds) {
        this.deployments = deployments;
        this.rounds = rounds;
    }

    List<Figure> measure() throws Exception {
        for (Deployment shop : deployments) {
            warmUp(shop);
        }
        fullLoad("full load", UnaryOperator.identity());
        fullLoad("hot row", request -> request.action() == Action.CHECKOUT ? new Request(Action.CHECKOUT, 0) : request);
        for (Fault fault : Fault.values()) {
            for (Deployment shop : deployments) {
                observe(fault, shop);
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
        count(shop.column(), users(Duration.ZERO, UnaryOperator.identity()).run(shop, Duration.ofSeconds(rounds)));
    }

    private void fullLoad(String title, UnaryOperator<Request> change) throws Exception {
        for (Deployment shop : deployments) {
            Timeline whole = users(Duration.ZERO, change).run(shop, RAMP_UP.plus(ROUND.multipliedBy(rounds)));
            count(shop.column(), whole);
            Timeline steady = whole.after(RAMP_UP);
            String column = shop.column().title();
            figures.add(new Figure(title + ": throughput", column, steady.successesPerSecond(), Unit.PER_SECOND));
            figures.add(Percentiles.figure(title + ": p99", column, steady.latencies(action -> true), 99));
            figures.add(Percentiles.figure(title + ": median write", column, steady.latencies(Action::writes), 50));
        }
    }

    private void observe(Fault fault, Deployment shop) throws Exception {
        List<Timeline> timelines = fault.observe(shop, users(THINK_TIME, UnaryOperator.identity()));
        timelines.forEach(timeline -> addFault(fault.title, shop.column(), timeline));
        timelines.stream()
                .map(timeline -> timeline.samples().failed())
                .reduce(Double::sum)
                .map(failed ->
                        new Figure(fault.title + ": failed", shop.column().title(), failed, Unit.COUNT))
                .ifPresent(figures::add);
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
