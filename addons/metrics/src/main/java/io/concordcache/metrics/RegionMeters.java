package io.concordcache.metrics;

import io.concordcache.raft.store.RegionUse;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;

/**
 * The meters of a Hibernate region. The registry references their state object weakly, so their functions capture it.
 *
 * @param who whose use they count, for the descriptions
 */
record RegionMeters(String prefix, String who, Tags tags, Supplier<RegionUse> use) {

    List<Meter> register(MeterRegistry registry) {
        return List.of(
                gets("local_hit", RegionUse::localHits, registry),
                gets("remote_hit", RegionUse::remoteHits, registry),
                gets("miss", RegionUse::misses, registry),
                FunctionTimer.builder(
                                prefix + ".wait",
                                this,
                                ignored -> use.get().waits(),
                                ignored -> (double) use.get().waitedNanos(),
                                TimeUnit.NANOSECONDS)
                        .description("Round trips for a Hibernate region that " + who + " waited for")
                        .tags(tags)
                        .register(registry));
    }

    private Meter gets(String result, ToLongFunction<RegionUse> count, MeterRegistry registry) {
        return FunctionCounter.builder(prefix + ".gets", this, ignored -> (double) count.applyAsLong(use.get()))
                .description("Lookups in a Hibernate region by " + who)
                .tags(tags.and("result", result))
                .register(registry);
    }
}
