package io.concordcache.jcache.operation;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.key.KeyMarshaller;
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
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the encoding ("name") under which a key's entry is stored. Equal keys have one canonical name, but 0.1 stored
 * some under other names. An entry keeps its name for as long as it exists, so each operation still affects a single
 * store key, and 0.1 applications still find their entries.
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
    /** The non-canonical names seen so far, by canonical name; the oldest are evicted first. Guarded by itself. */
    private final Map<Bytes, Set<Bytes>> met = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, Set<Bytes>> eldest) {
            return size() > MAX_KNOWN;
        }
    };

    private volatile boolean anyMet;
    private volatile boolean rareAreMet;
    private volatile boolean skipsDerivedNames;

    /** The calls that the resolver makes on its cache. */
    interface Entries {
        List<@Nullable Entry> getAllIfAllowed(List<Bytes> keys);

        void forEachLegacyName(Consumer<Bytes> action);

        void evict(Bytes key, long version);
    }

    LegacyKeyResolver(Entries client, KeyMarshaller keys) {
        this.client = client;
        this.keys = keys;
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

    /** Returns whether any non-canonical name has been seen. */
    boolean hasSeenLegacyNames() {
        return anyMet;
    }

    private Set<Bytes> legacyNames(Bytes name) {
        synchronized (met) {
            return Set.copyOf(met.getOrDefault(name, Set.of()));
        }
    }

    private void remember(Bytes name, Bytes other) {
        synchronized (met) {
            met.computeIfAbsent(name, first -> new HashSet<>()).add(other);
            anyMet = true;
        }
    }

    /**
     * Returns the name under which the entry of a key is stored.
     *
     * @param stored the name to return if there is no entry
     * @param names the names that can be derived from the key, the canonical one first
     */
    Bytes findExisting(Bytes stored, List<Bytes> names) {
        Set<Bytes> all = new LinkedHashSet<>(names);
        if (anyMet) {
            all.addAll(legacyNames(names.get(0)));
        }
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
                    Set<Bytes> others = legacyNames(first);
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
                // The canonical name has been or will be returned. A newer entry written by a 0.1 application is kept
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
