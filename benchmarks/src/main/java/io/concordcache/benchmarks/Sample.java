package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.WorkloadResult;
import org.HdrHistogram.Histogram;

/**
 * The measurement of one series in one round. Latencies are in nanoseconds; for operations timed in batches they are
 * batch means.
 *
 * @param round starts at 1
 * @param perSecond operations per second, or entries per second for putAll
 * @param mean the mean latency per operation over the whole round
 * @param batch the number of operations timed together
 * @param histogram the batch latencies in HdrHistogram's encoding
 */
record Sample(
        SeriesKey series,
        int round,
        double perSecond,
        double mean,
        double p50,
        double p99,
        double p999,
        double max,
        int batch,
        String histogram) {

    static Sample of(SeriesKey series, int round, WorkloadResult done) {
        Histogram latencies = done.latencies();
        double batch = done.batch();
        return new Sample(
                series,
                round,
                done.operations() * 1e9 / done.nanos(),
                latencies.getMean() / batch,
                latencies.getValueAtPercentile(50) / batch,
                latencies.getValueAtPercentile(99) / batch,
                latencies.getValueAtPercentile(99.9) / batch,
                latencies.getMaxValue() / batch,
                done.batch(),
                done.encodedLatencies());
    }

    Histogram latencies() {
        return WorkloadResult.decode(histogram);
    }
}
