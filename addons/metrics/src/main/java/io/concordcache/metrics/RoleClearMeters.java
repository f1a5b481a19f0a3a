package io.concordcache.metrics;

import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.RoleClears;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;

/** Registers a counter at the first clear of each role and cause, so that the next scrape has it. Thread-safe. */
final class RoleClearMeters implements AutoCloseable {
    private final RoleClears clears;
    private final Tags tags;
    private final MeterRegistry registry;
    private final List<Meter> meters = new ArrayList<>();
    private final CacheStore.Subscription subscription;
    private boolean closed;

    RoleClearMeters(RoleClears clears, Tags tags, MeterRegistry registry) {
        this.clears = clears;
        this.tags = tags;
        this.registry = registry;
        subscription = clears.watch(this::register);
    }

    private synchronized void register(RoleClears.Key key) {
        if (!closed) {
            meters.add(FunctionCounter.builder("concord.region.clears", clears, of -> (double) of.count(key))
                    .description("Clears of an entity or collection role in a Hibernate region by this process")
                    .tags(tags.and("cache", key.cacheName(), "role", key.role(), "cause", key.cause()))
                    .register(registry));
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        subscription.close();
        meters.forEach(registry::remove);
    }
}
