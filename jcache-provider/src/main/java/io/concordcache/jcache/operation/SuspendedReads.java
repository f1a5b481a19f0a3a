package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.store.CacheStore;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a read returns for entries under a {@link Suspension}. With a loader, that is a miss. Without one, the application would see
 * the entry vanish during each update, so the read first waits for the writer, for at most one operation timeout. So does a read whose keys
 * must change together, because loads are not atomic. Thread-safe.
 */
public final class SuspendedReads {
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MICROSECONDS.toNanos(200);
    private static final long LONGEST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private record Writer(long cacheId, Set<Bytes> keys) {}

    /** The cache writer that is running. It must not wait for itself, or for another writer that waits for it. */
    private static final ScopedValue<Writer> WRITER = ScopedValue.newInstance();

    private final CacheStore store;
    private final long cacheId;
    private volatile boolean hasLoader;

    SuspendedReads(CacheStore store, long cacheId) {
        this.store = store;
        this.cacheId = cacheId;
    }

    /** Runs a cache writer, whose reads see its keys as they were before it. */
    static void runAsWriter(long cacheId, Set<Bytes> keys, Runnable writer) {
        ScopedValue.where(WRITER, new Writer(cacheId, keys)).run(writer);
    }

    /** Returns what lets a read on another thread count as one of the calling thread's writer, if it has one. */
    public static <T extends @Nullable Object> Function<Supplier<T>, T> callersScope() {
        if (!WRITER.isBound()) {
            return Supplier::get;
        }
        ScopedValue.Carrier scope = ScopedValue.where(WRITER, WRITER.get());
        return read -> scope.<T, RuntimeException>call(read::get);
    }

    static boolean isSuspended(@Nullable Entry entry) {
        return entry != null && Suspension.isSuspended(entry);
    }

    static boolean isAnySuspended(List<@Nullable Entry> entries) {
        for (Entry entry : entries) {
            if (isSuspended(entry)) {
                return true;
            }
        }
        return false;
    }

    void expectLoader() {
        hasLoader = true;
    }

    @Nullable
    Entry resolve(Bytes key, @Nullable Entry first, Supplier<@Nullable Entry> again) {
        return resolveAll(List.of(key), Collections.singletonList(first), () -> Collections.singletonList(again.get()))
                .get(0);
    }

    /** Returns the result of a read, without suspended entries. May block, and repeat the read. */
    List<@Nullable Entry> resolveAll(
            List<Bytes> keys, List<@Nullable Entry> first, Supplier<List<@Nullable Entry>> again) {
        return resolveAll(keys, first, again, !hasLoader);
    }

    /** Like {@link #resolveAll(List, List, Supplier)}, for a caller that must see all changes of a writer or none. */
    List<@Nullable Entry> resolveTogether(
            List<Bytes> keys, List<@Nullable Entry> first, Supplier<List<@Nullable Entry>> again) {
        return resolveAll(keys, first, again, !hasLoader || keys.size() > 1);
    }

    private List<@Nullable Entry> resolveAll(
            List<Bytes> keys, List<@Nullable Entry> first, Supplier<List<@Nullable Entry>> again, boolean waits) {
        if (!isAnySuspended(first)) {
            return first;
        }
        List<@Nullable Entry> last = waits && !WRITER.isBound() ? awaitWriters(first, again) : first;
        List<@Nullable Entry> shown = new ArrayList<>(last);
        for (int i = 0; i < shown.size(); i++) {
            Entry entry = shown.get(i);
            if (entry == null || !Suspension.isSuspended(entry)) {
                continue;
            }
            shown.set(i, null);
            if (Suspension.lockEndMillis(entry) <= store.nowMillis()) {
                evictAbandoned(keys.get(i), entry);
            } else if (!entry.equals(first.get(i)) || isVisibleToWriter(keys.get(i))) {
                // A later suspension means that the value was current during this read. No near cache keeps an expired
                // entry.
                shown.set(i, Entry.of(entry.value(), entry.version(), 0));
            }
        }
        return shown;
    }

    private boolean isVisibleToWriter(Bytes key) {
        return WRITER.isBound()
                && (!hasLoader
                        || (WRITER.get().cacheId() == cacheId
                                && WRITER.get().keys().contains(key)));
    }

    private List<@Nullable Entry> awaitWriters(List<@Nullable Entry> first, Supplier<List<@Nullable Entry>> again) {
        long end = System.nanoTime() + store.operationTimeout().toNanos();
        List<@Nullable Entry> last = first;
        for (long pause = FIRST_PAUSE_NANOS;
                isAnyAwaited(first, last)
                        && System.nanoTime() - end < 0
                        && !Thread.currentThread().isInterrupted();
                pause = Math.min(2 * pause, LONGEST_PAUSE_NANOS)) {
            LockSupport.parkNanos(pause);
            last = again.get();
        }
        return last;
    }

    /** A writer that has used up half of its lock has probably died. */
    private boolean isAnyAwaited(List<@Nullable Entry> first, List<@Nullable Entry> last) {
        long horizon = store.nowMillis() + store.operationTimeout().toMillis();
        return IntStream.range(0, first.size()).anyMatch(i -> {
            Entry entry = last.get(i);
            return entry != null
                    && Suspension.isSuspended(entry)
                    && Suspension.lockEndMillis(entry) > horizon
                    && entry.equals(first.get(i));
        });
    }

    /** Lets the key be loaded again, but not by a load that may have read the row before the writer changed it. Does not wait. */
    private void evictAbandoned(Bytes key, Entry entry) {
        var _ = store.submit(new LoadCommand.FenceLoads(cacheId, List.of(key)));
        var _ = store.submit(new Command.Write(cacheId, key, new Condition.VersionIs(entry.version()), Mutation.EVICT));
    }
}
