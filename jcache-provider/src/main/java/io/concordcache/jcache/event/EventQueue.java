package io.concordcache.jcache.event;

import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ChangeListener;
import io.concordcache.raft.store.EventGaps;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The undelivered changes of one cache, within its {@link EventBacklogs backlog}, and the gaps between them. Each lost change is followed by a gap
 * that has not been taken yet. Thread-safe; does not block.
 */
public final class EventQueue {
    private static final Logger LOG = LoggerFactory.getLogger(EventQueue.class);
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);
    private static final Item GAP = new Item(null);

    /** A change, or a gap if that is null. */
    public record Item(@Nullable Change change) {}

    private final String cache;
    private final EventBacklogs.Backlog backlog;
    private final LongAdder storeGaps;
    private final LongAdder gaps = new LongAdder();

    // Guarded by this. The list is linked, so that it shrinks after a burst.
    private final Deque<Item> items = new ConcurrentLinkedDeque<>();
    private boolean isDropping;
    private long unloggedDrops;
    private long logDropsNanos = System.nanoTime();

    /** When the store's last gap was counted; null if a change has followed it. */
    private @Nullable Long missedNanos;

    public EventQueue(String cache, CacheStore store) {
        this.cache = cache;
        this.backlog = EventBacklogs.open(store.memory());
        this.storeGaps = EventGaps.of(store);
    }

    EventBacklogs.Backlog backlog() {
        return backlog;
    }

    /** Returns false if the change was dropped. */
    public boolean add(Change change) {
        boolean isAdmitted = backlog.admit(change, EventBacklogs.bytesOf(change));
        synchronized (this) {
            if (isAdmitted) {
                items.add(new Item(change));
            } else {
                drop();
            }
            isDropping = !isAdmitted;
            missedNanos = null;
        }
        return isAdmitted;
    }

    private void drop() {
        if (!isDropping) {
            countGap();
        }
        appendGap();
        unloggedDrops++;
        long now = System.nanoTime();
        if (now - logDropsNanos >= 0) {
            LOG.warn(
                    "the listeners of cache '{}' missed {} change(s): their backlog exceeds the memory budget; make them faster, or raise memory.max",
                    cache,
                    unloggedDrops);
            unloggedDrops = 0;
            logDropsNanos = now + LOG_INTERVAL_NANOS;
        }
    }

    /** Follows {@link ChangeListener#missed}. Adjacent reports within seconds, as of a cache's loss and its recreation, count once. */
    public synchronized void addGap() {
        appendGap();
        long now = System.nanoTime();
        if (missedNanos != null && now - missedNanos < LOG_INTERVAL_NANOS) {
            return;
        }
        missedNanos = now;
        countGap();
        LOG.warn(
                "the listeners of cache '{}' may have missed changes: no member has their history (see memory.max), or the cache or its store was replaced",
                cache);
    }

    private void appendGap() {
        if (!GAP.equals(items.peekLast())) {
            items.add(GAP);
        }
    }

    void countGap() {
        gaps.increment();
        storeGaps.increment();
    }

    long gaps() {
        return gaps.sum();
    }

    /** See {@link ChangeListener#isBacklogged}. */
    public boolean isBacklogged() {
        return backlog.isDrainingNearLimit();
    }

    boolean isEmpty() {
        return items.isEmpty();
    }

    boolean isGapNext() {
        return GAP.equals(items.peek());
    }

    /** Takes the next item, or returns null. A change counts against the backlog until it is {@linkplain #release released}. */
    public synchronized @Nullable Item poll() {
        return items.poll();
    }

    public void release(Change change) {
        backlog.add(-EventBacklogs.bytesOf(change));
    }

    public synchronized void close() {
        items.clear();
        backlog.close();
    }
}
