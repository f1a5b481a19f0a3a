package io.concordcache.openfeature;

import io.concordcache.jcache.CacheEventGapListener;
import io.concordcache.jcache.event.ConcordEvent;
import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.cache.Cache;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;
import javax.cache.event.EventType;

/** Records and reports flag changes. Also reports when the cache closes, which closes its listeners. */
record FlagListener(KnownFlags known, Consumer<List<String>> onChange, Runnable onGap, Runnable onClose)
        implements CacheEntryCreatedListener<String, Object>,
                CacheEntryUpdatedListener<String, Object>,
                CacheEntryRemovedListener<String, Object>,
                CacheEntryExpiredListener<String, Object>,
                CacheEventGapListener,
                Closeable {
    private void report(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        List<String> flags = new ArrayList<>();
        for (CacheEntryEvent<? extends String, ?> event : events) {
            boolean exists = event.getEventType() == EventType.CREATED || event.getEventType() == EventType.UPDATED;
            long stamp = event.unwrap(ConcordEvent.class).stamp();
            known.update(event.getKey(), new KnownFlags.State(exists ? event.getValue() : null, stamp));
            flags.add(event.getKey());
        }
        onChange.accept(flags);
    }

    @Override
    public void onCreated(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        report(events);
    }

    @Override
    public void onUpdated(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        report(events);
    }

    @Override
    public void onRemoved(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        report(events);
    }

    @Override
    public void onExpired(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        report(events);
    }

    @Override
    public void onGap(Cache<?, ?> cache) {
        onGap.run();
    }

    @Override
    public void close() {
        onClose.run();
    }
}
