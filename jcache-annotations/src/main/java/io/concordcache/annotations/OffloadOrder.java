package io.concordcache.annotations;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a step that leaves an event loop follow the earlier changes of its key, as it would on the loop itself. A null key stands for all
 * entries. Thread-safe; only {@link #await} waits.
 */
final class OffloadOrder {
    /** Ends the wait of a change for itself, as when its cache resolver calls an annotated method. */
    private static final long MAX_WAIT_SECONDS = 10;

    private record Slot(String cache, @Nullable Object key) {}

    private final Map<Slot, CompletableFuture<?>> lastChanges = new ConcurrentHashMap<>();

    boolean isIdle() {
        return lastChanges.isEmpty();
    }

    void await(String cache, @Nullable Object key) {
        try {
            var _ = earlierChanges(new Slot(cache, key)).get(MAX_WAIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException e) {
            // the call proceeds, as it would beside a concurrent change
        }
    }

    Executor forLookup(String cache, @Nullable Object key, Executor threads) {
        Slot slot = new Slot(cache, key);
        return task -> runAfter(earlierChanges(slot), threads, task);
    }

    Executor forChange(String cache, @Nullable Object key, Executor threads) {
        Slot slot = new Slot(cache, key);
        return task -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            runAfter(append(slot, done), threads, () -> {
                try {
                    task.run();
                } finally {
                    lastChanges.remove(slot, done);
                    done.complete(true);
                }
            });
        };
    }

    private synchronized CompletableFuture<?> append(Slot slot, CompletableFuture<?> change) {
        CompletableFuture<?> earlier = earlierChanges(slot);
        lastChanges.put(slot, change);
        return earlier;
    }

    private CompletableFuture<?> earlierChanges(Slot slot) {
        Stream<Slot> overlapping = slot.key == null
                ? lastChanges.keySet().stream().filter(other -> other.cache.equals(slot.cache))
                : Stream.of(slot, new Slot(slot.cache, null));
        return CompletableFuture.allOf(
                overlapping.map(lastChanges::get).filter(Objects::nonNull).toArray(CompletableFuture<?>[]::new));
    }

    private static void runAfter(CompletableFuture<?> earlier, Executor threads, Runnable task) {
        var _ = earlier.thenRunAsync(task, threads);
    }
}
