package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Suspension;
import io.concordcache.raft.store.StoreUnavailableException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Performs changes that go to a cache writer first. Each runs once, under the replicated locks of its keys, so the
 * writer and the cache see changes in the same order on all nodes. The entries are suspended before the writer runs, so the cache
 * then holds either the new value or none, however the call ends. See docs/adr/0032-guarded-loads.md.
 */
final class WriteThrough {
    /** The number of locks requested at a time. */
    private static final int LOCK_CHUNK = 256;

    private static final int MAX_RUNS = 3;

    private final CacheClient client;
    private final ExpiryEvaluator expiry;
    private final LoaderAndWriter<?, ?> loaderAndWriter;
    private final EntrySuspender suspender;

    WriteThrough(CacheClient client, ExpiryEvaluator expiry, LoaderAndWriter<?, ?> loaderAndWriter) {
        this.client = client;
        this.expiry = expiry;
        this.loaderAndWriter = loaderAndWriter;
        this.suspender = new EntrySuspender(client, expiry);
    }

    /**
     * Runs a decision under the key lock. If half of the lock's TTL has elapsed by then, the lock is reacquired before
     * the {@link Decision#writer} runs, and the decision runs again if the entry has changed.
     */
    <R> UpdateResult<R> decide(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        return decide(key, decision, (_, _) -> {});
    }

    /** Like {@link #decide}, for a put whose success tells that later callers find the entry. A full store rejects it before the writer runs. */
    <R> UpdateResult<R> decideIfItFits(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        return decide(key, decision, (held, put) -> held.requireRoom(key, put));
    }

    private <R> UpdateResult<R> decide(
            Bytes key,
            Function<@Nullable EntrySnapshot, Decision<R>> decision,
            BiConsumer<Locks, Mutation> beforeWriter) {
        try (Locks held = new Locks(client.lockMillis())) {
            EntrySnapshot seen = held.lock(key);
            for (int run = 1; ; run++) {
                long began = System.nanoTime();
                Decision<R> made = decision.apply(seen);
                Mutation mutation = made.mutation();
                if (mutation == null) {
                    return UpdateResult.unchanged(made.result(), seen);
                }
                if (made.isLoad()) {
                    return held.load(held.of(key), mutation, made.result(), seen);
                }
                beforeWriter.accept(held, mutation);
                Runnable writer = made.writer();
                if (writer != null
                        && TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began) > client.lockMillis() / 2) {
                    LockedKey before = held.of(key);
                    held.close();
                    seen = held.lock(key);
                    if (!held.isUnwrittenSince(key, before.version(), before.stamp())) {
                        requireAnotherRun(run);
                        continue;
                    }
                }
                if (writer != null) {
                    if (mutation instanceof Mutation.Remove) {
                        held.callDelete(writer);
                    } else {
                        held.callWrite(writer);
                    }
                }
                long version = held.commit(Map.of(key, mutation)).get(0).afterVersion();
                return UpdateResult.written(
                        made.result(),
                        seen == null
                                ? new Outcome(Outcome.Status.HELD, 0, null, version)
                                : new Outcome(Outcome.Status.HELD, seen.version(), seen.value(), version));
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
        try (Locks held = new Locks(client.lockMillis())) {
            boolean isAbsent = held.lock(key) == null;
            if (!held.isLoadCurrent(key, stamp)) {
                client.loads().refused.increment();
                if (isAbsent) {
                    client.loadObserver().onRefused(stamp);
                }
                return false;
            }
            client.loadObserver().onStored();
            held.callWrite(writer);
            var _ = held.commit(
                    Map.of(key, new Mutation.Put(value, isAbsent ? expiry.forCreation() : expiry.forUpdate())));
            return true;
        }
    }

    /** Locks the keys in ascending order, to avoid deadlocks. */
    Locks lockAll(Collection<Bytes> keys) {
        List<Bytes> sorted = List.copyOf(new TreeSet<>(keys));
        Locks held = new Locks(client.lockMillis() + sorted.size());
        try {
            while (held.locks.size() < sorted.size()) {
                int from = held.locks.size();
                var _ = held.lockPrefix(sorted.subList(from, Math.min(sorted.size(), from + LOCK_CHUNK)));
            }
            return held;
        } catch (RuntimeException | Error e) {
            held.close();
            throw e;
        }
    }

    /** The locks held by one thread. Closing releases those that no write has released, and handles the failure of their writer. */
    final class Locks implements AutoCloseable {
        private final Map<Bytes, LockedKey> locks = new HashMap<>();
        private final long millis;

        /** Ends the suspension of the keys that are not committed; null while there is nothing to end. */
        private @Nullable Consumer<Collection<LockedKey>> afterFailure;

        private Locks(long millis) {
            this.millis = millis;
        }

        /** Acquires the locks up to the first that another holder has, and waits for that one. Returns their entries. */
        private List<@Nullable EntrySnapshot> lockPrefix(List<Bytes> keys) {
            List<CompletableFuture<List<Outcome>>> asked = keys.stream()
                    .map(key -> client.submit(new Command.LockKey(client.cacheId(), key, millis)))
                    .toList();
            List<@Nullable EntrySnapshot> seen = new ArrayList<>();
            try {
                // A lock does not report the expiry time. Reading it while the request travels saves a round trip.
                for (Entry read : client.getAllStored(keys)) {
                    Outcome outcome = client.await(asked.get(seen.size()));
                    if (!outcome.held()) {
                        break;
                    }
                    seen.add(add(keys.get(seen.size()), outcome, read));
                }
            } finally {
                for (int i = seen.size(); i < keys.size(); i++) {
                    client.unlockIfGranted(keys.get(i), asked.get(i));
                }
            }
            if (seen.size() < keys.size()) {
                Bytes key = keys.get(seen.size());
                seen.add(add(key, client.lock(key), null));
            }
            return seen;
        }

        private @Nullable EntrySnapshot lock(Bytes key) {
            return lockPrefix(List.of(key)).get(0);
        }

        /** Records a granted lock, and returns its entry. Evicts one that an earlier holder has left suspended, and refuses the loads in flight. */
        private @Nullable EntrySnapshot add(Bytes key, Outcome granted, @Nullable Entry readBefore) {
            long token = granted.afterVersion();
            long stamp = client.loadStamp(token);
            locks.put(key, new LockedKey(key, token, 0, Expiry.NEVER, stamp));
            if (!granted.existed()) {
                return null;
            }
            Entry entry = Suspension.hide(readBefore);
            if (entry == null || entry.version() != granted.beforeVersion()) {
                entry = Suspension.hide(client.getAllStored(List.of(key)).get(0));
            }
            if (entry == null) {
                locks.put(key, new LockedKey(key, token, 0, Expiry.NEVER, client.fenceLoads(List.of(key))));
                client.evict(key, granted.beforeVersion());
            } else {
                locks.put(key, new LockedKey(key, token, entry.version(), entry.expiresAtMillis(), stamp));
            }
            return EntrySnapshot.of(entry);
        }

        /** Sends the put with a condition that fails, because a token is no entry's version. The store checks its room before that. */
        private void requireRoom(Bytes key, Mutation put) {
            LockedKey lock = of(key);
            var _ = client.write(write(lock, put).when(new Condition.VersionIs(lock.token())));
        }

        /** Runs the writer's write. If that fails, it may have changed the rows all the same, so their entries are dropped. */
        void callWrite(Runnable writer) {
            runSuspended(writer, suspender::discard);
        }

        /** Runs the writer's delete. If that fails and no loader can bring the entries back, they stay, as the TCK requires. */
        void callDelete(Runnable writer) {
            runSuspended(writer, loaderAndWriter.mayLoad() ? suspender::discard : suspender::resume);
        }

        private void runSuspended(Runnable writer, Consumer<Collection<LockedKey>> ending) {
            loaderAndWriter.requireWriter();
            suspender.suspend(locks.values(), millis);
            afterFailure = ending;
            SuspendedReads.runAsWriter(client.cacheId(), Set.copyOf(locks.keySet()), writer);
        }

        /**
         * Returns whether a locked key still has this version; for version 0, whether it has been absent since the
         * timestamp.
         */
        private boolean isUnwrittenSince(Bytes key, long version, long stamp) {
            LockedKey lock = of(key);
            return lock.version() == version
                    && (version != 0
                            || client.write(client.absenceCheck(key, stamp, lock.token()))
                                    .held());
        }

        /** Returns whether a locked key has not been written after a load timestamp. Only a shard can compare its versions with that. */
        private boolean isLoadCurrent(Bytes key, long stamp) {
            LockedKey lock = of(key);
            if (lock.version() != 0 && isPartitioned()) {
                Mutation nothing = new Mutation.Touch(Expiry.UNCHANGED);
                return client.write(write(lock, nothing).when(new Condition.UnwrittenSince(stamp)))
                        .held();
            }
            return lock.version() <= stamp && isUnwrittenSince(key, lock.version(), stamp);
        }

        private boolean isPartitioned() {
            return client.store().isPartitioned(client.cacheId());
        }

        boolean existed(Bytes key) {
            return of(key).version() != 0;
        }

        private LockedKey of(Bytes key) {
            return Objects.requireNonNull(locks.get(key));
        }

        private <R> UpdateResult<R> load(LockedKey lock, Mutation put, R result, @Nullable EntrySnapshot seen) {
            Outcome outcome = CacheClient.unlessFull(
                    () -> client.tryWrites(List.of(write(lock, put))).get(0));
            if (outcome == null) {
                return UpdateResult.unchanged(result, seen);
            }
            if (outcome.held()) {
                locks.remove(lock.key());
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
            changes.forEach((key, mutation) -> writes.add(write(of(key), suspender.resuming(of(key), mutation))));
            try {
                return CacheClient.uninterruptibly(() -> commit(writes, changes));
            } catch (CacheException e) {
                afterFailure = null; // the entries stay suspended
                writes.forEach(write -> {
                    var _ = client.send(removal(write));
                });
                throw e instanceof CacheUnavailableException
                        ? new CacheOutcomeUnknownException(
                                "the writer has made the change, but the cache may not have stored it: "
                                        + e.getMessage(),
                                e)
                        : e;
            }
        }

        private List<Outcome> commit(List<Command.Write> writes, Map<Bytes, Mutation> changes) {
            List<Outcome> outcomes = CacheClient.unlessFull(() -> applyTogether(writes));
            if (outcomes == null) {
                var _ = apply(writes.stream().map(this::removal).toList());
            }
            List<Outcome> settled = new ArrayList<>(writes.size());
            for (int i = 0; i < writes.size(); i++) {
                LockedKey lock = of(writes.get(i).key());
                long version = outcomes == null
                        ? lock.token()
                        : outcomes.get(i).held() ? outcomes.get(i).afterVersion() : repair(lock, writes.get(i));
                if (outcomes != null
                        && outcomes.get(i).held()
                        && outcomes.get(i).existed()
                        && suspender.keepsExpiryTime(lock, Objects.requireNonNull(changes.get(lock.key())))) {
                    suspender.restoreExpiryTime(lock, version);
                }
                settled.add(new Outcome(Outcome.Status.HELD, lock.version(), null, version));
                locks.remove(lock.key());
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
            LockedKey lock = of(write.key());
            return lock.version() != 0 && write.then() instanceof Mutation.Put put
                    ? write(lock, puts.expectingUpdate(put)).when(new Condition.UnwrittenSince(lock.token()))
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
        private long repair(LockedKey lock, Command.Write failed) {
            if ((lock.version() != 0 || isPartitioned()) && failed.then() instanceof Mutation.Put put) {
                Expiry ttl = put.onCreation().equals(Expiry.UNCHANGED) ? expiry.forCreation() : put.onCreation();
                // Slots that move to a shard invalidate its load timestamps, but a lock moves with its key.
                Condition absent =
                        isPartitioned() ? new Condition.AbsentUnderLock() : new Condition.AbsentSince(lock.stamp());
                Outcome created = CacheClient.unlessFull(() -> client.write(
                        write(lock, new Mutation.Put(put.value(), ttl)).when(absent)));
                if (created != null && created.held()) {
                    return created.afterVersion();
                }
            }
            var _ = client.write(removal(failed));
            return lock.token();
        }

        private Command.Write write(LockedKey lock, Mutation then) {
            Condition when = then instanceof Mutation.Remove
                    ? Condition.ANY
                    : lock.version() == 0
                            ? new Condition.AbsentSince(lock.stamp())
                            : new Condition.VersionIs(lock.version());
            return new Command.Write(client.cacheId(), lock.key(), when, then, Returning.NOTHING, lock.token());
        }

        private Command.Write removal(Command.Write of) {
            return new Command.Write(
                    client.cacheId(), of.key(), Condition.ANY, Mutation.REMOVE, Returning.NOTHING, of.lock());
        }

        @Override
        public void close() {
            Consumer<Collection<LockedKey>> ending = afterFailure;
            try {
                if (ending != null && !locks.isEmpty()) {
                    var _ = CacheClient.uninterruptibly(() -> {
                        ending.accept(locks.values());
                        return true;
                    });
                }
            } finally {
                locks.values().forEach(lock -> client.unlock(lock.key(), lock.token()));
                locks.clear();
            }
        }
    }
}
