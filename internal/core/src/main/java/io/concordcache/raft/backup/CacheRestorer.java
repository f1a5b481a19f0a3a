package io.concordcache.raft.backup;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Amendment;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.CacheInfo;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.ResultFloor;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.definition.CacheProperty;
import io.concordcache.raft.store.definition.Definitions;
import io.concordcache.raft.store.definition.OwnerAttribute;
import io.concordcache.raft.store.definition.ResultFloorChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Writes the caches of one backup to a store that applications may be using. Not thread-safe. */
final class CacheRestorer extends BackupVisitor {
    private static final int BATCH_ENTRIES = 1_000;
    private static final int BATCH_BYTES = 1 << 20;
    private static final int CREATE_ATTEMPTS = 50;
    private static final Duration LOCK_WAIT = Duration.ofMinutes(1);
    private static final long LOCK_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** How to treat an existing cache with the same name as one in the backup. */
    enum Existing {
        REFUSE,
        REPLACE
    }

    /** Thrown when a concurrent user of the store prevents the restore. */
    static final class ConflictException extends RuntimeException {
        private static final long serialVersionUID = 1;

        ConflictException(String message) {
            super(message);
        }
    }

    private final CacheStore store;
    private final Existing existing;
    private final LongConsumer progress;
    private final long takenAtMillis;
    private final long nowMillis;
    private final boolean isEmbedded;

    /** Keyed by the cache id in the backup, like the next two maps. */
    private final Map<Long, List<CacheDefinition>> amendments = new HashMap<>();

    private final Map<Long, CacheDefinition> inForce = new HashMap<>();
    private final Map<Long, Long> idsInStore = new HashMap<>();

    private final Map<Long, String> namesInStore = new HashMap<>();
    private final List<String> leftOut = new ArrayList<>();
    private final List<Command.Write> batch = new ArrayList<>();
    private final EvictionCounter evictions = new EvictionCounter();
    private int batchBytes;

    /** The cache whose {@link ResultFloor} is waiting for the version of its last entry; null if there is none. */
    private @Nullable String unsealed;

    private long newestVersion;
    private long entries;
    private long expired;

    /** @param definitions all caches and amendments of the backup */
    CacheRestorer(
            CacheStore store,
            List<CacheInfo> definitions,
            long takenAtMillis,
            Existing existing,
            LongConsumer progress) {
        this.takenAtMillis = takenAtMillis;
        this.store = store;
        this.existing = existing;
        this.progress = progress;
        this.nowMillis = store.nowMillis();
        this.isEmbedded = store.metrics().member() != null;
        List<CacheInfo> restorable = definitions.stream().map(this::restorable).toList();
        for (CacheInfo info : restorable) {
            if (Amendment.of(info.definition()) != null) {
                amendments
                        .computeIfAbsent(Amendment.cacheId(info.definition()), id -> new ArrayList<>())
                        .add(info.definition());
            }
        }
        Amendment.inForce(restorable).forEach(info -> inForce.put(info.id(), info.definition()));
    }

    /** An embedded node cannot use a partitioned cache, so it gets an ordinary one, as it does from the setting. */
    private CacheInfo restorable(CacheInfo saved) {
        return isEmbedded ? new CacheInfo(saved.id(), saved.definition().withPartitioned(false)) : saved;
    }

    /** Hibernate regions are not restored: the database has changed since the backup. */
    static boolean isLeftOut(String cacheName) {
        return CacheDefinition.isRegion(cacheName);
    }

    /** Replacing such a cache would undo logouts. */
    private boolean hasCurrentSessions(String name) {
        CacheInfo found = existing == Existing.REPLACE ? store.cache(name) : null;
        return found != null && found.holdsSessionsSince(takenAtMillis);
    }

    /** Returns the number of entries that the store has acknowledged, or that a concurrent write has superseded. */
    long entries() {
        return entries;
    }

    @Override
    public void cache(CacheInfo info) {
        completeCache();
        String name = info.definition().name();
        if (Amendment.of(info.definition()) != null) {
            return;
        }
        if (isLeftOut(name) || hasCurrentSessions(name)) {
            leftOut.add(name);
            return;
        }
        long id = emptyCache(restorable(info));
        idsInStore.put(info.id(), id);
        namesInStore.put(id, name);
        unsealed = CacheDefinition.mayHoldResults(name) ? name : null;
        newestVersion = 0;
        if (inForce.getOrDefault(info.id(), info.definition()).isBounded()) {
            evictions.watch(id);
        }
    }

    /**
     * Creates or clears a cache so that it is defined as in the backup, and returns its id. Applications may create the
     * cache between any two steps.
     */
    private long emptyCache(CacheInfo saved) {
        String name = saved.definition().name();
        CacheDefinition wanted = Amendment.plain(inForce.getOrDefault(saved.id(), saved.definition()));
        CacheInfo incompatible = null;
        for (int i = 0; i < CREATE_ATTEMPTS; i++) {
            Outcome created = create(restoring(saved.definition(), name), incompatible);
            if (created.held()) {
                amend(saved, created.afterVersion());
                return created.afterVersion();
            }
            if (existing == Existing.REFUSE) {
                throw new ConflictException("an application concurrently created the cache '" + name + "'");
            }
            CacheInfo found = store.cache(name);
            if (isEmbedded && found != null && found.definition().isPartitioned()) {
                throw RequestRejectedException.partitioned(name);
            }
            if (found == null || !isCompatible(Amendment.plain(found.definition()), wanted)) {
                incompatible = found;
            } else if (store.execute(new Command.Clear(found.id())).held()) {
                var _ = Definitions.change(
                        store,
                        name,
                        now -> OwnerAttribute.withDefault(wanted, OwnerAttribute.of(now)),
                        () -> Definitions.self(store, "restore"));
                suspendResults(name);
                return found.id();
            }
        }
        throw new ConflictException(
                "applications keep creating the cache '" + name + "' with other types or expiry; stop them");
    }

    /** Returns a definition or amendment of a cache whose entries annotated methods must not use yet. */
    private static CacheDefinition restoring(CacheDefinition definition, String cacheName) {
        return CacheDefinition.mayHoldResults(cacheName)
                ? Amendment.withResultFloor(definition, ResultFloor.RESTORING)
                : definition;
    }

    /** Returns when the annotated methods of running applications would reject a new entry of an existing cache. */
    private void suspendResults(String name) {
        if (CacheDefinition.mayHoldResults(name)) {
            setFloor(name, ResultFloor.RESTORING);
            long end = System.nanoTime() + ResultFloor.VALIDITY_NANOS;
            while (end - System.nanoTime() > 0) {
                LockSupport.parkNanos(end - System.nanoTime());
            }
        }
    }

    private void setFloor(String name, ResultFloor floor) {
        ResultFloorChange.apply(store, name, _ -> floor, "restore");
    }

    /** Writes the remaining entries of the current cache, and lets annotated methods use those that are stored after them. */
    void completeCache() {
        flush();
        seal();
    }

    /** Ends the suspension of the current cache's results. No write of the restore may be in flight. */
    void seal() {
        if (unsealed != null) {
            setFloor(unsealed, new ResultFloor(newestVersion, store.recoveries()));
            unsealed = null;
        }
    }

    /** A backup or a cache without an owner fits one with any owner. */
    private static boolean isCompatible(CacheDefinition found, CacheDefinition wanted) {
        return CacheProperty.attributesWithoutOrigins(OwnerAttribute.withDefault(found, OwnerAttribute.of(wanted)))
                .equals(CacheProperty.attributesWithoutOrigins(
                        OwnerAttribute.withDefault(wanted, OwnerAttribute.of(found))));
    }

    /** Pipelines destroy and create; waiting in between would let applications create the cache first. */
    private Outcome create(CacheDefinition definition, @Nullable CacheInfo replaced) {
        if (replaced == null) {
            return store.execute(new ControlCommand.CreateCache(definition));
        }
        var _ = store.submit(new ControlCommand.DestroyCache(replaced.id()));
        Outcome created = store.execute(new ControlCommand.CreateCache(definition));
        var _ = Definitions.destroy(store, replaced); // removes its amendments, and throws if the destroy was rejected
        return created;
    }

    /** Restores amendments before the entries, so that the original, lower bounds do not evict them. */
    private void amend(CacheInfo saved, long id) {
        for (CacheDefinition amendment : amendments.getOrDefault(saved.id(), List.of())) {
            var _ = store.execute(new ControlCommand.CreateCache(
                    restoring(Amendment.moved(amendment, id), saved.definition().name())));
        }
    }

    @Override
    public void entry(long cacheId, Bytes key, Entry entry) {
        Long id = idsInStore.get(cacheId);
        if (id == null) {
            return;
        }
        boolean isEternal = entry.expiresAtMillis() == Expiry.NEVER;
        long millisLeft = entry.expiresAtMillis() - nowMillis;
        if (!isEternal && millisLeft <= 0) {
            expired++;
            return;
        }
        Expiry expiry = isEternal ? Expiry.ETERNAL : Expiry.after(millisLeft);
        // The cache was empty, so an entry that exists is newer than the backup.
        batch.add(new Command.Write(id, key, Condition.ABSENT, new Mutation.Put(entry.value(), expiry)));
        evictions.restored(id, isEternal ? Long.MAX_VALUE : millisLeft);
        batchBytes += key.length() + entry.value().length();
        if (batch.size() == BATCH_ENTRIES || batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    /** Writes the entries that were visited so far. */
    private void flush() {
        if (!batch.isEmpty()) {
            write(batch, System.nanoTime() + LOCK_WAIT.toNanos());
            batch.clear();
            batchBytes = 0;
            progress.accept(entries);
        }
    }

    /** One locked key fails all writes of a batch on its shard, so those are bisected until only that key is retried. */
    private void write(List<Command.Write> writes, long deadlineNanos) {
        long id = writes.get(0).cacheId();
        List<Command.Write> pending = writes;
        while (true) {
            List<Outcome> outcomes = store.executeAll(new Command.Batch(id, pending));
            List<Command.Write> locked = new ArrayList<>();
            for (int i = 0; i < outcomes.size(); i++) {
                Outcome.Status status = outcomes.get(i).status();
                newestVersion = Math.max(newestVersion, outcomes.get(i).afterVersion());
                if (status == Outcome.Status.NO_CACHE) {
                    throw new ConflictException(
                            "the cache '" + namesInStore.get(id) + "' was destroyed during the restore");
                }
                if (status == Outcome.Status.LOCKED) {
                    locked.add(pending.get(i));
                }
            }
            entries += pending.size() - locked.size();
            if (locked.isEmpty()) {
                return;
            }
            if (locked.size() > 1) {
                write(locked.subList(0, locked.size() / 2), deadlineNanos);
                write(locked.subList(locked.size() / 2, locked.size()), deadlineNanos);
                return;
            }
            pending = locked;
            if (System.nanoTime() - deadlineNanos > 0 || Thread.currentThread().isInterrupted()) {
                throw new ConflictException(
                        "an application keeps a key of the cache '" + namesInStore.get(id) + "' locked");
            }
            LockSupport.parkNanos(LOCK_PAUSE_NANOS);
        }
    }

    int caches() {
        return idsInStore.size();
    }

    long expired() {
        return expired;
    }

    List<String> leftOut() {
        return leftOut;
    }

    /** Call after the last {@link #completeCache}. Reads from the store. */
    long evicted() {
        return evictions.count(store);
    }
}
