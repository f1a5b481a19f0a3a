package io.concordcache.faults;

import io.concordcache.faults.KeySelector.Key;
import io.concordcache.jcache.CacheOutcomeUnknownException;
import io.concordcache.jcache.CacheRejectedException;
import io.concordcache.jcache.CacheUnavailableException;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.EntryReader;
import io.concordcache.raft.store.OutcomeUnknownException;
import io.concordcache.raft.store.ReadLevel;
import io.concordcache.raft.store.RequestRejectedException;
import io.concordcache.raft.store.StoreException;
import io.concordcache.raft.store.StoreUnavailableException;
import io.concordcache.raft.store.memory.NearBounds;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** Executes the operations of a {@link OperationMix} sequentially at a fixed rate, and records them in a {@link OperationJournal}. */
final class Worker implements Runnable {
    /** The staleness bound of near-cache entries, which the checker also uses. */
    static final Duration COPY_AGE = Duration.ofSeconds(1);

    private static final long READ_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(4);
    /** The maximum duration of a write. */
    private static final long MOMENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final NearBounds NEAR_BOUNDS = new NearBounds(1_000, COPY_AGE);
    /** Separates a value from its padding. */
    private static final String PADDING = "~";
    /** Multi-key caches are cleared in one of this many generations. */
    private static final int CLEARS = 3;

    private static final int NEAR_GET_ALLS = 3;

    /** The state shared by all workers of a process. */
    record Context(ObservedCaches caches, KeySelector keys, boolean isClient, Path journals, long pauseNanos) {
        CacheStore store() {
            return caches.store();
        }
    }

    /** A cached read, valid while the key's revision is unchanged. */
    private record Remembered(long revision, @Nullable Entry entry) {}

    private record ReaderKey(long cache, boolean isNear) {}

    /** Whether the last near read of a client was of level {@code session}. */
    private boolean readsCopies;

    private final String session;
    private final Context place;
    private final OperationMix mix;
    private final Map<ReaderKey, EntryReader> readers = new HashMap<>();
    private final Map<Bytes, Remembered> remembered = new HashMap<>();
    private OperationJournal journal;
    private long epoch;
    private long generation = -1;
    private long written;
    private long calls;
    private String padding = "";
    private volatile boolean ends;
    private volatile boolean idles;

    Worker(String session, Context place, OperationMix mix) {
        this.session = session;
        this.place = place;
        this.mix = mix;
        this.epoch = KeySelector.epoch(place.keys.generation(System.nanoTime()));
        this.journal = journal();
    }

    private OperationJournal journal() {
        return new OperationJournal(place.journals.resolve(session + "-" + epoch + ".ops"));
    }

    void end() {
        ends = true;
    }

    void setIdle(boolean idle) {
        idles = idle;
    }

    @Override
    public void run() {
        long next = System.nanoTime();
        while (!ends) {
            long now = System.nanoTime();
            if (now - next < 0) {
                LockSupport.parkNanos(next - now);
                continue;
            }
            // Do not catch up on missed operations: a burst after a fault would distort the recovery.
            long pause = place.pauseNanos * mix.burst();
            next = Math.max(next + pause, now - pause);
            for (int i = 0; i < mix.burst() && !ends && !idles; i++) {
                advanceGeneration(System.nanoTime());
                step(mix.next());
            }
        }
        close();
    }

    void close() {
        readers.values().forEach(EntryReader::close);
        journal.close();
    }

    // One-off tasks during faults

    /** Reads every key that may have been written since this time; returns {@code ok}, or names the key that failed. */
    String readWrittenSince(long sinceNanos) {
        for (OperationMix.Group group :
                List.of(OperationMix.Group.SINGLE, OperationMix.Group.NEAR, OperationMix.Group.LARGE)) {
            for (Key key : place.keys.since(group, sinceNanos, System.nanoTime())) {
                try {
                    read(key, ReadLevel.LINEARIZABLE);
                } catch (StepAbortedException e) {
                    return "not read: " + key.name();
                }
            }
        }
        return "ok";
    }

    /**
     * Repeatedly reads current and recent keys for this duration, taking every {@code step}th key from {@code first}.
     */
    String read(long millis, int first, int step) {
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
        int done = 0;
        for (long now = System.nanoTime(); now - end < 0; now = System.nanoTime()) {
            List<Key> keys = place.keys.since(OperationMix.Group.SINGLE, now - MOMENT_NANOS, now);
            for (int i = first; i < keys.size(); i += step) {
                try {
                    read(keys.get(i), ReadLevel.LINEARIZABLE);
                    done++;
                } catch (StepAbortedException e) {
                    // it is in the journal
                }
                LockSupport.parkNanos(READ_PAUSE_NANOS);
            }
        }
        return "ok " + done;
    }

    /** Writes and reads back values of this size; returns {@code ok} and the number that succeeded. */
    String writeLarge(int count, int size) {
        padding = PADDING + "x".repeat(size);
        int done = 0;
        for (int i = 0; i < count; i++) {
            Key key =
                    place.keys.take(OperationMix.Group.LARGE, i % OperationMix.Group.LARGE.slots(), System.nanoTime());
            try {
                put(key, Condition.ANY, Op.Kind.PUT, Command.Returning.NOTHING, 0);
                read(key, ReadLevel.LINEARIZABLE);
                done++;
            } catch (StepAbortedException e) {
                // it is in the journal
            }
        }
        return "ok " + done;
    }

    /** Writes most keys of every {@code step}th batch of warm keys from {@code first}. */
    String writeWarm(long since, int first, int step) {
        for (int batch = first; batch < ClientFault.BATCHES; batch += step) {
            try {
                putAll(place.keys.warm(since, batch));
            } catch (StepAbortedException e) {
                // it is in the journal
            }
        }
        return "ok";
    }

    /** Reads each warm key once, singly or in its batch, from the batch {@code first}; returns {@code ok} and the near-cache hits. */
    String readWarm(long since, int first) {
        try {
            EntryReader reader = place.caches.sharedReader(cache(place.keys.warm(since, 0)), NEAR_BOUNDS);
            long hits = reader.copyHits();
            for (int i = first; i < first + ClientFault.BATCHES; i++) {
                Key key = place.keys.warm(since, i % ClientFault.BATCHES);
                if (i % 3 == 0) {
                    getAll(key, reader);
                } else {
                    all(key).forEach(each -> read(reader, each, ReadLevel.LINEARIZABLE));
                }
            }
            return "ok " + (reader.copyHits() - hits);
        } catch (StepAbortedException e) {
            return "failed";
        }
    }

    private void advanceGeneration(long now) {
        long is = place.keys.generation(now);
        if (is != generation) {
            generation = is;
            remembered.clear();
        }
        if (KeySelector.epoch(is) != epoch) {
            epoch = KeySelector.epoch(is);
            readers.values().forEach(EntryReader::close);
            readers.clear();
            journal.close();
            journal = journal();
        }
    }

    private void step(OperationMix.Step step) {
        long now = System.nanoTime();
        Key key = place.keys.take(step.action().group(), step.slot(), now);
        try {
            switch (step.action()) {
                case GET, TTL_GET -> read(key, ReadLevel.LINEARIZABLE);
                case GET_SESSION -> read(key, ReadLevel.SESSION);
                case GET_EVENTUAL -> read(key, ReadLevel.EVENTUAL);
                case PUT, NEAR_PUT -> put(key, Condition.ANY, Op.Kind.PUT, Command.Returning.NOTHING, 0);
                case PUT_IF_ABSENT -> put(key, Condition.ABSENT, Op.Kind.PUT_IF_ABSENT, Command.Returning.NOTHING, 0);
                case GET_AND_PUT, NEAR_GET_AND_PUT ->
                    put(key, Condition.ANY, Op.Kind.PUT, Command.Returning.VALUE_BEFORE, 0);
                case REMOVE -> remove(key);
                case INCREMENT -> increment(key);
                case TTL_PUT -> put(key, Condition.ANY, Op.Kind.PUT, Command.Returning.NOTHING, step.ttlMillis());
                case TTL_TOUCH -> touch(key, step.ttlMillis());
                case GET_ALL -> getAll(key, null);
                case NEAR_GET_ALL -> nearGetAll(key);
                case NEAR_PUT_THEN_GET -> putThenGet(key);
                case PUT_ALL -> putAll(key);
                case CLEAR -> clear(key);
                case LEASED_GET ->
                    read(place.caches.sharedReader(cache(key), NEAR_BOUNDS), key, ReadLevel.LINEARIZABLE);
                case NEAR_GET -> near(key);
                case JCACHE_GET -> jcacheGet(key);
                case JCACHE_PUT -> jcachePut(key);
                case JCACHE_REMOVE -> jcacheRemove(key);
                case JCACHE_REPLACE -> jcacheReplace(key);
                case JCACHE_INVOKE -> jcacheInvoke(key);
                case JCACHE_GET_ALL -> jcacheGetAll(key);
                case JCACHE_PUT_ALL -> jcachePutAll(key);
            }
        } catch (StepAbortedException e) {
            // it is in the journal
        }
    }

    /** Aborts a step whose call failed. */
    private static final class StepAbortedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        StepAbortedException() {
            super(null, null, false, false);
        }
    }

    /** Returns a call's result, or records its failure and throws {@link StepAbortedException}. */
    private <T> T call(long began, Supplier<T> asked, Consumer<Long> ifUnknown) {
        try {
            return asked.get();
        } catch (OutcomeUnknownException | CacheOutcomeUnknownException e) {
            ifUnknown.accept(System.nanoTime());
        } catch (StoreUnavailableException | CacheUnavailableException e) {
            journal.notDone(began, System.nanoTime());
        } catch (RequestRejectedException | CacheRejectedException e) {
            journal.notDone(began, System.nanoTime());
            if (padding.isEmpty() || !isTooLarge(e)) { // members may have different size limits
                journal.violation("rejected: " + e.getMessage());
            }
        } catch (StoreException e) {
            throw new IllegalStateException(e); // no other subclasses exist
        } catch (RuntimeException e) {
            ifUnknown.accept(System.nanoTime());
            journal.violation("unexpected exception: " + e + " at " + e.getStackTrace()[0]);
        }
        throw new StepAbortedException();
    }

    private static boolean isTooLarge(RuntimeException e) {
        return e instanceof RequestRejectedException rejected
                && rejected.reason() == RequestRejectedException.Reason.BATCH_TOO_LARGE;
    }

    private long cache(Key key) {
        long began = System.nanoTime();
        return call(began, () -> place.caches.id(key.cache()), ended -> journal.notDone(began, ended));
    }

    private EntryReader reader(Key key) {
        return readers.computeIfAbsent(
                new ReaderKey(
                        cache(key),
                        place.isClient
                                && (key.group() == OperationMix.Group.NEAR || key.group() == OperationMix.Group.MANY)),
                of -> place.store().reader(of.cache, of.isNear ? NEAR_BOUNDS : null));
    }

    static Bytes bytes(String text) {
        return Bytes.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    static String text(Bytes value) {
        return new String(value.unwrap(), StandardCharsets.UTF_8);
    }

    /** Returns a value without its padding. */
    private static String withoutPadding(Bytes value) {
        String text = text(value);
        int end = text.indexOf(PADDING);
        return end < 0 ? text : text.substring(0, end);
    }

    private String nextValue() {
        return session + "." + ++written;
    }

    // Reads

    private Op found(Op read, @Nullable Entry entry) {
        Op ended = read.ended(System.nanoTime(), Op.Outcome.OK)
                .with("found", entry == null ? "" : withoutPadding(entry.value()));
        return entry == null ? ended : ended.with("version", entry.version());
    }

    private @Nullable Entry read(Key key, ReadLevel level) {
        return read(reader(key), key, level);
    }

    private @Nullable Entry read(EntryReader reader, Key key, ReadLevel level) {
        Op read = Op.begun(session, Op.Kind.GET, key.name(), System.nanoTime()).with("level", level.name());
        Entry entry = call(
                        read.began(),
                        () -> List.copyOf(optional(reader.get(bytes(key.name()), level))),
                        this::readFailed)
                .stream()
                .findFirst()
                .orElse(null);
        journal.done(List.of(found(read, entry)));
        return entry;
    }

    private static List<Entry> optional(@Nullable Entry entry) {
        return entry == null ? List.of() : List.of(entry);
    }

    private void readFailed(long ended) {
        journal.notDone(ended, ended);
    }

    /**
     * Reads like a near cache, reusing a result while its revision is valid. A client alternates this with session
     * reads.
     */
    private void near(Key key) {
        EntryReader reader = reader(key);
        Bytes bytes = bytes(key.name());
        Op read = Op.begun(session, Op.Kind.GET, key.name(), System.nanoTime());
        readsCopies = place.isClient && !readsCopies;
        if (readsCopies) {
            long copies = reader.copyHits();
            List<Entry> found =
                    call(read.began(), () -> optional(reader.get(bytes, ReadLevel.SESSION)), this::readFailed);
            Op seen = found(read, found.isEmpty() ? null : found.get(0)).with("level", "session");
            journal.done(reader.copyHits() > copies ? List.of(seen.with("level", "copy"), seen) : List.of(seen));
        } else {
            Remembered known = remembered.get(bytes);
            List<Entry> found = call(read.began(), () -> remembering(reader, bytes, known), this::readFailed);
            journal.done(List.of(found(read, found.isEmpty() ? null : found.get(0))));
        }
    }

    private List<Entry> remembering(EntryReader reader, Bytes key, @Nullable Remembered known) {
        if (known != null
                && known.entry != null
                && reader.isAt(key, known.revision, known.entry.expiresAtMillis(), ReadLevel.LINEARIZABLE)) {
            return List.of(known.entry);
        }
        long revision = reader.revision(key);
        Entry entry = reader.get(key, ReadLevel.LINEARIZABLE);
        remembered.put(key, new Remembered(revision, entry));
        return optional(entry);
    }

    // Writes

    private <T> T change(List<Op> ops, Supplier<T> asked, Key key) {
        journal.begins(ops);
        long began = ops.get(0).began();
        return call(began, asked, ended -> {
            place.keys.unknown(key);
            journal.unknown(began, ended);
        });
    }

    private Outcome write(List<Op> ops, Supplier<Outcome> asked, Key key) {
        Outcome outcome = change(ops, asked, key);
        long began = ops.get(0).began();
        if (outcome.status() == Outcome.Status.LOCKED || outcome.status() == Outcome.Status.NO_CACHE) {
            journal.notDone(began, System.nanoTime());
            journal.violation(
                    "nothing is locked or destroyed, but the status was " + outcome.status() + ": " + ops.get(0));
            throw new StepAbortedException();
        }
        return outcome;
    }

    private void put(Key key, Condition when, Op.Kind kind, Command.Returning returning, long ttlMillis) {
        long cache = cache(key);
        String value = nextValue();
        Op put = Op.begun(session, kind, key.name(), System.nanoTime())
                .with("value", value)
                .with("ttl", TimeUnit.MILLISECONDS.toNanos(ttlMillis));
        if (when instanceof Condition.VersionIs is) {
            put = put.with("expected", is.version());
        }
        Expiry expiry = ttlMillis > 0 ? Expiry.after(ttlMillis) : Expiry.ETERNAL;
        Command.Write write = new Command.Write(
                cache, bytes(key.name()), when, new Mutation.Put(bytes(value + padding), expiry), returning, 0);
        Outcome outcome = write(List.of(put), () -> place.store().execute(write), key);
        Op ended = put.ended(System.nanoTime(), outcome.held() ? Op.Outcome.OK : Op.Outcome.FAILED);
        if (outcome.held()) {
            ended = ended.with("version", outcome.afterVersion()).with("index", index(outcome));
        }
        if (returning == Command.Returning.VALUE_BEFORE) {
            Bytes before = outcome.beforeValue();
            ended = ended.with("found", before == null ? "" : withoutPadding(before));
        }
        journal.done(List.of(ended));
    }

    private void putThenGet(Key key) {
        EntryReader reader = reader(key);
        put(key, Condition.ANY, Op.Kind.PUT, Command.Returning.NOTHING, 0);
        countIfHit("get after own put", reader, () -> read(reader, key, ReadLevel.LINEARIZABLE));
    }

    private void countIfHit(String call, EntryReader reader, Runnable read) {
        long hits = reader.copyHits();
        read.run();
        if (reader.copyHits() > hits) {
            journal.nearCacheHit(call);
        }
    }

    /** Shards have separate logs, so a partitioned cache has no order across keys. */
    private long index(Outcome outcome) {
        return place.caches.arePartitioned() ? 0 : outcome.afterVersion();
    }

    /** On a partitioned cache, each key of a bulk call is an operation of its own. */
    private long nextCall() {
        return place.caches.arePartitioned() ? 0 : ++calls;
    }

    private void remove(Key key) {
        long cache = cache(key);
        Op remove = Op.begun(session, Op.Kind.REMOVE, key.name(), System.nanoTime());
        Command.Write write = new Command.Write(cache, bytes(key.name()), Condition.ANY, Mutation.REMOVE);
        Outcome outcome = write(List.of(remove), () -> place.store().execute(write), key);
        journal.done(List.of(remove.ended(System.nanoTime(), outcome.existed() ? Op.Outcome.OK : Op.Outcome.FAILED)));
    }

    private void touch(Key key, long ttlMillis) {
        long cache = cache(key);
        Op touch = Op.begun(session, Op.Kind.TOUCH, key.name(), System.nanoTime())
                .with("ttl", TimeUnit.MILLISECONDS.toNanos(ttlMillis));
        Command.Write write = new Command.Write(
                cache, bytes(key.name()), Condition.PRESENT, new Mutation.Touch(Expiry.after(ttlMillis)));
        Outcome outcome = write(List.of(touch), () -> place.store().execute(write), key);
        journal.done(List.of(touch.ended(System.nanoTime(), outcome.held() ? Op.Outcome.OK : Op.Outcome.FAILED)));
    }

    /** Reads and then writes conditionally, like an entry processor. */
    private void increment(Key key) {
        Entry entry = read(key, ReadLevel.LINEARIZABLE);
        Condition when = entry == null ? Condition.ABSENT : new Condition.VersionIs(entry.version());
        put(key, when, entry == null ? Op.Kind.PUT_IF_ABSENT : Op.Kind.CAS, Command.Returning.NOTHING, 0);
    }

    // Several keys

    private List<Key> all(Key one) {
        List<Key> all = new ArrayList<>();
        String prefix = KeySelector.groupOf(one.name()) + ".";
        int spare = (Integer.parseInt(one.name().substring(prefix.length()))
                / one.group().slots());
        for (int slot = 0; slot < one.group().slots(); slot++) {
            all.add(new Key(
                    one.group(),
                    one.generation(),
                    prefix + (slot + spare * one.group().slots()),
                    one.place()));
        }
        return all;
    }

    private void putAll(Key key) {
        long cache = cache(key);
        List<Key> keys = new ArrayList<>(all(key));
        Collections.rotate(keys, key.place().slot());
        List<Key> some = keys.subList(0, Math.max(2, keys.size() - 1)); // not always the same
        long call = nextCall();
        long began = System.nanoTime();
        List<Op> puts = new ArrayList<>();
        List<Command.Write> writes = new ArrayList<>();
        for (Key each : some) {
            String value = nextValue();
            puts.add(Op.begun(session, Op.Kind.PUT, each.name(), began)
                    .with("value", value)
                    .with("call", call));
            writes.add(new Command.Write(
                    cache, bytes(each.name()), Condition.ANY, new Mutation.Put(bytes(value), Expiry.ETERNAL)));
        }
        List<Outcome> outcomes = new ArrayList<>();
        Outcome first = write(
                puts,
                () -> {
                    outcomes.addAll(place.store().executeAll(new Command.Batch(cache, writes)));
                    return outcomes.get(0);
                },
                key);
        long ended = System.nanoTime();
        List<Op> done = new ArrayList<>();
        for (int i = 0; i < puts.size(); i++) {
            Outcome outcome = place.caches.arePartitioned() ? outcomes.get(i) : first;
            done.add(puts.get(i)
                    .ended(ended, Op.Outcome.OK)
                    .with("version", outcome.afterVersion())
                    .with("index", index(outcome)));
        }
        journal.done(done);
    }

    private void nearGetAll(Key key) {
        EntryReader reader = reader(key);
        for (int i = 0; i < NEAR_GET_ALLS; i++) {
            countIfHit("get all", reader, () -> getAll(key, reader));
        }
    }

    private List<Entry> entries(long cache, List<Bytes> keys, @Nullable EntryReader reader) {
        List<Entry> near = reader == null ? null : reader.getAll(keys, ReadLevel.LINEARIZABLE);
        return near != null ? near : place.store().getAll(cache, keys, ReadLevel.LINEARIZABLE);
    }

    /** @param reader null to bypass the near cache */
    private void getAll(Key key, @Nullable EntryReader reader) {
        long cache = cache(key);
        List<Key> keys = all(key);
        List<Bytes> names = keys.stream().map(each -> bytes(each.name())).toList();
        long call = nextCall();
        long began = System.nanoTime();
        List<Entry> entries = call(began, () -> entries(cache, names, reader), this::readFailed);
        List<Op> found = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            Op read = Op.begun(session, Op.Kind.GET, keys.get(i).name(), began).with("call", call);
            found.add(found(read, entries.get(i)));
        }
        journal.done(found);
    }

    private void clear(Key key) {
        if (key.generation() % CLEARS != 0) {
            return;
        }
        long cache = cache(key);
        Op clear = Op.begun(session, Op.Kind.CLEAR, Op.ALL, System.nanoTime()).with("call", key.generation());
        var _ = write(List.of(clear), () -> place.store().execute(new Command.Clear(cache)), key);
        journal.done(List.of(clear.ended(System.nanoTime(), Op.Outcome.OK)));
    }

    // JCache

    private Cache<String, String> jcache(Key key) {
        long began = System.nanoTime();
        return call(began, () -> place.caches.jcache(key.cache()), ended -> journal.notDone(began, ended));
    }

    private String jcacheGet(Key key) {
        Cache<String, String> cache = jcache(key);
        Op read = Op.begun(session, Op.Kind.GET, key.name(), System.nanoTime());
        String value =
                call(read.began(), () -> Objects.requireNonNullElse(cache.get(key.name()), ""), this::readFailed);
        journal.done(List.of(read.ended(System.nanoTime(), Op.Outcome.OK).with("found", value)));
        return value;
    }

    private void jcachePut(Key key) {
        Cache<String, String> cache = jcache(key);
        String value = nextValue();
        Op put = Op.begun(session, Op.Kind.PUT, key.name(), System.nanoTime()).with("value", value);
        boolean done = change(
                List.of(put),
                () -> {
                    cache.put(key.name(), value);
                    return true;
                },
                key);
        journal.done(List.of(put.ended(System.nanoTime(), done ? Op.Outcome.OK : Op.Outcome.FAILED)));
    }

    /** JCache returns no log index to order bulk calls by. So each writes one value to all keys, and a reader must see one value. */
    private void jcachePutAll(Key key) {
        Cache<String, String> cache = jcache(key);
        String value = nextValue();
        long began = System.nanoTime();
        Map<String, String> entries = new HashMap<>();
        List<Op> puts = new ArrayList<>();
        for (Key each : all(key)) {
            entries.put(each.name(), value);
            puts.add(Op.begun(session, Op.Kind.PUT, each.name(), began).with("value", value));
        }
        long ended = change(
                puts,
                () -> {
                    cache.putAll(entries);
                    return System.nanoTime();
                },
                key);
        journal.done(puts.stream().map(put -> put.ended(ended, Op.Outcome.OK)).toList());
    }

    private void jcacheGetAll(Key key) {
        Cache<String, String> cache = jcache(key);
        List<String> names = all(key).stream().map(Key::name).toList();
        long began = System.nanoTime();
        Map<String, String> found = call(began, () -> cache.getAll(Set.copyOf(names)), this::readFailed);
        long ended = System.nanoTime();
        journal.done(names.stream()
                .map(name -> Op.begun(session, Op.Kind.GET, name, began)
                        .ended(ended, Op.Outcome.OK)
                        .with("found", found.getOrDefault(name, "")))
                .toList());
        if (names.stream().map(found::get).distinct().count() > 1) {
            journal.violation("getAll saw a part of a putAll: " + found);
        }
    }

    private void jcacheRemove(Key key) {
        Cache<String, String> cache = jcache(key);
        Op remove = Op.begun(session, Op.Kind.REMOVE, key.name(), System.nanoTime());
        boolean done = change(List.of(remove), () -> cache.remove(key.name()), key);
        journal.done(List.of(remove.ended(System.nanoTime(), done ? Op.Outcome.OK : Op.Outcome.FAILED)));
    }

    private void jcacheReplace(Key key) {
        String before = jcacheGet(key);
        if (before.isEmpty()) {
            return;
        }
        Cache<String, String> cache = jcache(key);
        String value = nextValue();
        Op replace = Op.begun(session, Op.Kind.REPLACE, key.name(), System.nanoTime())
                .with("value", value)
                .with("expected", before);
        boolean done = change(List.of(replace), () -> cache.replace(key.name(), before, value), key);
        journal.done(List.of(replace.ended(System.nanoTime(), done ? Op.Outcome.OK : Op.Outcome.FAILED)));
    }

    private void jcacheInvoke(Key key) {
        Cache<String, String> cache = jcache(key);
        String value = nextValue();
        Op swap = Op.begun(session, Op.Kind.PUT, key.name(), System.nanoTime()).with("value", value);
        String before = change(
                List.of(swap),
                () -> cache.invoke(key.name(), (entry, arguments) -> {
                    String was = Objects.requireNonNullElse(entry.getValue(), "");
                    entry.setValue(value);
                    return was;
                }),
                key);
        journal.done(List.of(swap.ended(System.nanoTime(), Op.Outcome.OK).with("found", before)));
    }
}
