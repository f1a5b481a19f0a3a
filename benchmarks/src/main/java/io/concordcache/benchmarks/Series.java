package io.concordcache.benchmarks;

import io.concordcache.benchmarks.member.ValueType;
import io.concordcache.benchmarks.member.Work;

/**
 * Identifies a measurement that is repeated in each round.
 *
 * @param members the cluster size
 * @param threads the threads on each member under load
 * @param valueBytes the value size
 */
record Series(Candidate candidate, Work work, ValueType type, Place place, int members, int threads, int valueBytes) {

    Step step() {
        return new Step(work, type, valueBytes, threads, Step.Where.ONE);
    }
}
