package io.concordcache.raft.ratis.log;

import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Accounts for a log's blocks on the heap, and evicts the oldest of those that can be reloaded from a file.
 * Thread-safe.
 */
final class BlockCache {
    private final LogMemoryBudget memory;
    private final Set<Block> evictable = new LinkedHashSet<>();
    private long evictableBytes;

    BlockCache(LogMemoryBudget memory) {
        this.memory = memory;
    }

    /** Sets a block's content, which is not evicted until {@link #unpin}. Null frees the content. */
    synchronized void pin(Block block, Block.@Nullable Content content) {
        long before = heapBytes(block);
        if (evictable.remove(block)) {
            evictableBytes -= before;
        }
        block.content = content;
        memory.add(heapBytes(block) - before);
    }

    /** Makes a block evictable. It must be readable from its file. */
    synchronized void unpin(Block block) {
        if (evictable.add(block)) {
            evictableBytes += heapBytes(block);
        }
        long limit = memory.cacheLimit();
        for (Iterator<Block> oldestFirst = evictable.iterator(); evictableBytes > limit; ) {
            Block oldest = oldestFirst.next();
            oldestFirst.remove();
            evictableBytes -= heapBytes(oldest);
            evict(oldest);
        }
    }

    void evict(Block block) {
        pin(block, null);
    }

    private static long heapBytes(Block block) {
        Block.Content content = block.content;
        return content == null ? 0 : content.heapBytes();
    }
}
