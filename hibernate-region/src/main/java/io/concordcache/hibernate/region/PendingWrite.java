package io.concordcache.hibernate.region;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A node's last write of a key while it is in flight, and the threads that wait for it before they read the key.
 *
 * @param isLoad false if it may remove a stale entry, or follows a write that may
 * @param loaders null if all threads wait
 */
record PendingWrite(
        CompletableFuture<?> done, boolean isLoad, @Nullable Loader loaders) {
    /** Bounds the work for a key that many threads load at once. Beyond it, all of them wait. */
    private static final int MAX_LOADERS = 64;

    /** A list of threads, each with its own load and the test for cached values that contradict it. */
    record Loader(
            Thread thread,
            CompletableFuture<?> done,
            Predicate<Object> replaces,
            @Nullable Loader next) {}

    static PendingWrite awaitedByAll(CompletableFuture<?> done, boolean isLoad) {
        return new PendingWrite(done, isLoad, null);
    }

    static PendingWrite awaitedByCaller(CompletableFuture<?> done, boolean isLoad, Predicate<Object> replaces) {
        return new PendingWrite(done, isLoad, new Loader(Thread.currentThread(), done, replaces, null));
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
                load.done,
                isLoad && load.isLoad,
                load.loaders == null ? null : withCaller(load.done, load.loaders.replaces));
    }

    /** Makes this the calling thread's own load too. */
    PendingWrite joined() {
        return loaders == null ? this : new PendingWrite(done, isLoad, withCaller(done, loaders.replaces));
    }

    private @Nullable Loader withCaller(CompletableFuture<?> own, Predicate<Object> replaces) {
        Thread caller = Thread.currentThread();
        Loader all = new Loader(caller, own, replaces, null);
        int count = 1;
        for (Loader each = loaders; each != null; each = each.next) {
            if (!each.done.isDone() && !each.thread.equals(caller)) {
                all = new Loader(each.thread, each.done, each.replaces, all);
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

    /** Returns whether a load of another thread has found that the database differs from a cached value. */
    boolean contradicts(Object cached) {
        for (Loader each = loaders; each != null; each = each.next) {
            if (!each.thread.equals(Thread.currentThread()) && each.replaces.test(cached)) {
                return true;
            }
        }
        return false;
    }
}
