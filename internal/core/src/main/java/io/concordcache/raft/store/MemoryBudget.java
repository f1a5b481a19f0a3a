package io.concordcache.raft.store;

import io.concordcache.raft.store.memory.DataBounds;
import io.concordcache.raft.store.memory.JvmHeap;
import io.concordcache.raft.store.memory.MemoryLimit;
import io.concordcache.raft.store.memory.NearCachePool;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;

/**
 * The heap budget of one store, and its current use. This class divides the budget and keeps the counts; each consumer
 * enforces its own limit. Thread-safe; only {@link #trimNearCaches} may block, briefly.
 *
 * <p>A member gives 85 % to replicated data, 10 % to buffers, and 5 % plus any unused data share to near caches. A
 * client has no data.
 */
public final class MemoryBudget implements AutoCloseable {
    /** Times {@link #DATA_SHARE}, slightly more than the half of the heap that the sizing rule gives to entries. */
    private static final double MEMBER_DEFAULT = 0.65;

    private static final long MIN_BYTES = 4 << 20;
    private static final double CLIENT_DEFAULT = 0.2;

    /** The default of a member after {@link #limitEvictableData}, besides what cannot be evicted. */
    private static final double EVICTABLE_DEFAULT = 0.2;

    private static final double DATA_SHARE = 0.85;
    private static final double BUFFER_SHARE = 0.10;

    /**
     * The fraction of the heap that data may reach by default if it follows the sizing rule but costs more than the
     * rule assumes.
     */
    private static final double DATA_CEILING = 0.75;

    /** The fraction of the heap that data and the temporary copies of a large command may reach. */
    private static final double PEAK_CEILING = 0.85;

    private static final Set<MemoryBudget> SHARING_THE_DEFAULT = new CopyOnWriteArraySet<>();

    /**
     * The size of a member's replicated data.
     *
     * @param heapBytes the estimated heap use
     * @param surplusBytes see {@link io.concordcache.raft.core.Footprint#surplusBytes}
     * @param evictableBytes the bytes that eviction can free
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
    private final LongAdder eventGaps = new LongAdder();
    private volatile Supplier<DataSize> data = () -> DataSize.EMPTY;
    private volatile boolean limitsEvictableData;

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
     * Creates the budget of a member in this JVM. The caller must close it.
     *
     * @throws StartException if the limit does not fit the heap
     */
    public static MemoryBudget ofMember(MemoryLimit limit) {
        return registered(new MemoryBudget(limit, true, JvmHeap.maxBytes()));
    }

    /**
     * Creates the budget of a client in this JVM. The caller must close it.
     *
     * @throws StartException if the limit does not fit the heap
     */
    public static MemoryBudget ofClient(MemoryLimit limit) {
        return registered(new MemoryBudget(limit, false, JvmHeap.maxBytes()));
    }

    /**
     * Creates a default member budget for a store without settings. It is not shared with other stores and need not be
     * closed.
     */
    public static MemoryBudget unshared() {
        return new MemoryBudget(MemoryLimit.ofPercent((int) (MEMBER_DEFAULT * 100)), true, JvmHeap.maxBytes());
    }

    private static MemoryBudget registered(MemoryBudget budget) {
        if (budget.isDefault) {
            SHARING_THE_DEFAULT.add(budget);
        }
        return budget;
    }

    /**
     * Returns the budget in bytes. The default shrinks by the data and buffers of other stores in this JVM, down to an
     * equal share.
     */
    public long maxBytes() {
        long share = shareOfConfigured();
        if (!limitsEvictableData) {
            return share;
        }
        DataSize size = data.get();
        double unevictable = (size.heapBytes() - size.evictableBytes()) / DATA_SHARE;
        return Math.min(share, (long) (heapBytes * EVICTABLE_DEFAULT + unevictable));
    }

    /**
     * Lowers a member's default budget for good, for an application that caches whatever it reads. Data that cannot be evicted may still
     * grow as before. A configured budget stays as it is.
     */
    public void limitEvictableData() {
        limitsEvictableData = isDefault && isMember;
    }

    private long shareOfConfigured() {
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

    /** Sets the source of the replicated data size. The supplier is called from any thread and must not block. */
    public void trackData(Supplier<DataSize> size) {
        data = size;
    }

    /** Returns the limit on replicated data in bytes; 0 on a client. */
    public long dataLimit() {
        return isMember ? dataBounds().limit(data.get().surplusBytes()) : 0;
    }

    /** Returns a member's limits on replicated data. */
    public DataBounds dataBounds() {
        long max = maxBytes();
        long base = (long) (max * DATA_SHARE);
        double heap = (double) heapBytes * max / configuredBytes;
        return new DataBounds(base, isDefault ? (long) (heap * DATA_CEILING) : base, (long) (heap * PEAK_CEILING));
    }

    /**
     * Returns the current limit on all near caches of the store, in bytes. It falls as the data grows or buffers exceed
     * their share.
     */
    public long nearCacheLimit() {
        return Math.max(0, spareBytes() - Math.max(0, buffers.get() - bufferLimit()));
    }

    /** Returns the budget minus the data and the buffer share, in bytes: the upper bound for near caches. */
    public long spareBytes() {
        long max = maxBytes();
        long spare = max - (long) (max * BUFFER_SHARE) - Math.min(data.get().heapBytes(), (long) (max * DATA_SHARE));
        return isDefault && SHARING_THE_DEFAULT.size() > 1 ? shareOf(spare) : spare;
    }

    /** Returns the unused bytes of the data share. */
    long unusedDataBytes() {
        long max = maxBytes();
        return Math.max(0, spareBytes() - (long) (max * (1 - DATA_SHARE - BUFFER_SHARE)));
    }

    /** Returns the spare bytes minus the near caches of other stores, but at least an equal share. */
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

    /** Returns the pool that keeps all near caches of the store within {@link #nearCacheLimit}. */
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

    /** Returns the limit on all buffers of the store, in bytes. */
    public long bufferLimit() {
        return (long) (maxBytes() * BUFFER_SHARE);
    }

    /** Adds to the buffer byte count; a negative delta releases bytes. */
    public void addBufferBytes(long delta) {
        buffers.addAndGet(delta);
    }

    /** Counts entries that were evicted to stay within the budget. */
    public void evicted(int entries) {
        evictions.add(entries);
    }

    /** Counts a write that was refused to stay within the budget. */
    public void refused() {
        refusedWrites.increment();
    }

    /** Returns the store's counter of event gaps, which an application's wrapper of the store reaches through this budget. */
    LongAdder eventGaps() {
        return eventGaps;
    }

    /** Returns the current use. */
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

    /** Releases this store's share of the default budget. */
    @Override
    public void close() {
        SHARING_THE_DEFAULT.remove(this);
    }
}
