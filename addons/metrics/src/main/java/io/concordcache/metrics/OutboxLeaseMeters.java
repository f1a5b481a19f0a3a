package io.concordcache.metrics;

import io.concordcache.raft.store.OutboxLeases;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The meters of the session factories that have an outbox lease. */
record OutboxLeaseMeters(OutboxLeases leases, Tags tags) {
    List<Meter> register(MeterRegistry registry) {
        List<Meter> meters = new ArrayList<>();
        meters.add(Gauge.builder("concord.outbox.lease.held", leases, of -> of.areHeld() ? 1 : 0)
                .description("1 while this instance holds its outbox lease and may serve hits, else 0")
                .tags(tags)
                .register(registry));
        for (OutboxLeases.WriteOutcome outcome : OutboxLeases.WriteOutcome.values()) {
            meters.add(FunctionCounter.builder("concord.outbox.writes", leases, of -> (double) of.writes(outcome))
                    .description("Writes to the outbox in place of a soft lock")
                    .tags(tags.and("outcome", outcome.name().toLowerCase(Locale.ROOT)))
                    .register(registry));
        }
        return meters;
    }
}
