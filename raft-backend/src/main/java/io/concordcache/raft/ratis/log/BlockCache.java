package io.concordcache.raft.ratis.log;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Counts the blocks of a log that are on the heap, and drops the oldest of those that a file has too. Thread-safe. */
final class BlockCache {
    private final LogMemory memory;
    private final Set<Block> evictable = new LinkedHashSet<>();
    private long evictableBytes;

    BlockCache(LogMemory memory) {
        this.memory = memory;
    }

    /** Gives a block this content, which stays until {@link #unpin}; null drops it. */
    synchronized void pin(Block block, Block.@Nullable Content content) {
        long before = heapBytes(block);
        if (evictable.remove(block)) {
            evictableBytes -= before;
        }
        block.content = content;
        memory.add(heapBytes(block) - before);
    }

    /** The block can be read from its file, so its content may go. */
    synchronized void unpin(Block block) {
        if (evictable.add(block)) {
            evictableBytes += heapBytes(block);
        }
        long limit = memory.cacheLimit();
        for (Iterator<Block> oldestFirst = evictable.iterator(); evictableBytes > limit; ) {
            Block oldest = oldestFirst.next();
            oldestFirst.remove();
            evictableBytes -= heapBytes(oldest);
            drop(oldest);
        }
    }

    void drop(Block block) {
        pin(block, null);
    }

    private static long heapBytes(Block block) {
        Block.Content content = block.content;
        return content == null ? 0 : content.heapBytes();
    }
}
