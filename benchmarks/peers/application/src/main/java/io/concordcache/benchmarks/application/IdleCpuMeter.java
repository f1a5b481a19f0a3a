package io.concordcache.benchmarks.application;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Measures the idle share of the machine's CPU time, over one or more intervals. Near zero, a figure shows CPU time rather than waits. */
final class IdleCpuMeter {
    // Columns of /proc/stat. The later ones are included in the first two.
    private static final int IDLE = 4;
    private static final int IO_WAIT = 5;
    private static final int STEAL = 8;

    private long idleTicks;
    private long allTicks;

    void start() throws IOException {
        addTicks(-1);
    }

    void stop() throws IOException {
        addTicks(1);
    }

    double percent() {
        return 100.0 * (double) idleTicks / (double) Math.max(1, allTicks);
    }

    private void addTicks(int sign) throws IOException {
        String[] columns = Files.readAllLines(Path.of("/proc/stat")).get(0).split(" +", -1);
        for (int column = 1; column <= STEAL; column++) {
            long ticks = sign * Long.parseLong(columns[column]);
            allTicks += ticks;
            idleTicks += column == IDLE || column == IO_WAIT ? ticks : 0;
        }
    }
}
