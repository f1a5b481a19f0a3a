package io.concordcache.faults;

import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Corrupts the files of a stopped member. */
final class FileCorruptor {
    private static final int NEAR_THE_END = 4_096;
    private static final int MOST_TORN = 200;

    private static final Pattern LOG = Pattern.compile("log_(?:inprogress_)?(\\d+)(?:-\\d+)?");

    private FileCorruptor() {}

    /** Truncates the newest log segment; returns a description. */
    static String tear(Path data, double strength) throws IOException {
        Path file = newest(data, "log_inprogress_.*|log_\\d+-\\d+");
        if (file == null) {
            return "no log to truncate";
        }
        try (RandomAccessFile log = new RandomAccessFile(file.toFile(), "rw")) {
            long end = writtenEnd(log);
            long left = Math.max(0, end - 1 - (long) (strength * MOST_TORN));
            log.setLength(left);
            return file.getFileName() + " cut from " + end + " to " + left;
        }
    }

    /** Flips a bit near the end of the data in the newest log segment. */
    static String flipLog(Path data, double strength) throws IOException {
        return flip(newest(data, "log_inprogress_.*|log_\\d+-\\d+"), strength, NEAR_THE_END);
    }

    /** Flips a bit anywhere in the newest snapshot. */
    static String flipSnapshot(Path data, double strength) throws IOException {
        return flip(newest(data, "snapshot\\.\\d+_\\d+"), strength, Integer.MAX_VALUE);
    }

    private static String flip(Path file, double strength, int within) throws IOException {
        if (file == null) {
            return "no file to corrupt";
        }
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            long end = writtenEnd(bytes);
            if (end == 0) {
                return file.getFileName() + " was empty";
            }
            long at = end - 1 - (long) (strength * Math.min(end, within));
            bytes.seek(Math.max(0, at));
            int was = bytes.read();
            bytes.seek(Math.max(0, at));
            bytes.write(was ^ 1 << (at & 7));
            return file.getFileName() + " flipped at " + at + " of " + end;
        }
    }

    /** Returns the end of the data; log segments are preallocated with zeros. */
    private static long writtenEnd(RandomAccessFile file) throws IOException {
        byte[] all = new byte[(int) file.length()];
        file.seek(0);
        file.readFully(all);
        int end = all.length;
        while (end > 0 && all[end - 1] == 0) {
            end--;
        }
        return end;
    }

    private static Path newest(Path data, String names) throws IOException {
        try (Stream<Path> all = Files.walk(data)) {
            List<Path> some = all.filter(file -> file.getFileName().toString().matches(names))
                    .sorted(Comparator.comparing(FileCorruptor::number))
                    .toList();
            return some.isEmpty() ? null : some.get(some.size() - 1);
        }
    }

    /** Returns the first index of each log segment. Safe while a running member purges segments. */
    static LongStream segmentStartIndexes(Path data) {
        return Stream.ofNullable(data.toFile().listFiles())
                .flatMap(Arrays::stream)
                .flatMap(group -> Stream.ofNullable(new File(group, "current").list()))
                .flatMap(Arrays::stream)
                .map(LOG::matcher)
                .filter(Matcher::matches)
                .mapToLong(name -> Long.parseLong(name.group(1)));
    }

    private static long number(Path file) {
        String[] parts = file.getFileName().toString().split("\\D+");
        return Long.parseLong(parts[parts.length - 1]);
    }
}
