package io.concordcache.hibernate.store;

import io.concordcache.raft.core.value.Slot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the unlocks in flight by the keys that they fill, and by the threads that have sent them. It spans the JVM, because session factories
 * and nodes may share regions. It is empty while no unlock is in flight, and so keeps neither a thread nor a class loader alive. Thread-safe.
 */
public final class UnlockIndex {
    private static final Map<Slot, Entry> BY_FILL = new ConcurrentHashMap<>();
    private static final Map<Thread, List<Entry>> BY_THREAD = new ConcurrentHashMap<>();

    /** When the sender's next transaction at READ COMMITTED waits for an unlock, at the latest. */
    public enum Wait {
        AT_START,
        AT_FIRST_QUERY,
        /** Only if it uses what the unlock releases. */
        ON_USE
    }

    /** One unlock in flight. Compared by identity. */
    public static final class Entry {
        private final Thread sender = Thread.currentThread();
        private final CompletableFuture<?> done;
        private final Wait wait;
        private final UnlockScope scope;
        private final List<Slot> fills;

        private Entry(CompletableFuture<?> done, Wait wait, UnlockScope scope, List<Slot> fills) {
            this.done = done;
            this.wait = wait;
            this.scope = scope;
            this.fills = fills;
        }

        public boolean isAwaited(Wait when) {
            return wait == when;
        }

        public UnlockScope scope() {
            return scope;
        }

        CompletableFuture<?> done() {
            return done;
        }

        /** Lets nobody else wait for the unlock. */
        void remove() {
            fills.forEach(key -> BY_FILL.remove(key, this));
            BY_THREAD.computeIfPresent(sender, (same, all) -> {
                List<Entry> rest =
                        all.stream().filter(each -> !each.equals(this)).toList();
                return rest.isEmpty() ? null : rest;
            });
        }
    }

    private UnlockIndex() {}

    /** Adds an unlock of the calling thread until it is done. */
    static void add(CompletableFuture<?> done, Wait wait, UnlockScope scope, List<Slot> fills) {
        if (done.isDone()) {
            return;
        }
        Entry entry = new Entry(done, wait, scope, fills);
        BY_THREAD.merge(
                entry.sender,
                List.of(entry),
                (earlier, added) ->
                        Stream.concat(earlier.stream(), added.stream()).toList());
        fills.forEach(key -> BY_FILL.put(key, entry));
        var _ = done.thenRun(entry::remove);
    }

    public static boolean isEmpty() {
        return BY_THREAD.isEmpty();
    }

    /** Returns the last unlock that caches new state under the key, or null. */
    public static @Nullable Entry filling(Slot key) {
        return BY_FILL.get(key);
    }

    /** Waits for the unlock that fills a key, as a {@linkplain BestEffort best effort}. */
    public static void awaitFill(Slot key) {
        Entry unlock = filling(key);
        if (unlock != null) {
            BestEffort.await(unlock.done);
        }
    }

    /** Waits for the unlocks that fill keys of a cache, as a {@linkplain BestEffort best effort}. */
    public static void awaitFills(long cacheId) {
        BestEffort.await(CompletableFuture.allOf(BY_FILL.entrySet().stream()
                .filter(each -> each.getKey().cacheId() == cacheId)
                .map(Map.Entry::getValue)
                .distinct()
                .map(Entry::done)
                .toArray(CompletableFuture<?>[]::new)));
    }

    /** Returns the calling thread's unlocks that match. */
    public static List<Entry> own(Predicate<Entry> filter) {
        List<Entry> all = BY_THREAD.get(Thread.currentThread());
        if (all == null) {
            return List.of();
        }
        // Each lookup gets here while the thread has an unlock in flight, and a stream would cost more than the lookup.
        List<Entry> matches = new ArrayList<>(0);
        for (Entry each : all) {
            if (filter.test(each)) {
                matches.add(each);
            }
        }
        return matches;
    }
}
