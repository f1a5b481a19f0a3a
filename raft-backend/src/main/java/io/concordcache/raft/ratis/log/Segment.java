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
 * A range of consecutive log entries, stored in one file unless the log has no files. Written by one thread at a time
 * and read by any. It keeps nothing on the heap per entry, except in cached {@link Block}s.
 */
final class Segment {
    /** A larger entry is decoded from its block without a copy, and would keep its whole request alive. */
    private static final int MAX_REMEMBERED_BYTES = 16 << 10;

    private final long first;
    private final BlockCache cache;

    /** Null for a log without files. */
    private volatile @Nullable Path path;

    /** Written last and read first, so that it publishes an entry. */
    private volatile int count;

    private volatile int bytes = LogFormat.HEADER_BYTES;

    /** In log order; copy-on-write. */
    private volatile Block[] blocks = new Block[0];

    /** The block that is written to; null for none. Guarded by this. */
    private @Nullable Block open;

    /** The last entry written, which is read most often; null if it is large. Guarded by this. */
    private @Nullable LogEntryProto written;

    /** Creates an empty segment that begins at this index. */
    Segment(long first, @Nullable Path path, BlockCache cache) {
        this.first = first;
        this.path = path;
        this.cache = cache;
    }

    long first() {
        return first;
    }

    /** Returns the index of the last entry, or {@code first - 1} if the segment is empty. */
    long last() {
        return first + count - 1;
    }

    /** Returns the last index before the block that is still filling. */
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

    /** Returns the size of the file's content. */
    int bytes() {
        return bytes;
    }

    /** Returns null if the segment lacks this entry. */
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

    /** Returns null if the segment lacks this entry. */
    @Nullable
    TermIndex termIndex(long index) {
        Block block = block(index);
        return block == null ? null : TermIndex.valueOf(block.term, index);
    }

    /** Appends an entry, also to the file if there is one. Readers see it only after {@link #added}. */
    @SuppressWarnings("ReferenceEquality") // the same instance if it had the capacity
    void write(LogEntryProto entry, int size, @Nullable LogFile file) throws IOException {
        Block.Content room;
        int at;
        synchronized (this) {
            Block block = blockFor(entry.getTerm(), size);
            Block.Content before = Objects.requireNonNullElse(block.content, Block.Content.EMPTY);
            at = block.length;
            room = before.withCapacity(at + size, block.count + 1);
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
        if (current != null && current.accepts(term, size)) {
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

    /** Closes the current block, which makes it evictable. The next entry begins a new one. */
    synchronized void endBlock() {
        Block ended = open;
        if (ended != null && path != null) {
            cache.unpin(ended);
        }
        open = null;
        written = null;
    }

    /** Publishes the next entry, which was either just written or found while the file was loaded. */
    synchronized void added(long term, int size) {
        Block block = blockFor(term, size);
        block.count++;
        block.length += size;
        bytes = block.offset + block.length;
        count = (int) (block.first - first) + block.count;
    }

    /** Removes this entry and all later ones. The segment's first entry must remain. */
    synchronized void truncate(long index) throws IOException {
        endBlock();
        Block kept = Objects.requireNonNull(block(index - 1));
        int keptCount = (int) (index - kept.first);
        kept.length = content(kept).start(keptCount);
        kept.count = keptCount;
        count = (int) (index - first);
        bytes = kept.offset + kept.length;
        Arrays.stream(blocks).filter(block -> block.first >= index).forEach(cache::evict);
        blocks = Arrays.stream(blocks).filter(block -> block.first < index).toArray(Block[]::new);
    }

    /** Returns null if the segment lacks this entry or has been deleted. */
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
                return null; // purged meanwhile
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

    /** Avoids a channel, which fails on an interrupt and caches a direct buffer of this size per thread. */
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
            cache.evict(block);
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
