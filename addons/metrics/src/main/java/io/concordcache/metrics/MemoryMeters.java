package io.concordcache.metrics;

import io.concordcache.raft.store.MemoryBudget;
import io.concordcache.raft.store.MemoryUse;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The meters of a store's memory budget. */
final class MemoryMeters {
    private static final String USED = "Estimated heap use that counts against the budget";

    private final MemoryBudget budget;
    private final MeterRegistry registry;
    private final List<Meter> meters = new ArrayList<>();

    private MemoryMeters(MemoryBudget budget, MeterRegistry registry) {
        this.budget = budget;
        this.registry = registry;
    }

    /** Returns the meters that were registered; a client has none for replicated data. */
    static List<Meter> register(MemoryBudget budget, boolean isMember, Tags tags, MeterRegistry registry) {
        MemoryMeters all = new MemoryMeters(budget, registry);
        all.bytes("max", "The memory budget (memory.max)", tags, MemoryUse::maxBytes);
        all.bytes("used", USED, tags.and("area", "near"), MemoryUse::nearCacheBytes);
        all.bytes("used", USED, tags.and("area", "buffers"), MemoryUse::bufferBytes);
        if (isMember) {
            all.bytes("used", USED, tags.and("area", "data"), MemoryUse::dataBytes);
            all.bytes("data.limit", "The part of the budget for replicated data", tags, MemoryUse::dataLimitBytes);
            all.bytes("evictable", "Replicated data that eviction can free", tags, MemoryUse::evictableBytes);
            all.count(
                    "evictions",
                    "Entries that this member, as the leader, evicted to stay within the budget",
                    tags,
                    MemoryUse::evictions);
            all.count(
                    "refused.writes",
                    "Writes that this member, as the leader, rejected because the store was full",
                    tags,
                    MemoryUse::refusedWrites);
        }
        return all.meters;
    }

    private void bytes(String name, String description, Tags tags, ToLongFunction<MemoryUse> value) {
        meters.add(Gauge.builder("concord.memory." + name, budget, of -> (double) value.applyAsLong(of.use()))
                .description(description)
                .baseUnit("bytes")
                .tags(tags)
                .strongReference(true)
                .register(registry));
    }

    /** The registry references the budget weakly; the store keeps it reachable. */
    private void count(String name, String description, Tags tags, ToLongFunction<MemoryUse> value) {
        meters.add(FunctionCounter.builder("concord.memory." + name, budget, of -> (double) value.applyAsLong(of.use()))
                .description(description)
                .tags(tags)
                .register(registry));
    }
}
