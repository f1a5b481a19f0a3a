package io.concordcache.benchmarks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * The cumulative resource usage of processes, as reported by Linux.
 *
 * @param wakeUps voluntary context switches
 * @param calls read and write system calls
 * @param nanos CPU time
 * @param bytes bytes sent over the loopback interface by any process
 */
record ResourceUsage(long wakeUps, long calls, long nanos, long bytes) {
    static final ResourceUsage NONE = new ResourceUsage(0, 0, 0, 0);

    private static final Path PROC = Path.of("/proc");
    private static final int SENT = 9;

    /** Sums the usage of these processes. */
    static ResourceUsage of(List<Long> processes) throws IOException {
        ResourceUsage all = new ResourceUsage(0, 0, 0, sent(Files.readAllLines(PROC.resolve("self/net/dev"))));
        for (long process : processes) {
            all = all.plus(of(PROC.resolve(String.valueOf(process))));
        }
        return all;
    }

    private static ResourceUsage of(Path process) throws IOException {
        List<String> io = Files.readAllLines(process.resolve("io"));
        ResourceUsage all = new ResourceUsage(0, number(io, "syscr:") + number(io, "syscw:"), 0, 0);
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                all = all.plus(ofThread(thread));
            }
        }
        return all;
    }

    /** Returns the bytes that a process has written to storage, in whole pages, including files deleted since. */
    static long diskBytes(long process) throws IOException {
        return number(Files.readAllLines(PROC.resolve(process + "/io")), "write_bytes:");
    }

    private static ResourceUsage ofThread(Path thread) {
        try {
            String time = Files.readString(thread.resolve("schedstat"));
            return new ResourceUsage(
                    number(Files.readAllLines(thread.resolve("status")), "voluntary_ctxt_switches:"),
                    0,
                    Long.parseLong(time.substring(0, time.indexOf(' '))),
                    0);
        } catch (IOException e) {
            return NONE; // the thread has exited
        }
    }

    /** Parses the number on the line that starts with {@code word}. */
    static long number(List<String> lines, String word) {
        for (String line : lines) {
            if (line.startsWith(word)) {
                return Long.parseLong(line.substring(word.length()).strip());
            }
        }
        throw new IllegalArgumentException("no line begins with " + word);
    }

    /** Parses the bytes sent over the loopback interface from the lines of {@code /proc/net/dev}. */
    static long sent(List<String> interfaces) {
        for (String line : interfaces) {
            String[] words = line.strip().split("[: ]+", -1);
            if (words[0].equals("lo")) {
                return Long.parseLong(words[SENT]);
            }
        }
        throw new IllegalArgumentException("there is no loopback interface");
    }

    private ResourceUsage plus(ResourceUsage other) {
        return new ResourceUsage(
                wakeUps + other.wakeUps, calls + other.calls, nanos + other.nanos, bytes + other.bytes);
    }

    ResourceUsage since(ResourceUsage before) {
        return new ResourceUsage(
                wakeUps - before.wakeUps, calls - before.calls, nanos - before.nanos, bytes - before.bytes);
    }
}
