package io.concordcache.jcache.event;

import io.concordcache.jcache.operation.EntryCodec;
import io.concordcache.raft.core.value.Change;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.near.HeapEstimator;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import javax.cache.Cache;
import javax.cache.event.EventType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the changes of one cache into events. Not thread-safe. */
final class EventDecoder<K, V> {
    private static final Logger LOG = LoggerFactory.getLogger(EventDecoder.class);
    /** Rate limit for log messages about unreadable changes. */
    private static final long LOG_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Cache<K, V> source;
    private final EntryCodec<K, V> codec;

    /** The number of unreadable changes not logged yet. */
    private long unreadable;

    private long logUnreadableNanos = System.nanoTime();

    EventDecoder(Cache<K, V> source, EntryCodec<K, V> codec) {
        this.source = source;
        this.codec = codec;
    }

    /** Returns the event with its old value; null if the change is unreadable, which is logged. */
    @Nullable
    ConcordEvent<K, V> decode(Change change, EventType type) {
        try {
            Entry before = change.before();
            Entry after = change.after();
            K key = codec.readKey(change.key());
            V old = before == null ? null : codec.readValue(before.value());
            V value = Objects.requireNonNull(
                    after == null ? old : codec.readValue(after.value()),
                    "the value was written by another version of its class");
            return new ConcordEvent<>(source, type, key, value, old, change.stamp());
        } catch (RuntimeException | LinkageError | AssertionError e) {
            logUnreadable(e); // missing classes, or a failing custom marshaller
            return null;
        }
    }

    /** Returns whether several listeners may receive the event. */
    static boolean isShareable(ConcordEvent<?, ?> event) {
        return EntryCodec.isImmutable(event.getKey())
                && EntryCodec.isImmutable(event.getValue())
                && EntryCodec.isImmutable(event.getOldValue());
    }

    private void logUnreadable(Throwable why) {
        unreadable++;
        long now = System.nanoTime();
        if (now - logUnreadableNanos >= 0) {
            LOG.error(
                    "{} change(s) of cache '{}' could not be read; its listeners are not notified of them: {}",
                    unreadable,
                    source.getName(),
                    why.getMessage());
            unreadable = 0;
            logUnreadableNanos = now + LOG_INTERVAL_NANOS;
        }
    }

    /** Estimates the heap that the event of a change uses. */
    long bytesOf(ConcordEvent<K, V> event, Change change) {
        V old = change.after() == null ? null : event.getOldValue();
        return EventBacklogs.EVENT_OVERHEAD
                + HeapEstimator.of(event.getKey(), change.key().length())
                + HeapEstimator.of(event.getValue(), (int)
                        EventBacklogs.length(change.after() == null ? change.before() : change.after()))
                + (old == null ? 0 : HeapEstimator.of(old, (int) EventBacklogs.length(change.before())));
    }
}
