package io.concordcache.jcache.operation;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.CacheDefinition;
import io.concordcache.raft.core.Entry;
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
import org.jspecify.annotations.Nullable;

/**
 * Under which bytes the entry of a key lies. There is one canonical name for equal keys, but 0.1 stored some under others,
 * and an entry keeps its name as long as it lives: so each operation is one on a single key of the store, and applications
 * of 0.1 go on finding what is theirs.
 *
 * <p>Of several entries the newest counts; the others are dropped without an event when somebody looks. Thread-safe.
 */
public final class LegacyKeyResolver {
    private static final String ATTRIBUTE = "key-names";
    private static final String CANONICAL = "canonical";

    /** More than a {@code removeAll} takes in one go; some 50 MB at most. */
    private static final int MOST_KNOWN = 100_000;

    /** Names that an iterator judges together, by one read. */
    private static final int CHUNK = 64;

    private final CacheClient client;
    private final KeyMarshaller keys;
    /** Other names that were met, by the canonical one, the longest known go first. Guarded by itself. */
    private final Map<Bytes, Set<Bytes>> met = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Bytes, Set<Bytes>> eldest) {
            return size() > MOST_KNOWN;
        }
    };

    private volatile boolean anyMet;
    private volatile boolean rareAreMet;

    LegacyKeyResolver(CacheClient client, KeyMarshaller keys) {
        this.client = client;
        this.keys = keys;
    }

    /** Puts into the attributes of a new cache that its entries have canonical names. */
    public static void markCanonical(Map<String, String> attributes) {
        attributes.put(ATTRIBUTE, CANONICAL);
    }

    static boolean areCanonical(CacheDefinition cache) {
        return CANONICAL.equals(cache.attributes().get(ATTRIBUTE));
    }

    private Bytes canonical(Bytes name) {
        byte[] canonical = keys.canonical(name.unwrap());
        return canonical == name.unwrap() ? name : Bytes.wrap(canonical);
    }

    /**
     * Looks once through the names of a cache that 0.1 has made, for those that cannot be told from an equal key. Others who
     * need them wait.
     */
    void meetRare() {
        if (!rareAreMet) {
            synchronized (this) {
                if (!rareAreMet) {
                    client.forEachOldName(name -> {
                        if (keys.isRare(name.unwrap())) {
                            met(canonical(name), name);
                        }
                    });
                    rareAreMet = true;
                }
            }
        }
    }

    /** Whether a key has other names than those that can be told from it. */
    boolean anyMet() {
        return anyMet;
    }

    private Set<Bytes> others(Bytes name) {
        synchronized (met) {
            return Set.copyOf(met.getOrDefault(name, Set.of()));
        }
    }

    private void met(Bytes name, Bytes other) {
        synchronized (met) {
            met.computeIfAbsent(name, first -> new HashSet<>()).add(other);
            anyMet = true;
        }
    }

    /**
     * The name under which the entry of a key lies.
     *
     * @param stored its name if there is no entry
     * @param names those that can be told from the key, the canonical one first
     */
    Bytes living(Bytes stored, List<Bytes> names) {
        Set<Bytes> all = new LinkedHashSet<>(names);
        if (anyMet) {
            all.addAll(others(names.get(0)));
        }
        Map<Bytes, Entry> living = all.size() == 1 ? Map.of() : living(all);
        return living.isEmpty() ? stored : newest(living);
    }

    private Map<Bytes, Entry> living(Collection<Bytes> names) {
        List<Bytes> order = List.copyOf(names);
        List<@Nullable Entry> entries = client.look(order);
        Map<Bytes, Entry> living = new LinkedHashMap<>();
        for (int i = 0; i < order.size(); i++) {
            Entry entry = entries.get(i);
            if (entry != null) {
                living.put(order.get(i), entry);
            }
        }
        return living;
    }

    /** Drops the others: else they would come back when it is removed. */
    private Bytes newest(Map<Bytes, Entry> living) {
        Bytes newest = living.keySet().iterator().next();
        for (Map.Entry<Bytes, Entry> each : living.entrySet()) {
            if (each.getValue().version() > version(living, newest)) {
                newest = each.getKey();
            }
        }
        for (Map.Entry<Bytes, Entry> each : living.entrySet()) {
            if (!each.getKey().equals(newest)) {
                client.drop(each.getKey(), each.getValue().version());
            }
        }
        return newest;
    }

    private static long version(Map<Bytes, Entry> living, Bytes name) {
        Entry entry = living.get(name);
        return entry == null ? 0 : entry.version();
    }

    /** The keys, where several names of equal ones are one key. */
    Iterator<Bytes> distinct(Iterator<Bytes> names) {
        return new Distinct(names);
    }

    private final class Distinct implements Iterator<Bytes> {
        private final Iterator<Bytes> names;
        private final Deque<Bytes> ahead = new ArrayDeque<>();
        /** Canonical names of keys that were told of by another. */
        private final Set<Bytes> told = new HashSet<>();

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
                    met(first, name);
                }
            }
            Set<Bytes> several = new LinkedHashSet<>();
            if (anyMet) {
                for (Bytes first : canonicalNames.values()) {
                    Set<Bytes> others = others(first);
                    if (!others.isEmpty()) {
                        several.add(first);
                        several.addAll(others);
                    }
                }
            }
            Map<Bytes, Entry> living = several.isEmpty() ? Map.of() : living(several);
            canonicalNames.forEach((name, first) -> {
                if (!several.contains(name) || isTold(name, first, living)) {
                    ahead.add(name);
                }
            });
        }

        private boolean isTold(Bytes name, Bytes first, Map<Bytes, Entry> all) {
            Map<Bytes, Entry> living = new LinkedHashMap<>(all);
            living.keySet()
                    .removeIf(each -> !each.equals(first) && !others(first).contains(each));
            if (living.containsKey(first)) {
                // It has been told of, or will be. One that an application of 0.1 has written since stays beside it.
                living.forEach((other, entry) -> {
                    if (entry.version() < version(living, first)) {
                        client.drop(other, entry.version());
                    }
                });
                return name.equals(first);
            }
            boolean only = living.size() == 1;
            return !living.isEmpty() && newest(living).equals(name) && (told.add(first) || only);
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
