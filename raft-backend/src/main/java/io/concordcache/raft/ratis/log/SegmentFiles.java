package io.concordcache.raft.ratis.log;

import io.concordcache.raft.files.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Manages a log's segments and their files: creation, rollover, naming and truncation. It does not know what is
 * committed or acknowledged.
 *
 * <p>Any thread may look segments up and read entries. All changes need the log's write lock, unless a method says
 * otherwise.
 */
final class SegmentFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentFiles.class);
    private static final int SEGMENT_BYTES = 4 << 20;
    /** Smaller, so that a log without files frees its entries sooner. */
    private static final int MEMORY_SEGMENT_BYTES = 1 << 18;
    /** Null for a log without files. */
    private final @Nullable Path directory;

    private final @Nullable LogSyncer syncer;
    private final RetainedFiles retained;

    private final NavigableMap<Long, Segment> segments = new ConcurrentSkipListMap<>();
    private final BlockCache cache;
    /** Full segments that keep their open name until they are fsynced: a closed name promises all its entries. */
    private final List<Segment> unsealed = new ArrayList<>();
    /** The unsealed segments that the running fsync covers. */
    private final List<Segment> sealable = new ArrayList<>();
    /** Counts the files created, so that the fsync thread knows when the directory needs an fsync. */
    private long createdFiles;
    /** How many created files the running fsync covers. Used by the fsync thread. */
    private long coveredFiles;
    /** How many created files have a durable name. Used by the fsync thread. */
    private long syncedFiles;

    /** The segment that is written to; null before the first entry. */
    private volatile @Nullable Segment newest;

    private volatile @Nullable LogFile file;

    /** The directory and the fsync thread are both null for a log without files. */
    SegmentFiles(@Nullable Path directory, @Nullable LogSyncer syncer, RetainedFiles retained, LogMemoryBudget memory) {
        this.cache = new BlockCache(memory);
        this.directory = directory;
        this.syncer = syncer;
        this.retained = retained;
    }

    // Reading

    /** Reads the files that exist, and passes on their entries in order. Called once, before any other use. */
    void open(Consumer<LogEntryProto> entries) throws IOException {
        if (directory != null) {
            for (LogFiles.Segment found : LogFiles.segments(directory)) {
                read(found, entries);
            }
        }
    }

    private void read(LogFiles.Segment found, Consumer<LogEntryProto> entries) throws IOException {
        byte[] bytes = Files.readAllBytes(found.path());
        Segment segment = new Segment(found.first(), found.path(), cache);
        int at = LogFormat.HEADER_BYTES;
        while (segment.last() < found.last() && at < bytes.length && bytes[at] != 0) {
            int end = LogFormat.end(bytes, at);
            if (end < 0) {
                LOG.warn("{} ends within entry {}, which is dropped", found.path(), segment.last() + 1);
                break;
            }
            LogEntryProto entry = LogFormat.decode(bytes, at, end);
            segment.added(entry.getTerm(), end - at);
            entries.accept(entry);
            at = end;
        }
        if (segment.isEmpty()) {
            Files.delete(found.path());
            return;
        }
        segment.endBlock();
        retained.retain(found.path());
        segments.put(segment.first(), segment);
        if (found.isOpen()) {
            file = LogFile.open(found.path(), segment.bytes());
            newest = segment;
        }
    }

    /** Null if there is no segment. */
    @Nullable
    Segment oldest() {
        Map.Entry<Long, Segment> first = segments.firstEntry();
        return first == null ? null : first.getValue();
    }

    /** The segment that is written to; null if there is none. */
    @Nullable
    Segment newest() {
        return newest;
    }

    /** The last segment that begins at or before this index; null if there is none. */
    @Nullable
    Segment floor(long index) {
        Segment likely = newest;
        if (likely != null && index >= likely.first()) {
            return likely;
        }
        Map.Entry<Long, Segment> found = segments.floorEntry(index);
        return found == null ? null : found.getValue();
    }

    /** Returns the size of the segments that end after the first index, and at or before the second. */
    long bytesBetween(long after, long upTo) {
        return segments.headMap(upTo, true).values().stream()
                .filter(segment -> segment.last() > after && segment.last() <= upTo)
                .mapToLong(Segment::bytes)
                .sum();
    }

    // Writing

    /**
     * Writes the next entry. Readers see it once it is {@link Segment#added} to the segment that is returned.
     *
     * @param previous the last entry of the log; null for none
     * @param awaitsSync whether the entry waits for its fsync
     */
    Segment write(LogEntryProto entry, int size, @Nullable TermIndex previous, boolean awaitsSync) throws IOException {
        Segment to = segmentFor(entry, size, previous);
        LogFile open = file;
        if (awaitsSync && open != null) {
            open.preallocate(size);
        }
        to.write(entry, size, open);
        return to;
    }

    /** Returns the segment for this entry, rolling over if necessary. A segment holds entries of a single term. */
    private Segment segmentFor(LogEntryProto entry, int size, @Nullable TermIndex previous) throws IOException {
        Segment now = newest;
        int most = directory == null ? MEMORY_SEGMENT_BYTES : SEGMENT_BYTES;
        if (now != null && previous != null && previous.getTerm() == entry.getTerm() && now.bytes() + size <= most) {
            return now;
        }
        endFile(false);
        long first = entry.getIndex();
        Path path = directory == null ? null : directory.resolve("log_inprogress_" + first);
        Segment next = new Segment(first, path, cache);
        if (path != null) {
            file = LogFile.create(path);
            createdFiles++;
        }
        segments.put(first, next);
        newest = next;
        if (path != null) {
            retained.retain(path);
        }
        return next;
    }

    /** Makes the next entry begin a new segment, if the newest has none after this index. */
    void endUpTo(long index) throws IOException {
        Segment now = newest;
        if (now != null && now.last() <= index) {
            endFile(false);
            newest = null;
        }
    }

    /** Closes the current file, which keeps its open name. */
    void close() throws IOException {
        endFile(true);
    }

    /** Hands the current file to the fsync thread, which closes it, and seals it if another follows. */
    private void endFile(boolean isLast) throws IOException {
        LogFile ended = file;
        Segment full = newest;
        if (full == null) {
            return;
        }
        if (ended != null && syncer != null) {
            ended.trim();
            file = null;
            syncer.syncAndClose(ended);
            if (!isLast) {
                unsealed.add(full);
            }
        }
        full.endBlock();
    }

    // The steps of an fsync, on its thread

    /** Records what the starting fsync covers. Returns the current file, or null for none. */
    @Nullable
    LogFile beginSync() {
        coveredFiles = createdFiles;
        sealable.addAll(unsealed);
        unsealed.clear();
        return file;
    }

    /** Gives the segments that are fsynced their closed names. */
    void seal(Path in) throws IOException {
        try {
            for (Segment full : sealable) {
                if (full.equals(segments.get(full.first()))) { // otherwise it was purged or truncated
                    full.moveTo(in.resolve("log_" + full.first() + "-" + full.last()), retained);
                }
            }
        } finally {
            sealable.clear();
        }
    }

    /** Makes the names of new files durable, without the lock. Only a rollover pays for this. */
    void syncNames(Path in) throws IOException {
        if (syncedFiles != coveredFiles) {
            DurableFiles.syncDirectory(in);
            syncedFiles = coveredFiles;
        }
    }

    // Truncating and purging

    /** Hands the current file to the fsync thread, which closes it; {@link #truncate} must follow. */
    void releaseFile() throws IOException {
        LogFile open = file;
        file = null;
        if (open != null && syncer != null) {
            syncer.syncAndClose(open);
        }
    }

    /**
     * Removes this entry and all later ones, and reopens the last remaining segment for writing. The last file is
     * deleted first and each step is fsynced, so that a power loss leaves neither a gap nor old entries after new ones.
     *
     * @return the last remaining entry, or null for none
     */
    @Nullable
    TermIndex truncate(long index) throws IOException {
        for (Segment later :
                List.copyOf(segments.tailMap(index, true).descendingMap().values())) {
            segments.remove(later.first());
            later.delete(retained);
            if (directory != null) {
                DurableFiles.syncDirectory(directory);
            }
        }
        Map.Entry<Long, Segment> entry = segments.lastEntry();
        newest = null;
        if (entry == null) {
            return null;
        }
        Segment kept = entry.getValue();
        newest = kept;
        reopen(kept, Math.min(index, kept.last() + 1));
        return kept.termIndex(kept.last());
    }

    private void reopen(Segment kept, long end) throws IOException {
        unsealed.remove(kept);
        sealable.remove(kept);
        kept.truncate(end);
        Path path = kept.path();
        if (path == null || directory == null) {
            return;
        }
        Path open = directory.resolve("log_inprogress_" + kept.first());
        if (!open.equals(path)) {
            kept.moveTo(open, retained);
            DurableFiles.syncDirectory(directory);
        }
        file = LogFile.open(open, kept.bytes());
    }

    /** Removes the segments that end at or before this index, except the newest. The caller deletes their files. */
    List<Segment> removeUpTo(long index) {
        List<Segment> old = segments.headMap(index, true).values().stream()
                .takeWhile(segment -> segment.last() <= index && !segment.equals(newest))
                .toList();
        old.forEach(segment -> segments.remove(segment.first()));
        return old;
    }
}
