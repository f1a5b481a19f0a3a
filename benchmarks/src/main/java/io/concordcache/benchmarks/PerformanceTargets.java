package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.function.DoubleFunction;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Compares results with Concord's performance targets. */
final class PerformanceTargets {
    private static final Predicate<SystemUnderTest> PEERS =
            candidate -> !candidate.isLocal() && candidate != SystemUnderTest.CONCORD;
    private static final Predicate<SystemUnderTest> PEERS_OF_LATEST = PEERS.and(SystemUnderTest::readsLatest);

    private final Results results;
    private final int members;
    private final List<Row> rows = new ArrayList<>();

    private PerformanceTargets(Results results) {
        this.results = results;
        this.members = results.members();
    }

    /**
     * One target and its outcome.
     *
     * @param ours Concord's result, or a dash if not measured
     * @param peer the baseline, or empty if there is none
     * @param ratio the ratio of the two, or empty
     * @param target the required value
     * @param isMet null if a measurement is missing
     */
    record Row(
            String what,
            String ours,
            String peer,
            String ratio,
            String target,
            @Nullable Boolean isMet) {}

    static List<Row> of(Results results) {
        return new PerformanceTargets(results).rows();
    }

    private List<Row> rows() {
        for (WorkloadLocation place : List.of(WorkloadLocation.LEADER, WorkloadLocation.FOLLOWER)) {
            String on = ", on the " + place;
            SeriesKey get = ours(OperationType.GET, ValueType.STRING, place, 1);
            SeriesKey list = ours(OperationType.GET, ValueType.LIST, place, 1);
            time(
                    "get hit, immutable value" + on,
                    get,
                    Sample::mean,
                    only(SystemUnderTest.CAFFEINE_REFERENCE),
                    RatioBound.atMost(5));
            time(
                    "get hit, immutable value" + on,
                    get,
                    Sample::mean,
                    only(SystemUnderTest.HAZELCAST),
                    RatioBound.faster(1000));
            time(
                    "get hit, mutable value" + on,
                    list,
                    Sample::mean,
                    only(SystemUnderTest.CAFFEINE),
                    RatioBound.atMost(0.5));
        }
        SeriesKey mixed = ours(OperationType.MIXED, ValueType.STRING, WorkloadLocation.ALL, 2);
        rate("99 % gets, 2 threads on each member", mixed, PEERS, RatioBound.atLeast(5));
        rate("the same, vs. peers whose gets see the latest put", mixed, PEERS_OF_LATEST, RatioBound.atLeast(5));
        for (WorkloadLocation place : List.of(WorkloadLocation.LEADER, WorkloadLocation.FOLLOWER)) {
            String on = ", on the " + place;
            SeriesKey put = ours(OperationType.PUT, ValueType.STRING, place, 1);
            time("put, p50" + on, put, Sample::p50, only(SystemUnderTest.HAZELCAST), RatioBound.atMost(2.5));
            rate(
                    "put, 64 threads" + on,
                    ours(OperationType.PUT, ValueType.STRING, place, 64),
                    PEERS,
                    RatioBound.atLeast(1));
            rate(
                    "putAll of 1,000, entries" + on,
                    ours(OperationType.PUT_ALL, ValueType.STRING, place, 1),
                    PEERS,
                    RatioBound.atLeast(1.5));
        }
        alone();
        growth();
        heap();
        return rows;
    }

    private SeriesKey ours(OperationType work, ValueType type, WorkloadLocation place, int threads) {
        return new SeriesKey(SystemUnderTest.CONCORD, work, type, place, members, threads, WorkloadStep.VALUE_BYTES);
    }

    private static Predicate<SystemUnderTest> only(SystemUnderTest candidate) {
        return other -> other == candidate;
    }

    /** A bound on a ratio, with its display text. */
    private record RatioBound(String text, boolean isInverted, double least, double most) {
        static RatioBound atMost(double bound) {
            return new RatioBound("≤ " + bound(bound) + "×", false, 0, bound);
        }

        static RatioBound atLeast(double bound) {
            return new RatioBound("≥ " + bound(bound) + "×", false, bound, Double.MAX_VALUE);
        }

        static RatioBound faster(double bound) {
            return new RatioBound("≥ " + bound(bound) + "× faster", true, bound, Double.MAX_VALUE);
        }

        private static String bound(double bound) {
            return bound == Math.rint(bound) ? FigureFormatter.whole(bound) : String.valueOf(bound);
        }

        double ratio(double ours, double peer) {
            return isInverted ? peer / ours : ours / peer;
        }

        boolean isMetBy(double ratio) {
            return ratio >= least && ratio <= most;
        }
    }

    private record Peer(SystemUnderTest candidate, double figure) {}

    private void time(
            String what,
            SeriesKey ours,
            ToDoubleFunction<Sample> figure,
            Predicate<SystemUnderTest> peers,
            RatioBound want) {
        compare(
                what,
                results.median(ours, figure),
                best(ours, figure, peers, Comparator.naturalOrder()),
                FigureFormatter::time,
                want);
    }

    private void rate(String what, SeriesKey ours, Predicate<SystemUnderTest> peers, RatioBound want) {
        compare(
                what,
                results.median(ours, Sample::perSecond),
                best(ours, Sample::perSecond, peers, Comparator.reverseOrder()),
                FigureFormatter::rate,
                want);
    }

    /** Returns the best peer result for the same workload. */
    private Optional<Peer> best(
            SeriesKey ours,
            ToDoubleFunction<Sample> figure,
            Predicate<SystemUnderTest> peers,
            Comparator<Double> order) {
        return Arrays.stream(SystemUnderTest.values())
                .filter(peers)
                .flatMap(candidate -> {
                    WorkloadLocation place = ours.place() == WorkloadLocation.ALL
                            ? WorkloadLocation.ALL
                            : candidate.hasLeader() ? ours.place() : WorkloadLocation.ANY;
                    SeriesKey same = new SeriesKey(
                            candidate,
                            ours.work(),
                            ours.type(),
                            place,
                            candidate.isLocal() ? 1 : ours.members(),
                            ours.threads(),
                            ours.valueBytes());
                    return results.median(same, figure).stream().mapToObj(found -> new Peer(candidate, found));
                })
                .min(Comparator.comparing(Peer::figure, order));
    }

    private void compare(
            String what, OptionalDouble ours, Optional<Peer> peer, DoubleFunction<String> show, RatioBound want) {
        String mine = ours.isPresent() ? show.apply(ours.getAsDouble()) : "–";
        String theirs = peer.map(found -> found.candidate().title() + " " + show.apply(found.figure()))
                .orElse("not run");
        if (ours.isEmpty() || peer.isEmpty()) {
            rows.add(new Row(what, mine, theirs, "–", want.text(), null));
            return;
        }
        double ratio = want.ratio(ours.getAsDouble(), peer.get().figure());
        rows.add(new Row(what, mine, theirs, FigureFormatter.digits(ratio) + "×", want.text(), want.isMetBy(ratio)));
    }

    private void alone() {
        SeriesKey put = new SeriesKey(
                SystemUnderTest.CONCORD,
                OperationType.PUT,
                ValueType.STRING,
                WorkloadLocation.LEADER,
                1,
                1,
                WorkloadStep.VALUE_BYTES);
        SeriesKey many = new SeriesKey(
                SystemUnderTest.CONCORD,
                OperationType.PUT,
                ValueType.STRING,
                WorkloadLocation.LEADER,
                1,
                64,
                WorkloadStep.VALUE_BYTES);
        OptionalDouble p50 = results.median(put, Sample::p50);
        OptionalDouble perSecond = results.median(many, Sample::perSecond);
        absolute("single node: put, p50", p50, FigureFormatter::time, "≤ 40 µs", nanos -> nanos <= 40_000);
        absolute(
                "single node: put, 64 threads",
                perSecond,
                FigureFormatter::rate,
                "≥ 200,000/s",
                rate -> rate >= 200_000);
    }

    private void absolute(
            String what,
            OptionalDouble ours,
            DoubleFunction<String> show,
            String target,
            java.util.function.DoublePredicate isMet) {
        rows.add(
                ours.isEmpty()
                        ? new Row(what, "–", "", "–", target, null)
                        : new Row(
                                what, show.apply(ours.getAsDouble()), "", "", target, isMet.test(ours.getAsDouble())));
    }

    private void growth() {
        OptionalDouble three = results.median(growthSeries(3), Sample::p50);
        OptionalDouble seven = results.median(growthSeries(7), Sample::p50);
        if (three.isEmpty() || seven.isEmpty()) {
            return;
        }
        double ratio = seven.getAsDouble() / three.getAsDouble();
        rows.add(new Row(
                "put, p50: 7 members vs. 3",
                FigureFormatter.time(seven.getAsDouble()),
                "3 members " + FigureFormatter.time(three.getAsDouble()),
                FigureFormatter.digits(ratio) + "×",
                "≤ 1.6×",
                ratio <= 1.6));
    }

    private static SeriesKey growthSeries(int members) {
        return new SeriesKey(
                SystemUnderTest.CONCORD,
                OperationType.PUT,
                ValueType.STRING,
                WorkloadLocation.LEADER,
                members,
                1,
                WorkloadStep.VALUE_BYTES);
    }

    private void heap() {
        results.heaps().stream().map(Results.Heap::entries).distinct().forEach(entries -> {
            OptionalDouble ours = heap(only(SystemUnderTest.CONCORD), entries).stream()
                    .mapToDouble(Results.Heap::bytesPerEntry)
                    .findFirst();
            Optional<Peer> peer = heap(PEERS, entries).map(heap -> new Peer(heap.candidate(), heap.bytesPerEntry()));
            compare(
                    "heap per entry, %,d entries".formatted(entries),
                    ours,
                    peer,
                    bytes -> FigureFormatter.whole(bytes) + " B",
                    RatioBound.atMost(1));
        });
    }

    private Optional<Results.Heap> heap(Predicate<SystemUnderTest> which, long entries) {
        return results.heaps().stream()
                .filter(heap -> heap.entries() == entries && which.test(heap.candidate()))
                .min(Comparator.comparingDouble(Results.Heap::bytesPerEntry));
    }
}
