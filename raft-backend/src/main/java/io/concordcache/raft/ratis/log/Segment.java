package io.concordcache.raft.ratis.log;

import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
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
 * any. It keeps nothing on the heap per entry, except in the {@link Block}s that are cached.
 */
final class Segment {
    /** A larger entry is decoded from its block without a copy, and would keep its whole request alive. */
    private static final int MAX_REMEMBERED_BYTES = 16 << 10;

    private final long first;
    private final BlockCache cache;

    /** Null where nothing is kept. */
    private volatile @Nullable Path path;

    /** Written last, and read first. */
    private volatile int count;

    private volatile int bytes = LogFormat.HEADER_BYTES;

    /** In the order of the log; replaced, never changed. */
    private volatile Block[] blocks = new Block[0];

    /** The block that is written to; null for none. Guarded by this. */
    private @Nullable Block open;

    /** The entry that was written last, which is asked for most; null if it is large. Guarded by this. */
    private @Nullable LogEntryProto written;

    /** An empty one that begins with this index. */
    Segment(long first, @Nullable Path path, BlockCache cache) {
        this.first = first;
        this.path = path;
        this.cache = cache;
    }

    long first() {
        return first;
    }

    /** The index of the last entry, one less than the first if there is none. */
    long last() {
        return first + count - 1;
    }

    /** The last index before the block that is still filling. */
    long lastOfFullBlocks() {
        Block[] all = blocks;
        if (all.length == 0) {
            return first - 1;
        }
        Block newest = all[all.length - 1];
        return bytes - newest.offset >= Block.MAX_BYTES ? last() : newest.first - 1;
    }

    boolean isEmpty() {
        return count == 0;
    }

    /** So many bytes the file has. */
    int bytes() {
        return bytes;
    }

    /** Null if it has no such entry. */
    private @Nullable Block block(long index) {
        if (index > last()) {
            return null;
        }
        Block[] all = blocks;
        for (int i = all.length - 1; i >= 0; i--) {
            if (all[i].first <= index) {
                return all[i];
            }
        }
        return null;
    }

    /** Null if it has no such entry. */
    @Nullable
    TermIndex termIndex(long index) {
        Block block = block(index);
        return block == null ? null : TermIndex.valueOf(block.term, index);
    }

    /** Writes the next entry behind the others, also to the file if there is one. Nobody reads it until it is {@link #added}. */
    @SuppressWarnings("ReferenceEquality") // the same instance if it had room
    void write(LogEntryProto entry, int size, @Nullable LogFile file) throws IOException {
        Block.Content room;
        int at;
        synchronized (this) {
            Block block = blockFor(entry.getTerm(), size);
            Block.Content before = Objects.requireNonNullElse(block.content, Block.Content.EMPTY);
            at = block.length;
            room = before.withRoom(at + size, block.count + 1);
            room.ends()[block.count] = at + size;
            if (room != before) {
                cache.pin(block, room);
            }
            written = size <= MAX_REMEMBERED_BYTES ? entry : null;
        }
        LogFormat.encode(entry, size, room.bytes(), at);
        if (file != null) {
            file.append(room.bytes(), at, size);
        }
    }

    /** Guarded by this. */
    private Block blockFor(long term, int size) {
        Block current = open;
        if (current != null && current.takes(term, size)) {
            return current;
        }
        endBlock();
        Block next = new Block(last() + 1, term, bytes);
        Block[] all = Arrays.copyOf(blocks, blocks.length + 1);
        all[all.length - 1] = next;
        blocks = all;
        open = next;
        return next;
    }

    /** The next entry begins a new block, and the current one may leave the heap. */
    synchronized void endBlock() {
        Block ended = open;
        if (ended != null && path != null) {
            cache.unpin(ended);
        }
        open = null;
        written = null;
    }

    /** The next so many bytes are an entry of this term: one that was just written, or found in the file before any was. */
    synchronized void added(long term, int size) {
        Block block = blockFor(term, size);
        block.count++;
        block.length += size;
        bytes = block.offset + block.length;
        count = (int) (block.first - first) + block.count;
    }

    /** Removes this entry and those behind it; the first entry must stay. */
    synchronized void truncate(long index) throws IOException {
        endBlock();
        Block kept = Objects.requireNonNull(block(index - 1));
        int keptCount = (int) (index - kept.first);
        kept.length = content(kept).start(keptCount);
        kept.count = keptCount;
        count = (int) (index - first);
        bytes = kept.offset + kept.length;
        Arrays.stream(blocks).filter(block -> block.first >= index).forEach(cache::drop);
        blocks = Arrays.stream(blocks).filter(block -> block.first < index).toArray(Block[]::new);
    }

    /** Null if it has no such entry, or not any more. */
    @Nullable
    LogEntryProto get(long index) throws IOException {
        Block block;
        Block.Content content;
        synchronized (this) {
            block = block(index);
            if (block == null) {
                return null;
            }
            LogEntryProto newest = written;
            if (newest != null && newest.getIndex() == index) {
                return newest;
            }
            try {
                content = content(block);
            } catch (NoSuchFileException e) {
                return null; // dropped meanwhile
            }
        }
        return content.entry((int) (index - block.first));
    }

    /** Guarded by this. */
    private Block.Content content(Block block) throws IOException {
        Block.Content content = block.content;
        if (content == null) {
            content = Block.Content.of(read(block), block.count);
            if (content == null) {
                throw new IOException("the log file " + path + " is corrupted: an entry after byte " + block.offset
                        + " does not match its checksum");
            }
            cache.pin(block, content);
            cache.unpin(block);
        }
        return content;
    }

    /** Not through a channel, which an interrupt would fail, and which keeps a direct buffer of this size for each thread. */
    private byte[] read(Block block) throws IOException {
        Path from = path;
        if (from == null) {
            throw new NoSuchFileException("the entries from " + block.first);
        }
        try (RandomAccessFile file = new RandomAccessFile(from.toFile(), "r")) {
            byte[] read = new byte[block.length];
            file.seek(block.offset);
            for (int done = 0; done < read.length; done += LogFile.PIECE_BYTES) {
                file.readFully(read, done, Math.min(LogFile.PIECE_BYTES, read.length - done));
            }
            return read;
        } catch (FileNotFoundException e) {
            throw Files.notExists(from) ? new NoSuchFileException(from.toString()) : e;
        }
    }

    @Nullable
    Path path() {
        return path;
    }

    /** Frees the cached entries, and deletes the file if there is one. Waits for a reader, whose open file Windows would not delete. */
    synchronized void delete(RetainedFiles retained) throws IOException {
        for (Block block : blocks) {
            cache.drop(block);
        }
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
