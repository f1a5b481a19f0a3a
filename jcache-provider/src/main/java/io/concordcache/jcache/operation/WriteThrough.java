package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Performs changes that go to a cache writer first. Each runs once, under the replicated locks of its keys, so the
 * writer and the cache see changes in the same order on all nodes. Once the writer has succeeded, the change has taken
 * effect, and the cache holds either its value or none.
 */
final class WriteThrough {
    /** The number of locks requested at a time. */
    private static final int LOCK_CHUNK = 256;

    private static final int MAX_RUNS = 3;

    private final CacheClient client;
    private final ExpiryEvaluator expiry;

    WriteThrough(CacheClient client, ExpiryEvaluator expiry) {
        this.client = client;
        this.expiry = expiry;
    }

    /**
     * A replicated key lock.
     *
     * @param version the entry's version when it was locked, or 0 if there was none
     * @param stamp the timestamp after which no other node may have written the key
     */
    record Lock(Bytes key, long token, long version, long stamp) {}

    private Lock granted(Bytes key, Outcome granted) {
        return new Lock(key, granted.afterVersion(), granted.beforeVersion(), client.loadStamp(granted.afterVersion()));
    }

    /**
     * Runs a decision under the key lock. To change the entry, the decision either calls the writer or returns it in
     * {@link Decision#writer}. In the latter case, if half of the lock's TTL has elapsed, the lock is reacquired before
     * the writer runs, and the decision runs again if the entry has changed.
     */
    <R> UpdateResult<R> decide(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        try (Locks held = new Locks()) {
            Outcome granted = held.lock(key);
            for (int run = 1; ; run++) {
                long began = System.nanoTime();
                EntrySnapshot seen = EntrySnapshot.of(granted);
                Decision<R> made = decision.apply(seen);
                Mutation mutation = made.mutation();
                if (mutation == null) {
                    return UpdateResult.unchanged(made.result(), seen);
                }
                if (made.isLoad()) {
                    return held.load(held.of(key), mutation, made.result(), seen);
                }
                Runnable writer = made.writer();
                if (writer != null
                        && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) > client.lockMillis() / 2) {
                    Lock before = held.of(key);
                    held.close();
                    granted = held.lock(key);
                    if (!held.isUnwrittenSince(key, before.version, before.stamp)) {
                        requireAnotherRun(run);
                        continue;
                    }
                }
                if (writer != null) {
                    writer.run();
                }
                long version = held.commit(Map.of(key, mutation)).get(0).afterVersion();
                return UpdateResult.written(
                        made.result(),
                        new Outcome(Outcome.Status.HELD, granted.beforeVersion(), granted.beforeValue(), version));
            }
        }
    }

    private void requireAnotherRun(int runs) {
        if (runs >= MAX_RUNS) {
            throw new CacheUnavailableException(
                    "cache '" + client.cacheName() + "': not applied: the processor outlasted the lock of its key "
                            + runs + " times while others changed it; make it faster, or raise operation-timeout",
                    new StoreUnavailableException("other clients keep changing the key"));
        }
    }

    /**
     * Calls the writer and stores a loaded value, unless the key was written after the timestamp. Returns whether it
     * did.
     */
    boolean putLoaded(Bytes key, Bytes value, long stamp, Runnable writer) {
        try (Locks held = new Locks()) {
            long version = held.lock(key).beforeVersion();
            if (!held.isLoadCurrent(key, stamp)) {
                client.loads().refused.increment();
                if (version == 0) {
                    client.loadObserver().onRefused(stamp);
                }
                return false;
            }
            client.loadObserver().onStored();
            writer.run();
            var _ = held.commit(
                    Map.of(key, new Mutation.Put(value, version == 0 ? expiry.forCreation() : expiry.forUpdate())));
            return true;
        }
    }

    /** Locks the keys in ascending order, to avoid deadlocks. */
    Locks lockAll(Collection<Bytes> keys) {
        List<Bytes> sorted = List.copyOf(new TreeSet<>(keys));
        long millis = client.lockMillis() + sorted.size();
        Locks held = new Locks();
        try {
            while (held.locks.size() < sorted.size()) {
                int from = held.locks.size();
                held.lockPrefix(sorted.subList(from, Math.min(sorted.size(), from + LOCK_CHUNK)), millis);
            }
            return held;
        } catch (RuntimeException | Error e) {
            held.close();
            throw e;
        }
    }

    /** The locks held by one thread. Closing releases those that no write has released. */
    final class Locks implements AutoCloseable {
        private final Map<Bytes, Lock> locks = new HashMap<>();

        /** Acquires the locks up to the first that another holder has, and waits for that one. */
        private void lockPrefix(List<Bytes> keys, long millis) {
            List<CompletableFuture<List<Outcome>>> asked = keys.stream()
                    .map(key -> client.submit(new Command.LockKey(client.cacheId(), key, millis)))
                    .toList();
            int next = 0;
            try {
                for (; next < keys.size(); next++) {
                    Outcome outcome = client.await(asked.get(next));
                    if (!outcome.held()) {
                        break;
                    }
                    locks.put(keys.get(next), granted(keys.get(next), outcome));
                }
            } finally {
                for (int i = next; i < keys.size(); i++) {
                    client.unlockIfGranted(keys.get(i), asked.get(i));
                }
            }
            if (next < keys.size()) {
                var _ = lock(keys.get(next));
            }
        }

        private Outcome lock(Bytes key) {
            Outcome outcome = client.lock(key);
            locks.put(key, granted(key, outcome));
            return outcome;
        }

        /**
         * Returns whether a locked key still has this version; for version 0, whether it has been absent since the
         * timestamp.
         */
        private boolean isUnwrittenSince(Bytes key, long version, long stamp) {
            Lock lock = of(key);
            return lock.version == version
                    && (version != 0
                            || client.write(client.absenceCheck(key, stamp, lock.token))
                                    .held());
        }

        /** Returns whether a locked key has not been written after a load timestamp. Only a shard can compare its versions with that. */
        private boolean isLoadCurrent(Bytes key, long stamp) {
            Lock lock = of(key);
            if (lock.version != 0 && isPartitioned()) {
                Mutation nothing = new Mutation.Touch(Expiry.UNCHANGED);
                return client.write(write(lock, nothing).when(new Condition.UnwrittenSince(stamp)))
                        .held();
            }
            return lock.version <= stamp && isUnwrittenSince(key, lock.version, stamp);
        }

        private boolean isPartitioned() {
            return client.store().isPartitioned(client.cacheId());
        }

        boolean existed(Bytes key) {
            return of(key).version != 0;
        }

        private Lock of(Bytes key) {
            return Objects.requireNonNull(locks.get(key));
        }

        private <R> UpdateResult<R> load(Lock lock, Mutation put, R result, @Nullable EntrySnapshot seen) {
            Outcome outcome = CacheClient.unlessFull(
                    () -> client.tryWrites(List.of(write(lock, put))).get(0));
            if (outcome == null) {
                return UpdateResult.unchanged(result, seen);
            }
            if (outcome.held()) {
                locks.remove(lock.key);
                return UpdateResult.written(result, outcome);
            }
            client.loads().refused.increment();
            return UpdateResult.unchanged(result, seen);
        }

        /**
         * Applies the writer's changes to the cache as one change. All returned outcomes are {@code HELD}, as of the
         * time of locking. In a full store the entries are removed instead.
         *
         * @throws CacheOutcomeUnknownException if the store fails; the caller must not assume that the change was not
         *     applied
         */
        List<Outcome> commit(Map<Bytes, Mutation> changes) {
            List<Command.Write> writes = new ArrayList<>();
            changes.forEach((key, mutation) -> writes.add(write(of(key), mutation)));
            try {
                return CacheClient.uninterruptibly(() -> commit(writes));
            } catch (CacheException e) {
                writes.forEach(write -> {
                    var _ = client.send(removal(write));
                });
                throw e instanceof CacheUnavailableException
                        ? new CacheOutcomeUnknownException(
                                "the writer has made the change, but the cache may still hold the old value; remove the key: "
                                        + e.getMessage(),
                                e)
                        : e;
            }
        }

        private List<Outcome> commit(List<Command.Write> writes) {
            List<Outcome> outcomes = CacheClient.unlessFull(() -> applyTogether(writes));
            if (outcomes == null) {
                var _ = apply(writes.stream().map(this::removal).toList());
            }
            List<Outcome> settled = new ArrayList<>(writes.size());
            for (int i = 0; i < writes.size(); i++) {
                Lock lock = of(writes.get(i).key());
                long version = outcomes == null
                        ? lock.token
                        : outcomes.get(i).held() ? outcomes.get(i).afterVersion() : repair(lock, writes.get(i));
                settled.add(new Outcome(Outcome.Status.HELD, lock.version, null, version));
                locks.remove(lock.key);
            }
            return settled;
        }

        /** Stores several values as one change, even if some of their entries have expired or been evicted under the lock. */
        private List<Outcome> applyTogether(List<Command.Write> writes) {
            if (writes.size() < 2 || isPartitioned()) {
                return apply(writes);
            }
            PolicyPuts puts = new PolicyPuts(client, expiry);
            List<Command.Write> sent =
                    writes.stream().map(write -> evenIfGone(write, puts)).toList();
            List<Outcome> outcomes = new ArrayList<>(apply(sent));
            // A load fence fails that condition too, though the entry is unchanged.
            List<Integer> fenced = IntStream.range(0, writes.size())
                    .filter(i -> !outcomes.get(i).held() && outcomes.get(i).existed())
                    .boxed()
                    .toList();
            Iterator<Outcome> retried =
                    apply(fenced.stream().map(writes::get).toList()).iterator();
            fenced.forEach(i -> outcomes.set(i, retried.next()));
            if (expiry.isEvaluatedLocally()) {
                puts.correct(sent, i -> existed(writes.get(i).key()), outcomes);
            }
            return outcomes;
        }

        private Command.Write evenIfGone(Command.Write write, PolicyPuts puts) {
            Lock lock = of(write.key());
            return lock.version != 0 && write.then() instanceof Mutation.Put put
                    ? write(lock, puts.expectingUpdate(put)).when(new Condition.UnwrittenSince(lock.token))
                    : write;
        }

        private List<Outcome> apply(List<Command.Write> writes) {
            return writes.size() == 1 ? List.of(client.write(writes.get(0))) : client.writeAll(writes);
        }

        /**
         * Handles a put that failed because expiry, eviction or a clear bypassed the lock, or the lock expired. Stores
         * the value if the entry merely disappeared; otherwise the order of the changes is unknown, and removing the
         * entry is the only safe choice. Returns a version.
         */
        private long repair(Lock lock, Command.Write failed) {
            if ((lock.version != 0 || isPartitioned()) && failed.then() instanceof Mutation.Put put) {
                Expiry ttl = put.expiry().equals(Expiry.UNCHANGED) ? expiry.forCreation() : put.expiry();
                // Slots that move to a shard invalidate its load timestamps, but a lock moves with its key.
                Condition absent =
                        isPartitioned() ? new Condition.AbsentUnderLock() : new Condition.AbsentSince(lock.stamp);
                Outcome created = CacheClient.unlessFull(() -> client.write(
                        write(lock, new Mutation.Put(put.value(), ttl)).when(absent)));
                if (created != null && created.held()) {
                    return created.afterVersion();
                }
            }
            var _ = client.write(removal(failed));
            return lock.token;
        }

        private Command.Write write(Lock lock, Mutation then) {
            Condition when = then instanceof Mutation.Remove
                    ? Condition.ANY
                    : lock.version == 0 ? new Condition.AbsentSince(lock.stamp) : new Condition.VersionIs(lock.version);
            return new Command.Write(client.cacheId(), lock.key, when, then, Returning.NOTHING, lock.token);
        }

        private Command.Write removal(Command.Write of) {
            return new Command.Write(
                    client.cacheId(), of.key(), Condition.ANY, Mutation.REMOVE, Returning.NOTHING, of.lock());
        }

        @Override
        public void close() {
            locks.values().forEach(lock -> client.unlock(lock.key, lock.token));
            locks.clear();
        }
    }
}
