package io.concordcache.jcache.operation;

import io.concordcache.jcache.ConcordEntry;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Command.Returning;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.cache.Cache;
import javax.cache.integration.CacheWriterException;
import org.jspecify.annotations.Nullable;

/**
 * Performs the writes of one cache as conditions and mutations, with expiry and write-through (JSR-107 chapters 5 and
 * 6). The caller records the statistics.
 *
 * <p>Without a writer and with a standard expiry policy, a write that compares no value or version is a single command.
 * With a writer it goes through {@link WriteThrough}.
 */
public final class WritePath<K, V> {
    private static final int CHUNK = 10_000;
    private static final Bytes SPELLINGS_LOCK = ClusterLoadLocks.lockName("spellings", Bytes.EMPTY);

    private final CacheClient client;
    private final EntryCodec<K, V> codec;
    private final ExpiryEvaluator expiry;
    private final LoaderAndWriter<K, V> loaderAndWriter;
    private final OptimisticUpdater updater;
    private final WriteThrough writeThrough;
    private final PolicyPuts puts;
    private final KeyLocks locks;
    private final ReadPath<K, V> reads;
    private final ConvertingKeys convertingKeys;

    public WritePath(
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
        this.updater = new OptimisticUpdater(client, locks, reads.clusterLocks());
        this.writeThrough = new WriteThrough(client, expiry, loaderAndWriter);
        this.puts = new PolicyPuts(client, expiry);
        this.locks = locks;
        this.reads = reads;
        this.convertingKeys = new ConvertingKeys(codec, client.cacheName());
    }

    public ConvertingKeys convertingKeys() {
        return convertingKeys;
    }

    private Bytes keyToStore(K key) {
        convertingKeys.requireStorable(key);
        return codec.key(key);
    }

    /** Completes a write by removing the entries of equal keys that have other encodings. */
    private WriteResult reachingEqualKeys(K key, WriteResult written) {
        if (written.applied() && convertingKeys.hasSpellings(key)) {
            var _ = removeOtherSpellings(List.of(key));
        }
        return written;
    }

    /** See {@link ConvertingKeys#otherSpellings}. Returns the number of entries. */
    int removeOtherSpellings(Collection<?> keys) {
        Predicate<Bytes> others = convertingKeys.otherSpellings(keys);
        return others == null ? 0 : dropIf(others);
    }

    /**
     * The result of a write.
     *
     * @param existed whether there was an entry before
     * @param applied whether its condition held
     * @param stored whether there is an entry afterwards
     * @param before the previous value; null if there was none or it was not requested
     */
    public record WriteResult(
            boolean existed,
            boolean applied,
            boolean stored,
            @Nullable Bytes before) {
        static WriteResult of(Outcome outcome) {
            return new WriteResult(
                    outcome.existed(), outcome.held(), outcome.afterVersion() != 0, outcome.beforeValue());
        }

        /** Returns whether the write is counted as a put. An update is, even if the entry expired immediately. */
        public boolean isPut() {
            return applied && (stored || existed);
        }

        static WriteResult left(@Nullable EntrySnapshot seen) {
            return new WriteResult(seen != null, false, seen != null, seen == null ? null : seen.value());
        }
    }

    /**
     * Sends a single command. The previous value is transferred, and requires a role, only if {@code returning}
     * requests it.
     */
    private WriteResult write(Bytes key, Condition when, Mutation then, Returning returning) {
        return WriteResult.of(client.write(new Command.Write(client.cacheId(), key, when, then, returning, 0)));
    }

    /**
     * Sends a put, or a removal if the value is null, without waiting. Completes and fails like a submitted command. An empty result
     * means that nothing was applied, and that the blocking method must be used.
     */
    public CompletableFuture<Optional<WriteResult>> attempt(Bytes key, @Nullable Bytes value) {
        if (loaderAndWriter.writesThrough() || (value != null && expiry.isEvaluatedLocally())) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        Mutation then = value == null ? Mutation.REMOVE : new Mutation.Put(value, expiry.forAny());
        return client.submit(new Command.Write(client.cacheId(), key, Condition.ANY, then, Returning.NOTHING, 0))
                .thenApply(outcomes -> Optional.of(outcomes.get(0))
                        .filter(outcome -> outcome.status() != Outcome.Status.LOCKED
                                && outcome.status() != Outcome.Status.NO_CACHE)
                        .map(WriteResult::of));
    }

    /** Stores a value. */
    public WriteResult put(K key, V value, Returning returning) {
        return reachingEqualKeys(key, put(key, value, null, returning));
    }

    /** Stores a value with the given expiry, overriding the policy. */
    public WriteResult put(K key, V value, Expiry ttl) {
        return reachingEqualKeys(key, put(key, value, ttl, Returning.NOTHING));
    }

    private WriteResult put(K key, V value, @Nullable Expiry ttl, Returning returning) {
        Bytes bytes = keyToStore(key);
        Bytes stored = codec.value(value);
        if (ttl != null) {
            reads.discardAccess(bytes);
        }
        if (loaderAndWriter.writesThrough()) {
            return exclusively(
                    bytes, seen -> put(seen, stored, ttl), () -> writeThrough(key, EncodedValue.unwrap(value)));
        }
        Mutation put = ttl == null ? puts.withoutRead(stored) : new Mutation.Put(stored, ttl);
        if (put != null) {
            return write(bytes, Condition.ANY, put, returning);
        }
        return optimistically(bytes, seen -> put(seen, stored, null));
    }

    private @Nullable Mutation put(@Nullable EntrySnapshot seen, Bytes value, @Nullable Expiry ttl) {
        Expiry chosen = ttl != null ? ttl : seen == null ? expiry.forCreation() : expiry.forUpdate();
        return new Mutation.Put(value, chosen);
    }

    /** Stores a value if there is none. */
    public WriteResult putIfAbsent(K key, V value) {
        Bytes bytes = keyToStore(key);
        Bytes stored = codec.value(value);
        if (!loaderAndWriter.writesThrough() && expiry.currentRule() != null) {
            Mutation put = new Mutation.Put(stored, expiry.forCreation());
            WriteResult written = write(bytes, Condition.ABSENT, put, Returning.NOTHING);
            return !written.applied() && reads.evictIfOtherVersion(bytes)
                    ? write(bytes, Condition.ABSENT, put, Returning.NOTHING)
                    : written;
        }
        Function<@Nullable EntrySnapshot, @Nullable Mutation> then =
                seen -> seen == null || isUnreadable(seen.value()) ? put(null, stored, null) : null;
        if (!loaderAndWriter.writesThrough()) {
            return optimistically(bytes, then);
        }
        return written(locks.runWrite(
                client.cacheId(),
                bytes,
                () -> writeThrough.decideIfItFits(
                        bytes, seen -> new Decision<>(then.apply(seen), seen, false, () -> writeThrough(key, value)))));
    }

    /**
     * Returns the value of an equal key that has another encoding. If there is none, it runs a put that needs an absent key, and returns its
     * result. For keys that have several encodings, only one such call runs at a time in the cluster.
     */
    public @Nullable Object unlessEqualKeyIsPresent(K key, Supplier<@Nullable Object> putIfAbsent) {
        Predicate<Bytes> others = convertingKeys.otherSpellings(List.of(key));
        if (others == null) {
            return putIfAbsent.get();
        }
        long token = client.lock(SPELLINGS_LOCK).afterVersion();
        try {
            List<Bytes> equal = new ArrayList<>();
            var _ = client.sweep(others, found -> equal.addAll(found) ? found.size() : 0);
            for (Entry entry : client.getAll(equal)) {
                V value = entry == null ? null : codec.readValue(entry.value());
                if (value != null) {
                    return value;
                }
            }
            return putIfAbsent.get();
        } finally {
            client.unlock(SPELLINGS_LOCK, token);
        }
    }

    private boolean isUnreadable(@Nullable Bytes value) {
        return value != null && codec.readValue(value) == null;
    }

    /** Stores a value if there is one. */
    public WriteResult replace(K key, V value, Returning returning) {
        Bytes bytes = keyToStore(key);
        Bytes stored = codec.value(value);
        if (!loaderAndWriter.writesThrough() && expiry.currentRule() != null) {
            return reachingEqualKeys(
                    key, write(bytes, Condition.PRESENT, new Mutation.Put(stored, expiry.forUpdate()), returning));
        }
        return reachingEqualKeys(
                key,
                change(bytes, seen -> seen == null ? null : put(seen, stored, null), () -> writeThrough(key, value)));
    }

    /** Stores a value if the current one equals {@code oldValue}. A mismatch counts as an access. */
    public WriteResult replace(K key, V oldValue, V newValue) {
        Bytes bytes = keyToStore(key);
        codec.checkValue(oldValue);
        Bytes stored = codec.value(newValue);
        return reachingEqualKeys(
                key,
                changeIfEqual(bytes, oldValue, seen -> put(seen, stored, null), () -> writeThrough(key, newValue)));
    }

    /** Stores a value if the entry has this version. */
    public WriteResult replace(K key, long version, V value) {
        Bytes bytes = keyToStore(key);
        Bytes stored = codec.value(value);
        return reachingEqualKeys(
                key,
                change(
                        bytes,
                        seen -> seen == null || seen.version() != version ? null : put(seen, stored, null),
                        () -> writeThrough(key, value)));
    }

    /** Removes an entry. The writer is called even if there is none. */
    public WriteResult remove(K key, Returning returning) {
        Bytes bytes = codec.key(key);
        return reachingEqualKeys(
                key,
                loaderAndWriter.writesThrough()
                        ? exclusively(bytes, seen -> Mutation.REMOVE, () -> loaderAndWriter.delete(key))
                        : write(bytes, Condition.ANY, Mutation.REMOVE, returning));
    }

    /** Removes an entry if its value equals {@code oldValue}. A mismatch counts as an access. */
    public WriteResult remove(K key, V oldValue) {
        Bytes bytes = codec.key(key);
        codec.checkValue(oldValue);
        return reachingEqualKeys(
                key, changeIfEqual(bytes, oldValue, seen -> Mutation.REMOVE, () -> loaderAndWriter.delete(key)));
    }

    /** Removes an entry without calling the writer; returns whether there was one. */
    public boolean invalidate(K key) {
        return reachingEqualKeys(key, write(codec.key(key), Condition.ANY, Mutation.REMOVE, Returning.NOTHING))
                .existed();
    }

    /** Like {@link #invalidate} for several keys, in chunks. */
    public void invalidateAll(Collection<?> keys) {
        List<Bytes> all = keys.stream().map(codec::key).toList();
        for (int from = 0; from < all.size(); from += CHUNK) {
            var _ = drop(all.subList(from, Math.min(all.size(), from + CHUNK)));
        }
        var _ = removeOtherSpellings(keys);
    }

    /** Like {@link #invalidate} for the keys that match or cannot be decoded; returns the number of entries. */
    public int invalidateIf(Predicate<? super K> predicate) {
        return dropIf(bytes -> {
            K key = codec.findKey(bytes);
            return key == null || predicate.test(key);
        });
    }

    private int dropIf(Predicate<Bytes> matches) {
        // An earlier load is either refused by the fence, or stored before it and so found by the scan.
        fenceLoads();
        return client.sweep(matches, this::drop);
    }

    public boolean writesThrough() {
        return loaderAndWriter.writesThrough();
    }

    /**
     * Passes a value loaded by the caller to the writer and stores it, unless the key was written after the timestamp.
     */
    public boolean writeLoaded(K key, V value, Bytes stored, long stamp) {
        return writeThrough.putLoaded(codec.key(key), stored, stamp, () -> writeThrough(key, value));
    }

    /** Changes the expiry of an entry. */
    public WriteResult touch(K key, Expiry ttl) {
        Bytes bytes = codec.key(key);
        reads.discardAccess(bytes);
        if (loaderAndWriter.writesThrough()) { // a touch must not end a suspension
            return exclusively(bytes, seen -> seen == null ? null : new Mutation.Touch(ttl), null);
        }
        return write(bytes, Condition.PRESENT, new Mutation.Touch(ttl), Returning.NOTHING);
    }

    /** Calls the cache writer, if there is one, and stores nothing. */
    public void writeThrough(K key, V value) {
        if (loaderAndWriter.writesThrough()) {
            loaderAndWriter.write(new ConcordEntry<>(key, value));
        }
    }

    private WriteResult changeIfEqual(
            Bytes key, V expected, Function<EntrySnapshot, @Nullable Mutation> then, Runnable writer) {
        EntrySnapshot[] different = new EntrySnapshot[1];
        WriteResult written = change(
                key,
                seen -> {
                    different[0] = null;
                    V present = seen == null ? null : codec.readValue(seen.value());
                    if (seen == null || present == null) {
                        return null;
                    }
                    if (!present.equals(expected)) {
                        different[0] = seen;
                        return null;
                    }
                    return then.apply(seen);
                },
                writer);
        if (different[0] != null) {
            reads.applyAccessExpiry(key, different[0].version());
        }
        return written;
    }

    /** Runs under the replicated key lock with write-through, and optimistically otherwise. The writer runs only with write-through, and for a mutation. */
    private WriteResult change(Bytes key, Function<@Nullable EntrySnapshot, @Nullable Mutation> then, Runnable writer) {
        return loaderAndWriter.writesThrough() ? exclusively(key, then, writer) : optimistically(key, then);
    }

    private WriteResult optimistically(Bytes key, Function<@Nullable EntrySnapshot, @Nullable Mutation> then) {
        return written(updater.decide(key, seen -> new Decision<>(then.apply(seen), seen)));
    }

    private WriteResult exclusively(
            Bytes key, Function<@Nullable EntrySnapshot, @Nullable Mutation> then, @Nullable Runnable writer) {
        return written(locks.runWrite(
                client.cacheId(),
                key,
                () -> writeThrough.decide(key, seen -> new Decision<>(then.apply(seen), seen, false, writer))));
    }

    private static WriteResult written(UpdateResult<@Nullable EntrySnapshot> decided) {
        return decided.outcome() == null ? WriteResult.left(decided.result()) : WriteResult.of(decided.outcome());
    }

    /** Runs a possibly slow decision; under the replicated key lock with write-through. */
    <R> UpdateResult<R> compute(Bytes key, Function<@Nullable EntrySnapshot, Decision<R>> decision) {
        return loaderAndWriter.writesThrough()
                ? locks.runComputation(client.cacheId(), key, () -> writeThrough.decide(key, decision))
                : updater.compute(key, decision);
    }

    /**
     * Stores several values as one change; returns how many were put. If the writer fails for some of them, the others
     * are stored and its exception is thrown.
     */
    public int putAll(Map<? extends K, ? extends V> map) {
        int stored = putEach(map);
        var _ = removeOtherSpellings(map.keySet());
        return stored;
    }

    private int putEach(Map<? extends K, ? extends V> map) {
        Map<K, Map.Entry<Bytes, Bytes>> writes = new LinkedHashMap<>();
        List<Cache.Entry<? extends K, ? extends V>> entries = new ArrayList<>();
        map.forEach((key, value) -> {
            writes.put(key, Map.entry(keyToStore(key), codec.value(value)));
            entries.add(new ConcordEntry<>(key, value));
        });
        if (!loaderAndWriter.writesThrough() || entries.isEmpty()) {
            Map<Bytes, Bytes> values = new LinkedHashMap<>(); // unequal keys may have equal bytes
            writes.values().forEach(write -> values.put(write.getKey(), write.getValue()));
            return stored(puts.putAll(values, Condition.ANY, client::writeAll));
        }
        try (WriteThrough.Locks held = writeThrough.lockAll(
                writes.values().stream().map(Map.Entry::getKey).toList())) {
            try {
                held.callWrite(() -> loaderAndWriter.writeAll(entries));
            } catch (CacheWriterException | VirtualMachineError e) {
                entries.forEach(entry -> writes.remove(entry.getKey()));
                var _ = putAll(held, writes.values());
                throw e;
            }
            return putAll(held, writes.values());
        }
    }

    private int putAll(WriteThrough.Locks held, Collection<Map.Entry<Bytes, Bytes>> writes) {
        Map<Bytes, Mutation> changes = new LinkedHashMap<>();
        for (Map.Entry<Bytes, Bytes> write : writes) {
            Expiry ttl = held.existed(write.getKey()) ? expiry.forUpdate() : expiry.forCreation();
            changes.put(write.getKey(), new Mutation.Put(write.getValue(), ttl));
        }
        return stored(held.commit(changes));
    }

    private static int stored(Collection<Outcome> outcomes) {
        return (int) outcomes.stream()
                .filter(outcome -> WriteResult.of(outcome).isPut())
                .count();
    }

    /**
     * Removes several entries as one change; returns how many existed. If the writer fails for some of them, the others
     * are removed and its exception is thrown.
     */
    public int removeAll(Set<? extends K> keys) {
        return removeEach(keys) + removeOtherSpellings(keys);
    }

    private int removeEach(Set<? extends K> keys) {
        Map<K, Bytes> bytes = new LinkedHashMap<>();
        keys.forEach(key -> bytes.put(key, codec.key(key)));
        if (!loaderAndWriter.writesThrough() || bytes.isEmpty()) {
            return drop(bytes.values());
        }
        Collection<K> toDelete = new HashSet<>(bytes.keySet());
        try (WriteThrough.Locks held = writeThrough.lockAll(bytes.values())) {
            try {
                held.callDelete(() -> loaderAndWriter.deleteAll(toDelete));
            } catch (CacheWriterException | VirtualMachineError e) {
                toDelete.forEach(bytes::remove);
                var _ = drop(held, bytes.values());
                throw e;
            }
            return drop(held, bytes.values());
        }
    }

    private static int drop(WriteThrough.Locks held, Collection<Bytes> keys) {
        Map<Bytes, Mutation> removals = new LinkedHashMap<>();
        keys.forEach(key -> removals.put(key, Mutation.REMOVE));
        return (int) held.commit(removals).stream().filter(Outcome::existed).count();
    }

    private int drop(Collection<Bytes> keys) {
        List<Command.Write> writes = keys.stream()
                .map(key -> new Command.Write(client.cacheId(), key, Condition.ANY, Mutation.REMOVE))
                .toList();
        return (int) client.writeAll(CacheClient.distinct(writes)).stream()
                .filter(outcome -> outcome.held() && outcome.existed())
                .count();
    }

    /** Invalidates all in-flight loads, whose keys an iteration cannot find. */
    public void fenceLoads() {
        var _ = client.execute(new LoadCommand.FenceLoads(client.cacheId()));
    }

    /**
     * Passes all keys to {@code removal} in chunks. Directly removes the entries that it would miss: this node cannot decode their key or rejects it, or the chunk holds
     * an equal key in another form.
     */
    public void forChunksOfKeys(Consumer<Set<K>> removal) {
        forChunksOf(client.keys(), removal);
    }

    /** Like {@link #forChunksOfKeys}, for the given keys. */
    public void forChunksOf(Iterator<Bytes> keys, Consumer<Set<K>> removal) {
        Set<K> chunk = new HashSet<>();
        while (keys.hasNext()) {
            Bytes bytes = keys.next();
            K key = codec.findKey(bytes);
            if (key == null || codec.rejectsKey(key) || !chunk.add(key)) {
                var _ = client.write(bytes, Condition.ANY, Mutation.REMOVE);
            }
            if (chunk.size() == CHUNK) {
                removal.accept(chunk);
                chunk.clear();
            }
        }
        removal.accept(chunk);
    }

    /** Removes all entries without events and without calling the writer. */
    public void clear() {
        Outcome outcome = client.execute(new Command.Clear(client.cacheId()));
        if (outcome.status() == Outcome.Status.NO_CACHE) {
            throw client.destroyed();
        }
    }
}
