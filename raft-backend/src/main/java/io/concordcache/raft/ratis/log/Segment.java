package io.concordcache.raft.ratis.log;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.Objects;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.protocol.TermIndex;
import org.jspecify.annotations.Nullable;

/**
 * Entries of the log that follow each other, and lie in one file if they are kept. Written by one thread at a time and read by
 * any.
 *
 * <p>In memory they are one array, with the bytes of the file. As objects they would be half a dozen for each entry, which live long
 * enough for the collector to copy them again and again, while all writes wait.
 */
final class Segment {
    private static final int FIRST_CAPACITY = 64;

    private final long first;
    /** Null where nothing is kept. */
    private volatile @Nullable Path path;

    /** Written last, and read first. */
    private volatile int count;

    private long[] terms = new long[FIRST_CAPACITY];
    /** Where each entry ends in the file. */
    private int[] ends = new int[FIRST_CAPACITY];
    /** Null while they are in the file alone. The bytes of an entry are never overwritten: who has read it may share them. */
    private volatile byte @Nullable [] content;

    /** The entry that was written last, which is asked for most; null if it was none since the content was read. */
    private volatile @Nullable LogEntryProto written;

    /** An empty one that begins with this index. */
    Segment(long first, @Nullable Path path) {
        this(first, path, LogFormat.header());
    }

    /** One with the content of its file, whose entries are still to be {@link #added}. */
    Segment(long first, @Nullable Path path, byte[] content) {
        this.first = first;
        this.path = path;
        this.content = content;
    }

    long first() {
        return first;
    }

    /** The index of the last entry, one less than the first if there is none. */
    long last() {
        return first + count - 1;
    }

    boolean isEmpty() {
        return count == 0;
    }

    private boolean has(long index) {
        return index >= first && index <= last();
    }

    /** So many bytes the file has. */
    int bytes() {
        return start(count);
    }

    /** Where in the file the entry begins that has so many before it. */
    private int start(int before) {
        return before == 0 ? LogFormat.HEADER_BYTES : ends[before - 1];
    }

    /** Null if it has no such entry. */
    @Nullable
    TermIndex termIndex(long index) {
        return has(index) ? TermIndex.valueOf(terms[(int) (index - first)], index) : null;
    }

    /** Writes the next entry behind the others, also to the file if there is one. Nobody reads it until it is {@link #added}. */
    void write(LogEntryProto entry, int size, @Nullable LogFile file) throws IOException {
        int at = bytes();
        byte[] room = room(at + size);
        LogFormat.encode(entry, size, room, at);
        if (file != null) {
            file.append(room, at, size);
        }
        synchronized (this) { // after whoever has read the file meanwhile
            content = room;
            written = entry;
        }
    }

    private synchronized byte[] room(int length) throws IOException {
        byte[] room = loaded();
        return room.length < length
                ? Arrays.copyOf(room, Math.max(length, 2 * Integer.highestOneBit(room.length)))
                : room;
    }

    /** The next so many bytes of the content are an entry of this term. */
    synchronized void added(long term, int size) {
        int at = count;
        if (at == terms.length) {
            terms = Arrays.copyOf(terms, 2 * at);
            ends = Arrays.copyOf(ends, 2 * at);
        }
        terms[at] = term;
        ends[at] = bytes() + size;
        count = at + 1;
    }

    /** Removes this entry and those behind it. */
    synchronized void truncate(long index) throws IOException {
        byte[] all = loaded();
        count = (int) (index - first);
        content = Arrays.copyOf(all, bytes());
    }

    /** Null if it has no such entry, or not any more. */
    @Nullable
    LogEntryProto get(long index) throws IOException {
        byte[] all;
        int from;
        int to;
        synchronized (this) {
            if (!has(index)) {
                return null;
            }
            LogEntryProto newest = written;
            if (newest != null && newest.getIndex() == index) {
                return newest;
            }
            try {
                all = loaded();
            } catch (NoSuchFileException e) {
                return null; // dropped meanwhile
            }
            from = start((int) (index - first));
            to = ends[(int) (index - first)];
        }
        return LogFormat.decode(all, from, to);
    }

    boolean isLoaded() {
        return content != null;
    }

    /** The entries are in the file alone until the next that is asked for. Only when it is closed. */
    void unload() {
        if (path != null) {
            content = null;
            written = null;
        }
    }

    /** Guarded by this. */
    private byte[] loaded() throws IOException {
        byte[] known = content;
        if (known == null) {
            known = Files.readAllBytes(Objects.requireNonNull(path));
            content = known;
        }
        return known;
    }

    @Nullable
    Path path() {
        return path;
    }

    /** Deletes the file, if there is one. */
    void delete(RetainedFiles retained) throws IOException {
        Path file = path;
        if (file != null) {
            retained.release(file);
            Files.deleteIfExists(file);
        }
    }

    /** Renames the file, while no reader loads it. */
    synchronized void moveTo(Path to, RetainedFiles retained) throws IOException {
        Path from = Objects.requireNonNull(path);
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
        retained.moved(from, to);
        path = to;
    }
}
