package io.concordcache.benchmarks.application;

import io.concordcache.benchmarks.BenchmarkFailedException;
import io.concordcache.benchmarks.application.shop.Action;
import io.concordcache.benchmarks.application.shop.Response;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToDoubleFunction;
import org.HdrHistogram.Histogram;

/** The requests of one column in one state of the cache. A statistic of no successful requests is NaN. Thread-safe. */
final class Samples {
    /** A request; it is stale if it saw a value whose replacement was acknowledged before it was sent. */
    record Sample(Action action, Response response, boolean isStale) {}

    private final List<Sample> samples = new ArrayList<>();
    private long packets;

    synchronized void add(Sample sample) {
        samples.add(sample);
    }

    synchronized void addPackets(long count) {
        packets += count;
    }

    synchronized double packetsPerRequest() {
        return (double) packets / samples.size();
    }

    synchronized Samples only(Action action) {
        Samples chosen = new Samples();
        samples.stream().filter(sample -> sample.action() == action).forEach(chosen::add);
        return chosen;
    }

    synchronized double count() {
        return samples.size();
    }

    synchronized double stale() {
        return (double) samples.stream().filter(Sample::isStale).count();
    }

    double failed() {
        return count() - successes().size();
    }

    /** Returns these samples, unless one failed or is stale. */
    Samples checked() throws BenchmarkFailedException {
        if (failed() + stale() > 0) {
            throw new BenchmarkFailedException("a request failed or showed a stale value");
        }
        return this;
    }

    double meanNanos() {
        return mean(response -> (double) response.nanos());
    }

    double medianNanos() {
        return successes().isEmpty() ? Double.NaN : (double) latencies().getValueAtPercentile(50);
    }

    double statements() {
        return mean(Response::statements);
    }

    double waits() {
        return mean(response -> (double) response.waits());
    }

    Histogram latencies() {
        Histogram latencies = new Histogram(3);
        successes().forEach(response -> latencies.recordValue(response.nanos()));
        return latencies;
    }

    private double mean(ToDoubleFunction<Response> value) {
        return successes().stream().mapToDouble(value).average().orElse(Double.NaN);
    }

    private synchronized List<Response> successes() {
        return samples.stream()
                .map(Sample::response)
                .filter(response -> !response.failed())
                .toList();
    }
}
