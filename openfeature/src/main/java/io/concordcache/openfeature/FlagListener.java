package io.concordcache.openfeature;

import java.io.Closeable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import javax.cache.event.CacheEntryCreatedListener;
import javax.cache.event.CacheEntryEvent;
import javax.cache.event.CacheEntryExpiredListener;
import javax.cache.event.CacheEntryRemovedListener;
import javax.cache.event.CacheEntryUpdatedListener;

/** Reports the names of changed flags, and the end of their cache, which closes its listeners. */
record FlagListener(Consumer<List<String>> onChange, Runnable onClose)
        implements CacheEntryCreatedListener<String, Object>,
                CacheEntryUpdatedListener<String, Object>,
                CacheEntryRemovedListener<String, Object>,
                CacheEntryExpiredListener<String, Object>,
                Closeable {
    private void report(Iterable<CacheEntryEvent<? extends String, ?>> events) {
        List<String> flags = new ArrayList<>();
        events.forEach(event -> flags.add(event.getKey()));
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
    public void close() {
        onClose.run();
    }
}
