package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import io.concordcache.raft.wire.CorruptDataException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the files of a log before it is opened. A {@link TornWriteDetector torn write} is dropped, with all that follows it,
 * if it is the last entry or lies beyond the {@link SyncedIndexFile last fsync}. Any other corruption is refused,
 * because dropping it would silently lose acknowledged entries.
 */
public final class LogFiles {
    private static final Logger LOG = LoggerFactory.getLogger(LogFiles.class);
    private static final Pattern NAME = Pattern.compile("log_(?:(\\d+)-(\\d+)|inprogress_(\\d+))");
    private static final byte[] HEADER = LogFormat.header();

    private LogFiles() {}

    /** A segment file and its index range. The last index is unknown while the file has its open name. */
    record Segment(Path path, long first, long last) {
        boolean isOpen() {
            return last == Long.MAX_VALUE;
        }
    }

    /**
     * Checks all files, and drops a torn tail.
     *
     * @param snapshotIndex the last index of the snapshot, or -1 for none
     * @return the index of the last entry, or -1 if there is none
     * @throws CorruptDataException if an entry is corrupt or missing
     */
    public static long check(Path current, long snapshotIndex) throws IOException {
        long recorded = SyncedIndexFile.read(current);
        long last = -1;
        long next = snapshotIndex + 1;
        List<Segment> segments = segments(current);
        for (int i = 0; i < segments.size(); i++) {
            Segment segment = segments.get(i);
            List<Segment> rest = segments.subList(i, segments.size());
            List<Segment> later = rest.subList(1, rest.size());
            // A file gets its closed name after its fsync, and after that of all files before it.
            long synced = rest.stream().allMatch(Segment::isOpen) ? recorded : SyncedIndexFile.ALL;
            if (segment.first > next && next > synced) {
                dropUnsynced(rest);
                break;
            }
            if (i == 0 ? segment.first > next : segment.first != next) {
                throw new CorruptDataException("the log in " + current + " is corrupted: the entries from " + next
                        + " to " + (segment.first - 1) + " are missing");
            }
            ValidPrefix valid = scan(segment, Files.readAllBytes(segment.path), synced, later.isEmpty());
            last = valid.last;
            next = last + 1;
            if (valid.isTorn) {
                dropUnsynced(later);
                truncate(segment, valid);
                break;
            }
            if (segment.isOpen() && last >= segment.first && !later.isEmpty() && later.get(0).first == next) {
                // The process crashed between a rollover and its fsync.
                DurableFiles.syncFile(segment.path);
                DurableFiles.move(segment.path, segment.path.resolveSibling("log_" + segment.first + "-" + last));
            }
        }
        return last;
    }

    /** Returns the index of the first entry, or the index after the snapshot if the log is empty. */
    public static long first(Path current, long snapshotIndex) throws IOException {
        List<Segment> segments = segments(current);
        return segments.isEmpty() ? snapshotIndex + 1 : segments.get(0).first;
    }

    /** Deletes a log that a snapshot covers completely. */
    public static void delete(Path current) throws IOException {
        for (Segment segment : segments(current)) {
            Files.delete(segment.path);
        }
        Files.deleteIfExists(current.resolve(SyncedIndexFile.NAME));
        DurableFiles.syncDirectory(current);
    }

    /** Returns the segment files in log order. */
    static List<Segment> segments(Path current) throws IOException {
        List<Segment> segments = new ArrayList<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(current, "log_*")) {
            for (Path file : files) {
                Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
                // A crash may leave an empty open segment.
                if (name.matches() && (name.group(1) != null || Files.size(file) > 0)) {
                    segments.add(
                            name.group(1) == null
                                    ? new Segment(file, Long.parseLong(name.group(3)), Long.MAX_VALUE)
                                    : new Segment(file, Long.parseLong(name.group(1)), Long.parseLong(name.group(2))));
                }
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    /** The valid entries of a file end with this index, at this offset; a torn write may follow them. */
    private record ValidPrefix(long last, int bytes, boolean isTorn) {}

    /**
     * @param synced the index up to which corruption cannot be a torn write, except in the last entry of the log
     * @param isLast whether no file follows
     */
    private static ValidPrefix scan(Segment segment, byte[] bytes, long synced, boolean isLast) {
        int written = TornWriteDetector.lengthWithoutZeros(bytes);
        int header = Arrays.mismatch(HEADER, Arrays.copyOf(bytes, Math.min(bytes.length, HEADER.length)));
        if (header >= 0) {
            boolean isUnwritten = segment.first > synced && TornWriteDetector.hasZeroSector(bytes, header, header + 1);
            if (!segment.isOpen() || (written > header && !isUnwritten)) {
                throw corrupt(segment, 0, "its header is invalid");
            }
            return new ValidPrefix(segment.first - 1, 0, written > header);
        }
        int at = HEADER.length;
        long index = segment.first;
        while (index <= segment.last && at < bytes.length && bytes[at] != 0) {
            int end = LogFormat.end(bytes, at);
            if (end < 0 || !LogFormat.isIntact(bytes, at, end)) {
                break;
            }
            at = end;
            index++;
        }
        if (index > segment.last || (segment.isOpen() && written <= at)) {
            return new ValidPrefix(index - 1, at, false);
        }
        boolean hasLength = at < bytes.length && bytes[at] != 0;
        if (segment.isOpen() && TornWriteDetector.isTorn(bytes, at)) {
            // Zeros in place of the length may hide any number of entries.
            boolean mayBeLast = isLast && (hasLength || index == synced);
            if (index > synced || (mayBeLast && TornWriteDetector.isLastEntry(bytes, at))) {
                return new ValidPrefix(index - 1, at, true);
            }
        }
        if (hasLength) {
            throw corrupt(segment, at, "entry " + index + " is invalid");
        }
        throw corrupt(
                segment,
                at,
                segment.isOpen()
                        ? "unexpected data where the file should end or continue with entry " + index
                        : "it ends before entry " + index + ", but should continue to entry " + segment.last);
    }

    /** Deletes the last file first, so that a crash leaves no gap. */
    private static void dropUnsynced(List<Segment> tail) throws IOException {
        for (int i = tail.size() - 1; i >= 0; i--) {
            Path file = tail.get(i).path;
            LOG.warn("deleting {}: it follows unsynced entries that were lost in a power failure", file);
            Files.delete(file);
            DurableFiles.syncParent(file);
        }
    }

    private static void truncate(Segment segment, ValidPrefix valid) throws IOException {
        LOG.warn(
                "{} ends with a torn write from a crash; truncating the log before entry {}",
                segment.path,
                valid.last + 1);
        try (RandomAccessFile file = new RandomAccessFile(segment.path.toFile(), "rw")) {
            file.setLength(valid.bytes);
        }
        DurableFiles.syncFile(segment.path);
    }

    private static CorruptDataException corrupt(Segment segment, int at, String why) {
        return new CorruptDataException("the log file " + segment.path + " is corrupted at byte " + at + ": " + why);
    }
}
