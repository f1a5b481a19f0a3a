package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.application.shop.Action;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.HdrHistogram.Histogram;

/** The requests that {@link Users} sent in an interval. The last responses arrive after its end. */
record Timeline(long beganNanos, long endedNanos, List<Entry> entries) {
    record Entry(long sentNanos, long answeredNanos, Samples.Sample sample) {}

    /** Omits the start of the interval, with the responses that arrived in it. */
    Timeline after(Duration omitted) {
        long from = beganNanos + omitted.toNanos();
        return new Timeline(
                from,
                endedNanos,
                entries.stream()
                        .filter(entry -> entry.answeredNanos() - from > 0)
                        .toList());
    }

    Samples samples() {
        Samples samples = new Samples();
        entries.forEach(entry -> samples.add(entry.sample()));
        return samples;
    }

    double successesPerSecond() {
        return (double) successes().count() * 1e9 / (double) (endedNanos - beganNanos);
    }

    /** Returns the mean time from one response to the next. */
    double meanIntervalNanos() {
        LongSummaryStatistics times =
                entries.stream().mapToLong(Entry::answeredNanos).summaryStatistics();
        return (double) (times.getMax() - times.getMin()) / (entries.size() - 1);
    }

    /** Returns the times that users waited, also for requests that failed. */
    Histogram latencies(Predicate<Action> actions) {
        Histogram latencies = new Histogram(3);
        entries.stream()
                .filter(entry -> actions.test(entry.sample().action()))
                .forEach(entry -> latencies.recordValue(entry.answeredNanos() - entry.sentNanos()));
        return latencies;
    }

    /** Returns the longest time in which none of these actions succeeded. */
    long longestGapNanos(Predicate<Action> actions) {
        long[] times = successes()
                .filter(entry -> actions.test(entry.sample().action()))
                .mapToLong(Entry::answeredNanos)
                .sorted()
                .toArray();
        long longest = 0;
        long previous = beganNanos;
        for (long time : times) {
            longest = Math.max(longest, time - previous);
            previous = time;
        }
        return Math.max(longest, endedNanos - previous);
    }

    private Stream<Entry> successes() {
        return entries.stream()
                .filter(entry -> entry.answeredNanos() - endedNanos <= 0)
                .filter(entry -> !entry.sample().response().failed());
    }
}
