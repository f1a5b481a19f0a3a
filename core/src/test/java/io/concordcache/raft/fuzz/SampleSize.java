package io.concordcache.raft.fuzz;

import java.util.List;
import java.util.stream.IntStream;

/**
 * How many seeds or inputs a randomized test tries. The default tier tries the first twentieth, {@code -Pfull} all of them. A test
 * that uses this has the tag {@code sampled}, by which the long tier runs it with all of them. The gate tries a tenth.
 */
public final class SampleSize {
    private static final long DIVISOR = Long.getLong("test.sample.divisor", 1);

    private SampleSize() {}

    /** Returns the system property if it is set, or else this tier's share of {@code full}. */
    public static long of(String property, long full) {
        return Long.getLong(property, Math.max(1, full / DIVISOR));
    }

    /** Returns this tier's share of the cases, evenly spaced and starting with the first. */
    public static <T> List<T> select(T[] cases) {
        return IntStream.range(0, cases.length)
                .filter(index -> index % DIVISOR == 0)
                .mapToObj(index -> cases[index])
                .toList();
    }
}
