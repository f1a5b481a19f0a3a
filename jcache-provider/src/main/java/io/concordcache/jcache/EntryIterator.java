package io.concordcache.jcache;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.marshal.result.ResultEnvelope;
import io.concordcache.raft.store.RequestRejectedException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import javax.cache.Cache;
import org.jspecify.annotations.Nullable;

/** A weakly consistent iterator over a cache that prefetches values in chunks. Not thread-safe. */
final class EntryIterator<K, V> implements Iterator<Cache.Entry<K, V>> {
    private static final int MAX_CHUNK_KEYS = 64;

    /** The target size of a chunk, estimated from the largest value so far. */
    private static final int CHUNK_BYTES = 4 << 20;

    private record Read(Bytes key, Entry entry) {}

    private final CacheComponents<K, V> cache;
    private final Iterator<Bytes> keys;
    private final Deque<Read> ahead = new ArrayDeque<>();
    /** The entry found by {@code hasNext}, which {@code next} must return even if it expires in between. */
    private Cache.@Nullable Entry<K, V> next;

    private @Nullable Bytes nextKey;

    /** The key to remove. The caller may have modified the object. */
    private @Nullable Bytes last;

    private int chunkKeys = 1;
    private int largestValue = 1;

    EntryIterator(CacheComponents<K, V> cache) {
        this.cache = cache;
        this.keys = cache.client.keys();
    }

    @Override
    public boolean hasNext() {
        cache.checkOpen();
        while (next == null && (!ahead.isEmpty() || keys.hasNext())) {
            if (ahead.isEmpty()) {
                readAhead();
            } else {
                Read read = takeUnexpired();
                next = read == null ? null : read(read);
                nextKey = read == null ? null : read.key();
            }
        }
        return next != null;
    }

    /** Rereads the prefetched entries whose deadline has passed, because a write or read may have postponed it. Null if all are gone. */
    private @Nullable Read takeUnexpired() {
        long now = cache.client.nowMillis();
        if (!ahead.element().entry().isExpiredAt(now)) {
            return ahead.remove();
        }
        List<Bytes> due = ahead.stream()
                .filter(read -> read.entry().isExpiredAt(now))
                .map(Read::key)
                .toList();
        ahead.removeIf(read -> read.entry().isExpiredAt(now));
        int unexpired = ahead.size();
        fetch(due);
        return ahead.size() > unexpired ? ahead.removeLast() : null;
    }

    /** Returns null if the entry was written by another version of its class, and evicts it if it is the result of a method. */
    private Cache.@Nullable Entry<K, V> read(Read read) {
        K key = cache.codec.findKey(read.key());
        if (key == null) {
            return null;
        }
        V value = cache.reads.accessed(read.key(), read.entry());
        if (value != null) {
            return new ConcordEntry<>(key, value);
        }
        Bytes bytes = read.entry().value();
        if (cache.codec.hasUndeclaredType(bytes)) {
            return new UndeclaredEntry<>(key, bytes, cache.codec);
        }
        if (ResultEnvelope.isIn(bytes.unwrap())) { // the caller may be looking for keys to evict
            cache.client.evict(read.key(), read.entry().version());
        }
        return null;
    }

    private void readAhead() {
        List<Bytes> chunk = new ArrayList<>();
        while (keys.hasNext() && chunk.size() < chunkKeys) {
            chunk.add(keys.next());
        }
        fetch(chunk);
        chunkKeys = Math.max(1, Math.min(MAX_CHUNK_KEYS, CHUNK_BYTES / largestValue));
    }

    private void fetch(List<Bytes> chunk) {
        List<@Nullable Entry> entries;
        try {
            entries = cache.client.getAll(chunk);
        } catch (CacheRejectedException e) {
            boolean isTooLarge = e.getCause() instanceof RequestRejectedException rejected
                    && rejected.reason() == RequestRejectedException.Reason.BATCH_TOO_LARGE;
            if (!isTooLarge || chunk.size() == 1) {
                throw e;
            }
            chunk.forEach(key -> fetch(List.of(key)));
            return;
        }
        for (int i = 0; i < chunk.size(); i++) {
            Entry entry = entries.get(i);
            if (entry != null) {
                largestValue = Math.max(largestValue, entry.value().length());
                ahead.add(new Read(chunk.get(i), entry));
            }
        }
    }

    @Override
    public Cache.Entry<K, V> next() {
        long started = cache.statistics.start();
        if (!hasNext() || next == null) {
            throw new NoSuchElementException("no more entries");
        }
        Cache.Entry<K, V> entry = next;
        next = null;
        cache.statistics.read(1, 0, started);
        last = nextKey;
        return entry;
    }

    @Override
    public void remove() {
        Bytes key = last;
        if (key == null) {
            throw new IllegalStateException("next() has not been called, or remove() has already been called");
        }
        last = null;
        cache.facade.remove(cache.codec.readKey(key));
    }
}
