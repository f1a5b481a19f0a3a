package io.concordcache.hibernate.region;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's last write of a key while it is in flight, and the threads that wait for it before they read the key.
 *
 * @param isLoad false if it may remove a stale entry, or follows a write that may
 * @param loaders null if all threads wait
 * @param replaces whether the write makes a cached value obsolete
 */
record PendingWrite(
        CompletableFuture<?> done, boolean isLoad, @Nullable Loader loaders, Predicate<Object> replaces) {
    /** Bounds the work for a key that many threads load at once. Beyond it, all of them wait. */
    private static final int MAX_LOADERS = 64;

    /** A list of threads, each with its own load. */
    record Loader(
            Thread thread,
            CompletableFuture<?> done,
            @Nullable Loader next) {}

    static PendingWrite awaitedByAll(CompletableFuture<?> done, boolean isLoad) {
        return new PendingWrite(done, isLoad, null, cached -> false);
    }

    static PendingWrite awaitedByCaller(CompletableFuture<?> done, boolean isLoad, Predicate<Object> replaces) {
        return new PendingWrite(done, isLoad, new Loader(Thread.currentThread(), done, null), replaces);
    }

    /** Returns what is pending after a further load. An eviction must not be forgotten along with the load that follows it. */
    PendingWrite followedBy(PendingWrite load) {
        if (done.isDone()) {
            return load;
        }
        if (!isLoad && loaders == null) { // a refresh that is refused evicts only afterwards
            return awaitedByAll(CompletableFuture.allOf(done, load.done), false);
        }
        return new PendingWrite(
                load.done, isLoad && load.isLoad, load.loaders == null ? null : withCaller(load.done), load.replaces);
    }

    /** Makes this the calling thread's own load too. */
    PendingWrite joined() {
        return new PendingWrite(done, isLoad, withCaller(done), replaces);
    }

    private @Nullable Loader withCaller(CompletableFuture<?> own) {
        Thread caller = Thread.currentThread();
        Loader all = new Loader(caller, own, null);
        int count = 1;
        for (Loader each = loaders; each != null; each = each.next) {
            if (!each.done.isDone() && !each.thread.equals(caller)) {
                all = new Loader(each.thread, each.done, all);
                count++;
            }
        }
        return loaders == null || count > MAX_LOADERS ? null : all;
    }

    /** Returns what the calling thread must wait for, or null. */
    @Nullable
    CompletableFuture<?> awaited() {
        for (Loader each = loaders; each != null; each = each.next) {
            if (each.thread.equals(Thread.currentThread())) {
                return each.done;
            }
        }
        return loaders == null ? done : null;
    }
}
