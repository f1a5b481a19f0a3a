package io.concordcache.raft.store;

import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The heap budget of one store, and what counts against it. It divides the budget and keeps the counts; whoever holds the memory
 * enforces their part. Internal. Thread-safe; only {@link #trimNearCaches} may block, briefly.
 *
 * <p>A member gives 85 % to replicated data, 10 % to buffers, and to near caches 5 % and whatever the data leaves. A client has no
 * data.
 */
public final class MemoryBudget implements AutoCloseable {
    /** With {@link #DATA_SHARE} a little more than the half of the heap that the sizing rule gives to entries. */
    private static final double MEMBER_DEFAULT = 0.65;

    private static final long MIN_BYTES = 4 << 20;
    private static final double CLIENT_DEFAULT = 0.2;
    private static final double DATA_SHARE = 0.85;
    private static final double BUFFER_SHARE = 0.10;

    /** Of the heap: how far the default lets data go that follows the sizing rule but costs more than the rule assumes. */
    private static final double DATA_CEILING = 0.75;

    /** Of the heap: how far the copies of a large command may go for a moment. */
    private static final double PEAK_CEILING = 0.85;

    private static final Set<MemoryBudget> SHARING_THE_DEFAULT = new CopyOnWriteArraySet<>();

    /**
     * The size of a member's replicated data.
     *
     * @param heapBytes estimated cost
     * @param surplusBytes as {@link io.concordcache.raft.core.Footprint#surplusBytes}
     * @param evictableBytes the part of the cost that eviction can free
     */
    public record DataSize(long heapBytes, long surplusBytes, long evictableBytes) {
        /** No data. */
        public static final DataSize EMPTY = new DataSize(0, 0, 0);
    }

    private final boolean isMember;
    private final boolean isDefault;
    private final long heapBytes;
    private final long configuredBytes;
    private final AtomicLong buffers = new AtomicLong();
    private final NearCachePool nearCaches = new NearCachePool(this::nearCacheLimit);
    private final LongAdder evictions = new LongAdder();
    private final LongAdder refusedWrites = new LongAdder();
    private volatile Supplier<DataSize> data = () -> DataSize.EMPTY;

    MemoryBudget(MemoryLimit limit, boolean isMember, long heapBytes) {
        this.isMember = isMember;
        this.isDefault = limit.equals(MemoryLimit.AUTO);
        this.heapBytes = heapBytes;
        double share = isDefault ? (isMember ? MEMBER_DEFAULT : CLIENT_DEFAULT) : limit.percent() / 100.0;
        this.configuredBytes = limit.bytes() > 0 ? limit.bytes() : (long) (heapBytes * share);
        if (configuredBytes > heapBytes * (MemoryLimit.MAX_PERCENT / 100.0) + 1) {
            throw new StartException(
                    "memory.max is " + (configuredBytes >> 20) + "MB, more than " + MemoryLimit.MAX_PERCENT
                            + " % of the heap of " + (heapBytes >> 20) + "MB; lower it, or raise -Xmx");
        }
        if (limit.percent() > 0 && configuredBytes < MIN_BYTES) {
            throw new StartException("memory.max is " + limit.percent() + " % of the heap of " + (heapBytes >> 20)
                    + "MB, less than " + (MIN_BYTES >> 20) + "MB; raise it or -Xmx");
        }
    }

    /**
     * The budget of a member in this JVM; to be closed.
     *
     * @throws StartException if the heap cannot hold it
     */
    public static MemoryBudget ofMember(MemoryLimit limit) {
        return registered(new MemoryBudget(limit, true, JvmHeap.maxBytes()));
    }

    /**
     * The budget of a client in this JVM; to be closed.
     *
     * @throws StartException if the heap cannot hold it
     */
    public static MemoryBudget ofClient(MemoryLimit limit) {
        return registered(new MemoryBudget(limit, false, JvmHeap.maxBytes()));
    }

    /** A member's default budget that is not shared with other stores and need not be closed, for stores without settings. */
    public static MemoryBudget unshared() {
        return new MemoryBudget(MemoryLimit.ofPercent((int) (MEMBER_DEFAULT * 100)), true, JvmHeap.maxBytes());
    }

    private static MemoryBudget registered(MemoryBudget budget) {
        if (budget.isDefault) {
            SHARING_THE_DEFAULT.add(budget);
        }
        return budget;
    }

    /** The budget in bytes. The default shrinks by the data and buffers of other stores in this JVM, down to an equal share. */
    public long maxBytes() {
        if (!isDefault || SHARING_THE_DEFAULT.size() < 2) {
            return configuredBytes;
        }
        long usedByOthers = 0;
        int peers = 1;
        for (MemoryBudget other : SHARING_THE_DEFAULT) {
            if (other != this && (isMember || !other.isMember)) {
                usedByOthers += other.data.get().heapBytes() + other.buffers.get();
                peers++;
            }
        }
        return Math.max(configuredBytes / peers, configuredBytes - usedByOthers);
    }

    /** Tells where the size of the replicated data comes from; the supplier is called by any thread and must not block. */
    public void trackData(Supplier<DataSize> size) {
        data = size;
    }

    /** How many bytes the replicated data may take; 0 on a client. */
    public long dataLimit() {
        return isMember ? dataBounds().limit(data.get().surplusBytes()) : 0;
    }

    /** What a member allows the replicated data. */
    public DataBounds dataBounds() {
        long max = maxBytes();
        long base = (long) (max * DATA_SHARE);
        double heap = (double) heapBytes * max / configuredBytes;
        return new DataBounds(base, isDefault ? (long) (heap * DATA_CEILING) : base, (long) (heap * PEAK_CEILING));
    }

    /** How many bytes all near caches of the store may take together now. It falls as the data grows, or buffers exceed their share. */
    public long nearCacheLimit() {
        return Math.max(0, spareBytes() - Math.max(0, buffers.get() - bufferLimit()));
    }

    /** What the data leaves of the budget beside the share of buffers, in bytes: the most that near caches can have. */
    public long spareBytes() {
        long max = maxBytes();
        long spare = max - (long) (max * BUFFER_SHARE) - Math.min(data.get().heapBytes(), (long) (max * DATA_SHARE));
        return isDefault && SHARING_THE_DEFAULT.size() > 1 ? shareOf(spare) : spare;
    }

    /** What the data leaves of its own share, in bytes. */
    long unusedDataBytes() {
        long max = maxBytes();
        return Math.max(0, spareBytes() - (long) (max * (1 - DATA_SHARE - BUFFER_SHARE)));
    }

    /** What the near caches of other stores leave of these bytes, and at least an equal share. */
    private long shareOf(long spare) {
        long usedByOthers = 0;
        int peers = 1;
        for (MemoryBudget other : SHARING_THE_DEFAULT) {
            if (other != this && (isMember || !other.isMember)) {
                usedByOthers += other.nearCaches.bytes();
                peers++;
            }
        }
        return Math.max(spare / peers, spare - usedByOthers);
    }

    /** The pool that counts all near caches of the store and keeps them within {@link #nearCacheLimit}. */
    public NearCachePool nearCaches() {
        return nearCaches;
    }

    /** Shrinks near caches after data or buffers have grown, also those of the stores that share the default budget. */
    public void trimNearCaches() {
        if (isDefault && SHARING_THE_DEFAULT.size() > 1) {
            SHARING_THE_DEFAULT.forEach(each -> each.nearCaches.trim());
        } else {
            nearCaches.trim();
        }
    }

    /** How many bytes all buffers of the store may take together. */
    public long bufferLimit() {
        return (long) (maxBytes() * BUFFER_SHARE);
    }

    /** Counts buffer bytes; negative for those that were freed. */
    public void addBufferBytes(long delta) {
        buffers.addAndGet(delta);
    }

    /** Counts entries that were evicted for the budget. */
    public void evicted(int entries) {
        evictions.add(entries);
    }

    /** Counts a write that was refused for the budget. */
    public void refused() {
        refusedWrites.increment();
    }

    /** The counts as they are now. */
    public MemoryUse use() {
        DataSize size = data.get();
        return new MemoryUse(
                maxBytes(),
                dataLimit(),
                size.heapBytes(),
                nearCaches.bytes(),
                buffers.get(),
                evictions.sum(),
                refusedWrites.sum(),
                size.evictableBytes());
    }

    /** Gives the share of the default budget back to the other stores. */
    @Override
    public void close() {
        SHARING_THE_DEFAULT.remove(this);
    }
}
