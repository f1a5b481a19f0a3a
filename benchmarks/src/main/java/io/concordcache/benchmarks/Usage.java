package io.concordcache.benchmarks;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * What processes have used since they started, as Linux counts it.
 *
 * @param wakeUps how often a thread slept, and was woken
 * @param calls of the system that read or wrote something
 * @param nanos of processors
 * @param bytes that were sent over the loopback interface, by whomever
 */
record Usage(long wakeUps, long calls, long nanos, long bytes) {
    static final Usage NONE = new Usage(0, 0, 0, 0);

    private static final Path PROC = Path.of("/proc");
    private static final int SENT = 9;

    /** Adds up these processes. */
    static Usage of(List<Long> processes) throws IOException {
        Usage all = new Usage(0, 0, 0, sent(Files.readAllLines(PROC.resolve("self/net/dev"))));
        for (long process : processes) {
            all = all.plus(of(PROC.resolve(String.valueOf(process))));
        }
        return all;
    }

    private static Usage of(Path process) throws IOException {
        List<String> io = Files.readAllLines(process.resolve("io"));
        Usage all = new Usage(0, number(io, "syscr:") + number(io, "syscw:"), 0, 0);
        try (DirectoryStream<Path> threads = Files.newDirectoryStream(process.resolve("task"))) {
            for (Path thread : threads) {
                all = all.plus(ofThread(thread));
            }
        }
        return all;
    }

    /** Bytes that a process has written to storage, in whole pages, including files that it has deleted since. */
    static long diskBytes(long process) throws IOException {
        return number(Files.readAllLines(PROC.resolve(process + "/io")), "write_bytes:");
    }

    private static Usage ofThread(Path thread) {
        try {
            String time = Files.readString(thread.resolve("schedstat"));
            return new Usage(
                    number(Files.readAllLines(thread.resolve("status")), "voluntary_ctxt_switches:"),
                    0,
                    Long.parseLong(time.substring(0, time.indexOf(' '))),
                    0);
        } catch (IOException e) {
            return NONE; // it has ended
        }
    }

    /** The number behind a word that a line begins with. */
    static long number(List<String> lines, String word) {
        for (String line : lines) {
            if (line.startsWith(word)) {
                return Long.parseLong(line.substring(word.length()).strip());
            }
        }
        throw new IllegalArgumentException("no line begins with " + word);
    }

    /** What has left by the loopback interface, by the lines of {@code /proc/net/dev}. */
    static long sent(List<String> interfaces) {
        for (String line : interfaces) {
            String[] words = line.strip().split("[: ]+", -1);
            if (words[0].equals("lo")) {
                return Long.parseLong(words[SENT]);
            }
        }
        throw new IllegalArgumentException("there is no loopback interface");
    }

    private Usage plus(Usage other) {
        return new Usage(wakeUps + other.wakeUps, calls + other.calls, nanos + other.nanos, bytes + other.bytes);
    }

    Usage since(Usage before) {
        return new Usage(wakeUps - before.wakeUps, calls - before.calls, nanos - before.nanos, bytes - before.bytes);
    }
}
