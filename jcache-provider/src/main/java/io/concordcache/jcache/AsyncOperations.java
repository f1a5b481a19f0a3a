package io.concordcache.jcache;

import io.concordcache.jcache.async.AsyncThreads;
import io.concordcache.jcache.async.CallScheduler;
import io.concordcache.jcache.async.CallScheduler.Call;
import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.jcache.operation.SuspendedReads;
import io.concordcache.jcache.operation.WritePath.WriteResult;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The asynchronous operations of one cache. Each makes an attempt that holds no thread if it can, and otherwise takes the blocking path on
 * a bounded executor. Thread-safe.
 */
final class AsyncOperations<K, V> {
    /** The assumed size of a key that has not been marshalled. */
    private static final long KEY_BYTES = 64;

    private final CacheComponents<K, V> cache;
    private final DeferredInvalidations deferred;
    private final CallScheduler scheduler;

    AsyncOperations(CacheComponents<K, V> cache, DeferredInvalidations deferred, AsyncThreads threads) {
        this.cache = cache;
        this.deferred = deferred;
        this.scheduler = new CallScheduler(
                cache.facade.getName(), threads, cache.client.store().operationTimeout(), cache.events::isDelivering);
    }

    private <T extends @Nullable Object> CompletableFuture<T> run(
            String operation, Function<Call, CompletableFuture<T>> start) {
        cache.checkOpen();
        Call call = scheduler.newCall(operation, cache.facade.tracing());
        CompletableFuture<T> result = call.newResult();
        call.run(start, (value, failure) -> {
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(new CompletionException(failure));
            }
        });
        return result;
    }

    /** Returns the bytes of a key; null if the store must be asked for them, or deferred invalidations must be sent first. */
    private @Nullable Bytes keyForAttempt(K key) {
        cache.checkOpen();
        return deferred.hasPending() ? null : cache.codec.keyIfKnown(key);
    }

    CompletableFuture<@Nullable V> get(K key) {
        return this.<@Nullable V>run("get", call -> {
            Bytes id = cache.codec.canonicalKey(key);
            K copy = cache.codec.copyKey(key);
            Function<Supplier<@Nullable V>, @Nullable V> scope = SuspendedReads.<@Nullable V>callersScope();
            return call.<@Nullable V>read(id, () -> read(call, copy, scope));
        });
    }

    private CompletableFuture<@Nullable V> read(Call call, K key, Function<Supplier<@Nullable V>, @Nullable V> scope) {
        long started = cache.statistics.start();
        Bytes bytes = keyForAttempt(key);
        return cache.reads
                .prefetch(key, bytes, cache.refreshByLoader)
                .<@Nullable V>thenCompose(rest -> call.<@Nullable V>blocking(() -> {
                    if (bytes == null) {
                        cache.facade.checkOpen(key);
                    }
                    V value = scope.apply(rest);
                    cache.facade.countFound(value, started);
                    return value;
                }))
                .<@Nullable V>thenCompose(value -> value == null && cache.reads.mayLoad()
                        ? load(call, key)
                        : CompletableFuture.<@Nullable V>completedFuture(value));
    }

    CompletableFuture<Void> put(K key, V value) {
        return run("put", call -> {
            Bytes id = cache.codec.canonicalKey(key);
            Bytes stored = cache.codec.value(value);
            K copy = cache.codec.copyKey(key);
            Supplier<V> atCall = retain(value, stored);
            return call.write(id, stored.length(), () -> {
                long started = cache.statistics.start();
                return write(call, copy, stored, () -> cache.writes.put(copy, atCall.get(), Returning.NOTHING))
                        .thenAccept(written -> cache.facade.count(written, started));
            });
        });
    }

    /** Returns the value as it is now, for the blocking path. Only a writer needs more of it than its bytes. */
    private Supplier<V> retain(V value, Bytes stored) {
        if (cache.writes.writesThrough()) {
            V copy = cache.codec.copyValue(value);
            return () -> copy;
        }
        return () -> EntryCodec.isImmutable(value)
                ? value
                : Objects.requireNonNullElse(cache.codec.readValue(stored), value);
    }

    CompletableFuture<Boolean> remove(K key) {
        return run("remove", call -> {
            Bytes id = cache.codec.canonicalKey(key);
            K copy = cache.codec.copyKey(key);
            return call.write(id, 0, () -> {
                long started = cache.statistics.start();
                return write(call, copy, null, () -> cache.writes.remove(copy, Returning.NOTHING))
                        .thenApply(written -> {
                            cache.statistics.removed(written.existed() ? 1 : 0, started);
                            return written.existed();
                        });
            });
        });
    }

    /** @param value null to remove the entry */
    private CompletableFuture<WriteResult> write(
            Call call, K key, @Nullable Bytes value, Supplier<WriteResult> blocking) {
        Bytes bytes = keyForAttempt(key);
        if (bytes == null) {
            return change(call, key, blocking);
        }
        LongConsumer listeners = cache.events.listenerWait(key);
        return cache.writes
                .attempt(bytes, value)
                .thenComposeAsync(
                        written -> written.isPresent()
                                ? call.afterListeners(listeners, written.get())
                                : change(call, key, blocking),
                        call.steps());
    }

    @SuppressWarnings("FutureReturnValueIgnored") // the nested future is flattened
    private <T extends @Nullable Object> CompletableFuture<T> change(Call call, K key, Supplier<T> blocking) {
        return call.withCallbacks(() -> withListeners(call, key, blocking)).thenCompose(result -> result);
    }

    @SuppressWarnings("FutureReturnValueIgnored") // as above
    private CompletableFuture<@Nullable V> load(Call call, K key) {
        return call.load(
                        cache.codec.canonicalKey(key),
                        () -> this.<@Nullable V>withListeners(call, key, () -> cache.loads.readThrough(key)))
                .thenCompose(result -> result);
    }

    private <T extends @Nullable Object> CompletableFuture<T> withListeners(Call call, K key, Supplier<T> blocking) {
        cache.facade.checkOpen(key);
        LongConsumer listeners = cache.events.listenerWait(key);
        return call.afterListeners(listeners, blocking.get());
    }

    /** Lets pending writes finish before a close that began at this {@link System#nanoTime}, for one operation timeout at most. */
    void awaitWrites(long beganNanos) {
        scheduler.awaitWrites(
                beganNanos + cache.client.store().operationTimeout().toNanos());
    }

    /** @param listener receives the failure or null, never on the calling thread */
    void loadAll(Set<K> keys, Runnable load, Consumer<@Nullable Throwable> listener) {
        scheduler
                .newCall("loadAll", cache.facade.tracing())
                .run(
                        call -> call.afterWrites(
                                () -> keys.stream()
                                        .map(cache.codec::canonicalKey)
                                        .toList(),
                                KEY_BYTES * keys.size(),
                                () -> call.withCallbacks(() -> cache.events.awaitingListeners(null, () -> {
                                    load.run();
                                    return true;
                                }))),
                        (done, failure) -> listener.accept(failure));
    }
}
