package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.key.KeyMarshaller;
import io.concordcache.raft.store.CacheStore.Subscription;
import io.concordcache.raft.store.ChangeListener;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the encoding ("name") under which a key's entry is stored. Equal keys have one canonical name, but 0.1 stored
 * some under other names, and releases up to 0.7.0 include the fields that {@code equals} ignores. An entry keeps its name for as long as it exists, so each operation still affects a single
 * store key, and applications on those releases still find their entries.
 *
 * <p>If a key has several entries, the newest wins; the others are evicted without an event when the key is looked up.
 * Thread-safe.
 */
public final class LegacyKeyResolver {
    private static final String ATTRIBUTE = "key-names";
    private static final String CANONICAL = "canonical";

    /** More than one {@code removeAll} chunk; about 50 MB at most. */
    private static final int MAX_KNOWN = 100_000;

    /** The number of names that an iterator checks with one read. */
    private static final int CHUNK = 64;

    private final Entries client;
    private final KeyMarshaller keys;
    private final CreatedNames created;

    /** The non-canonical names seen so far, by canonical name. */
    private final Map<Bytes, List<Bytes>> met = new ConcurrentHashMap<>();

    /** The keys of {@link #met}, oldest first. Guards the changes of both. */
    private final Deque<Bytes> metOrder = new ArrayDeque<>();

    private final ReentrantLock scanning = new ReentrantLock();

    /** Counts the times that names may have been created unnoticed; the first is before the subscription. */
    private final AtomicLong gaps = new AtomicLong(1);

    private volatile long scannedGaps;
    private volatile @Nullable Subscription subscription;
    private volatile boolean isClosed;
    private volatile boolean anyMet;
    private volatile boolean rareAreMet;
    private volatile boolean skipsDerivedNames;

    /** The calls that the resolver makes on its cache. */
    interface Entries {
        List<@Nullable Entry> getAllIfAllowed(List<Bytes> keys);

        void forEachLegacyName(Consumer<Bytes> action);

        void forEachName(Consumer<Bytes> action);

        Subscription subscribeIfAllowed(ChangeListener listener);

        void evict(Bytes key, long version);
    }

    LegacyKeyResolver(Entries client, KeyMarshaller keys, Executor executor) {
        this.client = client;
        this.keys = keys;
        this.created = new CreatedNames(this::rememberIfLegacy, gaps::incrementAndGet, executor);
    }

    /** Records in the attributes of a new cache that its entries have canonical names. */
    public static void markCanonical(Map<String, String> attributes) {
        attributes.put(ATTRIBUTE, CANONICAL);
    }

    static boolean areCanonical(CacheDefinition cache) {
        return CANONICAL.equals(cache.attributes().get(ATTRIBUTE));
    }

    /**
     * A 0.1 application cannot write to a partitioned cache, and looking for its names would make a key depend on other shards than its
     * own.
     */
    void applyDefinition(CacheDefinition cache) {
        skipsDerivedNames = cache.isPartitioned() && areCanonical(cache);
        if (skipsDerivedNames) {
            rareAreMet = true;
        }
    }

    /** Returns whether only the canonical name of a key and those that an iteration has found are looked up. */
    boolean skipsDerivedNames() {
        return skipsDerivedNames;
    }

    @SuppressWarnings("ReferenceEquality") // identity is meant
    private Bytes canonical(Bytes name) {
        byte[] canonical = keys.canonical(name.unwrap());
        return canonical == name.unwrap() ? name : Bytes.wrap(canonical);
    }

    /**
     * Scans a cache created by 0.1, once, for names that cannot be derived from an equal key. Concurrent callers wait
     * for the scan.
     */
    void scanForRareNames() {
        if (!rareAreMet) {
            synchronized (this) {
                if (!rareAreMet) {
                    client.forEachLegacyName(name -> {
                        if (keys.isRare(name.unwrap())) {
                            remember(canonical(name), name);
                        }
                    });
                    rareAreMet = true;
                }
            }
        }
    }

    /**
     * Learns the names that include ignored fields, which cannot be derived from an equal key. Scans the cache once, and from then on follows its
     * new entries, which an application on an earlier release may create. Concurrent callers wait for the scan.
     */
    void watchForUnreducedNames() {
        if (scannedGaps == gaps.get()) {
            return;
        }
        scanning.lock();
        try {
            long known = gaps.get();
            if (scannedGaps != known) {
                if (subscription == null) {
                    subscription = client.subscribeIfAllowed(created);
                }
                client.forEachName(this::rememberIfLegacy);
                scannedGaps = known;
            }
        } finally {
            scanning.unlock();
            if (isClosed) {
                close();
            }
        }
    }

    /** Stops following the new entries. */
    void close() {
        isClosed = true;
        Subscription current = subscription;
        if (current != null) {
            current.close();
        }
    }

    private void rememberIfLegacy(Bytes name) {
        Bytes first = canonical(name);
        if (!first.equals(name)) {
            remember(first, name);
        }
    }

    /** Returns whether any non-canonical name has been seen. */
    boolean hasSeenLegacyNames() {
        return anyMet;
    }

    private List<Bytes> legacyNames(Bytes name) {
        return met.getOrDefault(name, List.of());
    }

    private void remember(Bytes name, Bytes other) {
        synchronized (metOrder) {
            List<Bytes> known = legacyNames(name);
            if (!known.contains(other) && met.put(name, with(known, List.of(other))) == null) {
                metOrder.add(name);
                if (metOrder.size() > MAX_KNOWN) {
                    met.remove(metOrder.remove());
                }
            }
            anyMet = true;
        }
    }

    private static List<Bytes> with(List<Bytes> names, List<Bytes> more) {
        return more.isEmpty()
                ? names
                : Stream.concat(names.stream(), more.stream()).distinct().toList();
    }

    /**
     * Returns all names under which the entry of a key may be stored, or null if that takes a scan. Does not use the store.
     *
     * @param names the names that can be derived from the key, the canonical one first
     */
    @Nullable
    List<Bytes> knownNames(List<Bytes> names) {
        return subscription != null && scannedGaps != gaps.get() ? null : withLegacyNames(names);
    }

    private List<Bytes> withLegacyNames(List<Bytes> names) {
        created.catchUp();
        return anyMet ? with(names, legacyNames(names.getFirst())) : names;
    }

    /**
     * Returns the name under which the entry of a key is stored.
     *
     * @param stored the name to return if there is no entry
     * @param names the names that can be derived from the key, the canonical one first
     */
    Bytes findExisting(Bytes stored, List<Bytes> names) {
        if (subscription != null) {
            watchForUnreducedNames();
        }
        List<Bytes> all = withLegacyNames(names);
        Map<Bytes, Entry> existing = all.size() == 1 ? Map.of() : findExisting(all);
        return existing.isEmpty() ? stored : newest(existing);
    }

    private Map<Bytes, Entry> findExisting(Collection<Bytes> names) {
        List<Bytes> order = List.copyOf(names);
        List<@Nullable Entry> entries = client.getAllIfAllowed(order);
        Map<Bytes, Entry> existing = new LinkedHashMap<>();
        for (int i = 0; i < order.size(); i++) {
            Entry entry = entries.get(i);
            if (entry != null) {
                existing.put(order.get(i), entry);
            }
        }
        return existing;
    }

    /**
     * Returns the name of the newest entry and evicts the others, which would otherwise reappear when it is removed.
     */
    private Bytes newest(Map<Bytes, Entry> existing) {
        Bytes newest = existing.keySet().iterator().next();
        for (Map.Entry<Bytes, Entry> each : existing.entrySet()) {
            if (each.getValue().version() > version(existing, newest)) {
                newest = each.getKey();
            }
        }
        for (Map.Entry<Bytes, Entry> each : existing.entrySet()) {
            if (!each.getKey().equals(newest)) {
                client.evict(each.getKey(), each.getValue().version());
            }
        }
        return newest;
    }

    private static long version(Map<Bytes, Entry> existing, Bytes name) {
        Entry entry = existing.get(name);
        return entry == null ? 0 : entry.version();
    }

    /** Filters the names so that equal keys are returned once. */
    Iterator<Bytes> distinct(Iterator<Bytes> names) {
        return new Distinct(names);
    }

    private final class Distinct implements Iterator<Bytes> {
        private final Iterator<Bytes> names;
        private final Deque<Bytes> ahead = new ArrayDeque<>();
        /** The canonical names of keys that were returned under another name. */
        private final Set<Bytes> returned = new HashSet<>();

        private Distinct(Iterator<Bytes> names) {
            this.names = names;
        }

        @Override
        public boolean hasNext() {
            while (ahead.isEmpty() && names.hasNext()) {
                readAhead();
            }
            return !ahead.isEmpty();
        }

        private void readAhead() {
            Map<Bytes, Bytes> canonicalNames = new LinkedHashMap<>();
            while (names.hasNext() && canonicalNames.size() < CHUNK) {
                Bytes name = names.next();
                Bytes first = canonical(name);
                canonicalNames.put(name, first);
                if (!name.equals(first)) {
                    remember(first, name);
                }
            }
            Set<Bytes> several = new LinkedHashSet<>();
            if (anyMet) {
                for (Bytes first : canonicalNames.values()) {
                    List<Bytes> others = legacyNames(first);
                    if (!others.isEmpty()) {
                        several.add(first);
                        several.addAll(others);
                    }
                }
            }
            Map<Bytes, Entry> existing = several.isEmpty() ? Map.of() : findExisting(several);
            canonicalNames.forEach((name, first) -> {
                if (!several.contains(name) || shouldReturn(name, first, existing)) {
                    ahead.add(name);
                }
            });
        }

        private boolean shouldReturn(Bytes name, Bytes first, Map<Bytes, Entry> all) {
            Map<Bytes, Entry> existing = new LinkedHashMap<>(all);
            existing.keySet()
                    .removeIf(each -> !each.equals(first) && !legacyNames(first).contains(each));
            if (existing.containsKey(first)) {
                // The canonical name has been or will be returned. A newer entry written by an earlier release is kept
                // beside it.
                existing.forEach((other, entry) -> {
                    if (entry.version() < version(existing, first)) {
                        client.evict(other, entry.version());
                    }
                });
                return name.equals(first);
            }
            boolean only = existing.size() == 1;
            return !existing.isEmpty() && newest(existing).equals(name) && (returned.add(first) || only);
        }

        @Override
        public Bytes next() {
            if (!hasNext()) {
                throw new NoSuchElementException("no more keys");
            }
            return ahead.remove();
        }
    }
}
