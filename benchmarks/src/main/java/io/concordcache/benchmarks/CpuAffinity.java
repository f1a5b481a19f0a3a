package io.concordcache.benchmarks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Assigns CPU cores to the processes of a cluster.
 *
 * @param each dedicated cores per process, or 0 if all processes share all cores
 * @param all the ids of the available cores
 */
record CpuAffinity(int each, List<Integer> all) {
    static final CpuAffinity SHARED = new CpuAffinity(0, List.of());
    static final String PROGRAM = "taskset";

    private static final String ALLOWED = "Cpus_allowed_list:";

    /** Assigns {@code each} of the cores available to this JVM to every process. */
    static CpuAffinity ofThisMachine(int each) throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/status"))) {
            if (line.startsWith(ALLOWED)) {
                return new CpuAffinity(
                        each, numbers(line.substring(ALLOWED.length()).strip()));
            }
        }
        throw new IOException("/proc/self/status does not list the available cores");
    }

    /** Parses a Linux CPU list such as {@code 0-3,6}. */
    static List<Integer> numbers(String list) {
        List<Integer> numbers = new ArrayList<>();
        for (String range : list.split(",", -1)) {
            String[] ends = range.split("-", -1);
            for (int i = Integer.parseInt(ends[0]); i <= Integer.parseInt(ends[ends.length - 1]); i++) {
                numbers.add(i);
            }
        }
        return numbers;
    }

    /** Returns the command prefix that pins the process with this index to its cores. */
    List<String> command(int number) {
        if (each == 0) {
            return List.of();
        }
        String own = all.subList(number * each, (number + 1) * each).stream()
                .map(String::valueOf)
                .collect(Collectors.joining(","));
        return List.of(PROGRAM, "-c", own);
    }
}
