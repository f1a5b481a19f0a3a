package io.concordcache.benchmarks.shards;

import io.concordcache.benchmarks.FigureTable.Figure;
import io.concordcache.benchmarks.FigureTable.Unit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Compares the servers' CPU time for the same number of puts: an ordinary cache on one shard, and a partitioned cache on four. */
final class ServerCpuBenchmark {
    private static final List<Integer> THREADS = List.of(1, 16, 64);
    private static final int ROUNDS = 3;

    private ServerCpuBenchmark() {}

    /** @param seconds the time for which the single shard is measured at each number of threads */
    static List<Figure> run(Deployment one, Deployment four, double seconds) {
        List<Figure> figures = new ArrayList<>();
        for (int threads : THREADS) {
            long puts = 0;
            long[] single = new long[1];
            long[] sharded = new long[four.cpuNanos().length];
            for (int round = 0; round < ROUNDS; round++) {
                long[] before = one.cpuNanos();
                long count = Workload.putFor(one.ordinary(), threads, seconds / ROUNDS);
                accumulate(single, before, one.cpuNanos());
                before = four.cpuNanos();
                Workload.putWhile(four.partitioned(), threads, done -> done < count);
                accumulate(sharded, before, four.cpuNanos());
                puts += count;
            }
            double baseline = Math.max(1, single[0]);
            double busiest = (double) Arrays.stream(sharded).max().orElseThrow();
            String row = threads + (threads == 1 ? " thread" : " threads");
            figures.add(new Figure(row, "one shard", baseline / (double) puts, Unit.NANOSECONDS));
            figures.add(new Figure(row, "busiest of four shards", busiest / (double) puts, Unit.NANOSECONDS));
            figures.add(new Figure(row, "ratio", busiest / baseline, Unit.TIMES));
            figures.add(new Figure(
                    row,
                    "ratio of all four together",
                    (double) Arrays.stream(sharded).sum() / baseline,
                    Unit.TIMES));
        }
        return figures;
    }

    private static void accumulate(long[] sums, long[] before, long[] after) {
        Arrays.setAll(sums, server -> sums[server] + after[server] - before[server]);
    }
}
