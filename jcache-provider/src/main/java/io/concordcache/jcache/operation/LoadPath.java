package io.concordcache.jcache.operation;

import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.marshal.inspect.ValueType;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import javax.cache.CacheException;
import org.jspecify.annotations.Nullable;

/**
 * Performs the loads of one cache (JSR-107 chapter 5). A loaded value is stored only if its key was not written since
 * the load began; see docs/adr/0032-guarded-loads.md. Loads call no writer and, except for reloads, do not wait for
 * replicated key locks. A read returns the loaded value even if the store is full.
 */
public final class LoadPath<K, V> {
    private final CacheClient client;
    private final EntryCodec<K, V> codec;
    private final ExpiryEvaluator expiry;
    private final LoaderAndWriter<K, V> loaderAndWriter;
    private final KeyLocks locks;
    private final ReadPath<K, V> reads;

    public LoadPath(
            CacheClient client,
            EntryCodec<K, V> codec,
            ExpiryEvaluator expiry,
            LoaderAndWriter<K, V> loaderAndWriter,
            KeyLocks locks,
            ReadPath<K, V> reads) {
        this.client = client;
        this.codec = codec;
        this.expiry = expiry;
        this.loaderAndWriter = loaderAndWriter;
        this.locks = locks;
        this.reads = reads;
    }

    /**
     * Calls {@link #load} with the cache's loader. Returns null to the loader itself if it reads the key that it is
     * loading.
     */
    public @Nullable V readThrough(K key) {
        return readThrough(key, null);
    }

    /** Like {@link #readThrough(Object)}, and also replaces an entry that the listener does not accept. */
    public @Nullable V readThrough(K key, ReadPath.@Nullable HitListener<K> hits) {
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), codec.key(key))) {
            return visit.isLoading() ? null : load(visit, () -> loaderAndWriter.load(key), hits);
        }
    }

    /**
     * Loads a missing key; returns null if there is no value. Only one thread in this JVM calls the loader. Concurrent
     * callers wait and share its result or failure, unless the result may be stale or that thread was interrupted.
     *
     * @param hits decides which entries of other writers are acceptable; it is not notified
     */
    public @Nullable V load(
            K key, Function<? super K, ? extends @Nullable V> loader, ReadPath.@Nullable HitListener<K> hits) {
        try (KeyLocks.Visit visit = locks.visit(client.cacheId(), codec.key(key))) {
            return load(visit, () -> LoaderAndWriter.<K, V>load(key, loader), hits);
        }
    }

    private @Nullable V load(
            KeyLocks.Visit visit, Supplier<@Nullable V> loader, ReadPath.@Nullable HitListener<K> hits) {
        ValueType expected = ReadPath.expectedBy(hits);
        Function<Bytes, @Nullable V> decoder = bytes -> reads.results().read(bytes, expected);
        visit.enter();
        KeyLocks.LoadResult meanwhile = visit.loadedMeanwhile();
        if (meanwhile != null) {
            return meanwhile.as(decoder);
        }
        Bytes key = visit.key();
        boolean isFailureShared = true;
        try (ClusterLoadLocks.Permit clusterLock = reads.clusterLocks().enter(key)) {
            visit.coverArrivals();
            Entry there = client.getFromReplica(key);
            if (there != null && !ReadPath.accepts(hits, key, there.version())) {
                client.evict(key, there.version());
                there = null;
            }
            V present = reads.decodeOrEvict(key, there, expected);
            if (there != null && present != null) {
                visit.loaded(there.value());
                return present;
            }
            visit.beginLoad();
            long stamp = client.loadStamp();
            long started = System.nanoTime();
            V loaded;
            try {
                loaded = loader.get();
            } catch (CacheException e) {
                isFailureShared = !visit.hasNewArrivals() || isCurrent(visit, stamp, e);
                throw e;
            }
            reads.clusterLocks().recordDuration(System.nanoTime() - started);
            Command.Write write = toWrite(visit, loaded, stamp);
            V winner = null;
            if (write != null) {
                Outcome outcome = storeOrCheck(List.of(write)).get(0);
                boolean isUsable = !outcome.existed() || ReadPath.accepts(hits, key, outcome.beforeVersion());
                winner = settle(visit, write, outcome, isUsable ? decoder : _ -> null);
            }
            return winner == null && loaded != null ? EncodedValue.unwrap(loaded) : winner;
        } catch (CacheException e) {
            if (isFailureShared) {
                visit.failed(e);
            }
            throw e;
        }
    }

    /**
     * A loader may throw for a missing row; callers that arrived after the row was inserted must not see that failure.
     */
    private boolean isCurrent(KeyLocks.Visit visit, long stamp, CacheException failure) {
        try {
            visit.coverArrivals();
            return client.isAbsentSince(visit.key(), stamp);
        } catch (CacheException e) {
            failure.addSuppressed(e);
            return true; // the waiters would fail too
        }
    }

    /**
     * Returns the write that stores a result and proves it current for all present waiters. Returns null if there is
     * nothing to store and no waiter has arrived since the load began.
     */
    private Command.@Nullable Write toWrite(KeyLocks.Visit visit, @Nullable V loaded, long stamp) {
        if (loaded == null && !visit.hasNewArrivals()) {
            visit.loaded(null);
            return null;
        }
        Command.Write write = loaded == null
                ? client.absenceCheck(visit.key(), stamp, 0)
                : guarded(visit.key(), codec.value(loaded), stamp);
        visit.coverArrivals();
        return write;
    }

    private Command.Write guarded(Bytes key, Bytes value, long stamp) {
        Mutation put = new Mutation.Put(value, expiry.forCreation());
        long token = client.loadObserver().marksLoads() ? Command.Write.LOAD : 0;
        return new Command.Write(
                client.cacheId(), key, new Condition.AbsentSince(stamp), put, Returning.VALUE_BEFORE, token);
    }

    /** In a full store only checks the conditions, so that waiters still share a current value and do not load one after the other. */
    private List<Outcome> storeOrCheck(List<Command.Write> writes) {
        List<Outcome> stored = CacheClient.unlessFull(() -> client.tryWrites(writes));
        return stored != null ? stored : client.tryWrites(withMutation(writes, new Mutation.Touch(Expiry.BY_RULE)));
    }

    /** Returns the writes with the same conditions but another mutation. */
    static List<Command.Write> withMutation(List<Command.Write> writes, Mutation then) {
        return writes.stream()
                .map(write -> new Command.Write(
                        write.cacheId(), write.key(), write.when(), then, write.returning(), write.lock()))
                .toList();
    }

    /**
     * Publishes the current value to the waiters, if it is known. Returns the value that another writer stored first,
     * or null.
     */
    private @Nullable V settle(
            KeyLocks.Visit visit, Command.Write write, Outcome outcome, Function<Bytes, @Nullable V> decoder) {
        count(write, outcome);
        if (outcome.held()) {
            visit.loaded(write.then() instanceof Mutation.Put put ? put.value() : null);
            return null;
        }
        Bytes before = outcome.beforeValue();
        if (before != null && loaderAndWriter.writesThrough()) { // an outcome does not tell whether it is suspended
            Entry now = client.getFromReplica(write.key());
            before = now == null ? null : now.value();
        }
        V present = before == null ? null : decoder.apply(before);
        if (present != null) {
            visit.loaded(before);
        }
        return present;
    }

    private void count(Command.Write write, Outcome outcome) {
        if (write.then() instanceof Mutation.Put) {
            client.loadObserver().onOutcome(write.when(), outcome);
            if (!outcome.held()) {
                client.loads().refused.increment();
            }
        }
    }

    /**
     * Like {@link #readThrough} for several keys. Keys that no other thread is loading are loaded in one batch. A batch
     * failure is not shared: threads waiting for one of its keys call the loader themselves.
     */
    public Map<K, V> loadMissing(List<K> keys) {
        Map<Bytes, K> wanted = new LinkedHashMap<>();
        keys.forEach(key -> wanted.put(codec.key(key), key));
        Map<Bytes, V> found = new HashMap<>();
        Map<Bytes, KeyLocks.Visit> left = new LinkedHashMap<>();
        try {
            wanted.keySet().forEach(key -> left.put(key, locks.visit(client.cacheId(), key)));
            while (!left.isEmpty()) {
                loadSome(wanted, left, found);
            }
        } finally {
            left.values().forEach(KeyLocks.Visit::close);
        }
        Map<K, V> values = new LinkedHashMap<>();
        for (K key : keys) {
            V value = found.get(codec.key(key));
            if (value != null) {
                values.put(key, value);
            }
        }
        return values;
    }

    /**
     * Loads the keys that no other thread is loading, or else waits for one key. Holds no per-key lock while waiting.
     */
    private void loadSome(Map<Bytes, K> wanted, Map<Bytes, KeyLocks.Visit> left, Map<Bytes, V> found) {
        Map<Bytes, KeyLocks.Visit> mine = new LinkedHashMap<>();
        try {
            for (Iterator<Map.Entry<Bytes, KeyLocks.Visit>> all =
                            left.entrySet().iterator();
                    all.hasNext(); ) {
                Map.Entry<Bytes, KeyLocks.Visit> each = all.next();
                KeyLocks.Visit visit = each.getValue();
                KeyLocks.LoadResult meanwhile = visit.loadedMeanwhile();
                if (visit.isLoading() || meanwhile != null) {
                    V value = meanwhile == null ? null : meanwhile.as(codec::readValue);
                    if (value != null) {
                        found.put(each.getKey(), value);
                    }
                    visit.close();
                    all.remove();
                } else if (visit.tryEnter()) {
                    mine.put(each.getKey(), visit);
                    all.remove();
                }
            }
            if (!mine.isEmpty()) {
                load(wanted, mine, found);
            } else if (!left.isEmpty()) {
                left.values().iterator().next().enter();
            }
        } finally {
            mine.values().forEach(KeyLocks.Visit::close);
        }
    }

    private void load(Map<Bytes, K> wanted, Map<Bytes, KeyLocks.Visit> mine, Map<Bytes, V> found) {
        Map<Bytes, KeyLocks.Visit> missing = takePresent(mine, found);
        long stamp = client.loadStamp();
        Map<Bytes, V> loaded = byBytes(loaderAndWriter.loadAll(missing.keySet().stream()
                .map(key -> Objects.requireNonNull(wanted.get(key)))
                .toList()));
        List<Command.Write> writes = new ArrayList<>();
        missing.forEach((key, visit) -> {
            Command.Write write = toWrite(visit, loaded.get(key), stamp);
            if (write != null) {
                writes.add(write);
            }
        });
        loaded.forEach((key, value) -> {
            if (missing.containsKey(key)) {
                found.put(key, value);
            } else {
                writes.add(guarded(key, codec.value(value), stamp)); // a loader may return more keys than requested
            }
        });
        List<Outcome> outcomes = storeOrCheck(writes);
        for (int i = 0; i < writes.size(); i++) {
            KeyLocks.Visit visit = missing.get(writes.get(i).key());
            V winner = visit == null ? null : settle(visit, writes.get(i), outcomes.get(i), codec::readValue);
            if (winner != null) {
                found.put(writes.get(i).key(), winner);
            }
        }
    }

    /** Collects the entries stored since the miss. Marks the other keys as loading and returns their visits. */
    private Map<Bytes, KeyLocks.Visit> takePresent(Map<Bytes, KeyLocks.Visit> mine, Map<Bytes, V> found) {
        mine.values().forEach(KeyLocks.Visit::coverArrivals);
        Iterator<@Nullable Entry> entries =
                client.getAll(List.copyOf(mine.keySet())).iterator();
        Map<Bytes, KeyLocks.Visit> missing = new LinkedHashMap<>();
        mine.forEach((key, visit) -> {
            Entry entry = entries.next();
            V present = reads.decodeOrEvict(key, entry);
            if (entry == null || present == null) {
                visit.beginLoad();
                missing.put(key, visit);
            } else {
                visit.loaded(entry.value());
                found.put(key, present);
            }
        });
        return missing;
    }

    private Map<Bytes, V> byBytes(Map<K, V> values) {
        Map<Bytes, V> byBytes = new LinkedHashMap<>();
        values.forEach((key, value) -> byBytes.put(codec.key(key), value));
        return byBytes;
    }

    /** Loads the keys that have no entry. Waits for no other load. */
    public void loadAbsent(Set<? extends K> keys) {
        if (!loaderAndWriter.hasLoader()) {
            return;
        }
        List<K> all = new ArrayList<>(keys);
        List<Bytes> bytes = all.stream().map(codec::key).toList();
        List<@Nullable Entry> there = client.getAll(bytes);
        List<K> wanted = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            if (reads.decodeOrEvict(bytes.get(i), there.get(i)) == null) {
                wanted.add(all.get(i));
            }
        }
        long stamp = client.loadStamp();
        List<Command.Write> writes = new ArrayList<>();
        byBytes(loaderAndWriter.loadAll(wanted))
                .forEach((key, value) -> writes.add(guarded(key, codec.value(value), stamp)));
        List<Outcome> outcomes = client.tryWrites(writes);
        for (int i = 0; i < writes.size(); i++) {
            count(writes.get(i), outcomes.get(i));
        }
    }

    /** Loads the keys, and replaces the entries that are older than this call. Waits for no other load. */
    public void reload(Set<? extends K> keys) {
        if (!loaderAndWriter.hasLoader() || keys.isEmpty()) {
            return;
        }
        // An in-flight load could store an older value first, and the reload would then be refused.
        long stamp = client.fenceLoads(keys.stream().map(codec::key).toList());
        Map<Bytes, Bytes> values = new LinkedHashMap<>();
        loaderAndWriter
                .loadAll(new ArrayList<>(keys))
                .forEach((key, value) -> values.put(codec.key(key), codec.value(value)));
        var _ = replace(values, stamp);
    }

    /** Stores a value if its key has no entry and was not written after the timestamp. Returns whether it did. */
    public boolean store(Bytes key, Bytes value, long stamp) {
        Command.Write write = guarded(key, value, stamp);
        Outcome outcome = client.tryWrites(List.of(write)).get(0);
        Bytes before = outcome.beforeValue();
        if (before != null && codec.hasSeenOtherVersions() && codec.readValue(before) == null) {
            client.evict(key, outcome.beforeVersion());
            outcome = client.tryWrites(List.of(write)).get(0);
        }
        count(write, outcome);
        return outcome.held();
    }

    /**
     * Stores the values whose keys were not written after the timestamp, replacing existing entries. Returns how many
     * it stored.
     *
     * @throws CacheRejectedException if the store is full; the entries that they would have replaced are removed
     */
    public int replace(Map<Bytes, Bytes> values, long stamp) {
        Condition when = new Condition.UnwrittenSince(stamp);
        List<Outcome> outcomes = new PolicyPuts(client, expiry).putAll(values, when, this::writeOrRemove);
        int stored = (int) outcomes.stream().filter(Outcome::held).count();
        client.loads().refused.add(outcomes.size() - stored);
        return stored;
    }

    /** Waits for locks, unlike a load: skipping a locked key would leave its old entry in place. */
    private List<Outcome> writeOrRemove(List<Command.Write> writes) {
        try {
            return client.writeAll(writes);
        } catch (CacheRejectedException e) {
            if (CacheRejectedException.isStoreFull(e)) {
                var _ = client.writeAll(withMutation(writes, Mutation.REMOVE));
            }
            throw e;
        }
    }
}
