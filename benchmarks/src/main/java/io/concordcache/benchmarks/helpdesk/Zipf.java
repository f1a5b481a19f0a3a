package io.concordcache.benchmarks.helpdesk;

import java.util.Arrays;
import java.util.Random;

/** Chooses an id from 1 upwards, with a probability that is inversely proportional to it. */
final class Zipf {
    private final double[] sums;

    Zipf(int ids) {
        sums = new double[ids];
        double sum = 0;
        for (int id = 1; id <= ids; id++) {
            sum += 1.0 / id;
            sums[id - 1] = sum;
        }
    }

    long next(Random random) {
        int found = Arrays.binarySearch(sums, random.nextDouble(sums[sums.length - 1]));
        return found < 0 ? -found : found + 1L;
    }
}
