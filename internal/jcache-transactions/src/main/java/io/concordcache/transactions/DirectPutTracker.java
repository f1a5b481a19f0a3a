package io.concordcache.transactions;

import io.concordcache.spi.DirectPuts;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Tells the entries of one cache that the application has put itself, and may be unable to load again, from the results of annotated methods.
 * An entry of the application's own marshaller, or a simple one of a private store, does not record its origin, so those of other instances are recognized by their classes, unless a method of this instance
 * has stored a result under the key. Keys are hashed. Thread-safe.
 */
final class DirectPutTracker implements DirectPuts {
    private static final int MAX_HASHES = 10_000;
    private static final int OVERFLOW_MASK = (1 << 20) - 1;

    private final Set<Class<?>> valueClasses = ConcurrentHashMap.newKeySet();
    private final Set<Integer> hashes = new HashSet<>();

    /** The keys beyond {@link #MAX_HASHES}. They share bits, so only a clear forgets them. */
    private final BitSet overflow = new BitSet(0);

    private final KeyHashSet results = new KeyHashSet();

    /** Returns whether the class is new. */
    boolean addValueClass(Class<?> type) {
        return valueClasses.add(type);
    }

    synchronized void addResult(int hash) {
        results.add(hash);
    }

    @Override
    public synchronized boolean isResult(int hash) {
        return results.contains(hash);
    }

    @Override
    public List<Class<?>> valueClasses() {
        return List.copyOf(valueClasses);
    }

    synchronized void add(int hash) {
        results.remove(hash);
        if (hashes.size() < MAX_HASHES) {
            hashes.add(hash);
        } else if (!hashes.contains(hash)) {
            overflow.set(hash & OVERFLOW_MASK);
        }
    }

    @Override
    public synchronized boolean contains(int hash) {
        return hashes.contains(hash) || (overflow.get(hash & OVERFLOW_MASK) && !results.contains(hash));
    }

    synchronized void remove(int hash) {
        hashes.remove(hash);
    }

    synchronized void clear() {
        hashes.clear();
        overflow.clear();
    }
}
