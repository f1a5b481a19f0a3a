package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.OperationType;
import io.concordcache.benchmarks.member.ValueType;

/**
 * Identifies a measurement that is repeated in each round.
 *
 * @param members the cluster size
 * @param threads the threads on each member under load
 * @param valueBytes the value size
 */
record SeriesKey(
        SystemUnderTest candidate,
        OperationType work,
        ValueType type,
        WorkloadLocation place,
        int members,
        int threads,
        int valueBytes) {

    WorkloadStep step() {
        return new WorkloadStep(work, type, valueBytes, threads, WorkloadStep.Where.ONE);
    }
}
