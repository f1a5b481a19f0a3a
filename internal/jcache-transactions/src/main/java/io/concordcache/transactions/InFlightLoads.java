package io.concordcache.transactions;

import io.concordcache.spi.CacheAccess;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The loads in flight in this JVM, at most one for each key, which concurrent calls can wait for. Works with any provider. Thread-safe.
 *
 * @param <L> the state from which a waiter decides whether a load is still current
 */
public final class InFlightLoads<L> {
    private final Map<Object, Flight<L>> flights = new ConcurrentHashMap<>();

    /** Returns a flight of the calling thread, which others cannot find until it is registered. */
    public Flight<L> newFlight(Object key, L load) {
        return new Flight<>(flights, key, load);
    }

    /** One load. Once registered, it must be completed. */
    public static final class Flight<L> {
        private final Map<Object, Flight<L>> flights;
        private final Object key;
        private final L load;
        private final CompletableFuture<@Nullable Object> result = new CompletableFuture<>();
        private volatile @Nullable Thread owner = Thread.currentThread();
        private volatile boolean hasWaiters;

        private Flight(Map<Object, Flight<L>> flights, Object key, L load) {
            this.flights = flights;
            this.key = key;
            this.load = load;
        }

        public L load() {
            return load;
        }

        /** Returns the future that all waiters share; copy it before adding a timeout. */
        public CompletableFuture<@Nullable Object> result() {
            return result;
        }

        /** Registers this flight and returns null, or returns the flight that the key already has. */
        public @Nullable Flight<L> register() {
            Flight<L> registered = flights.merge(key, this, (first, mine) -> {
                first.hasWaiters = true;
                return first;
            });
            return equals(registered) ? null : registered;
        }

        /** Takes the place of a stale flight, if that is still registered. Its waiters stay with it. */
        public void supersede(Flight<L> stale) {
            flights.replace(key, stale, this);
        }

        /** Returns whether the calling thread is inside this load, so that waiting for it would deadlock. */
        public boolean isOnCurrentThread() {
            return Thread.currentThread().equals(owner);
        }

        /** Records that an asynchronous loader has returned its future. */
        public void detachThread() {
            owner = null;
        }

        /** Admits no more waiters, and returns the value for those that it has. Null without a value or without waiters. */
        public @Nullable SharedResult share(@Nullable Object value, CacheAccess access) {
            flights.remove(key, this);
            return hasWaiters && value != null ? new SharedResult(value, access) : null;
        }

        /** Removes the flight before it wakes the waiters, so that one that retries does not find it again. */
        public void complete(@Nullable Object value, @Nullable Throwable failure) {
            flights.remove(key, this);
            if (failure == null) {
                result.complete(value);
            } else {
                result.completeExceptionally(failure);
            }
        }
    }
}
