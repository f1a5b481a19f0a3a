package io.concordcache.metrics;

import io.concordcache.raft.store.SqlChangeSources;
import io.concordcache.raft.store.metrics.SqlChangeStatus;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** The meters of the session factories that poll a database for changes. */
record SqlChangeMeters(SqlChangeSources sources, Tags tags) {
    List<Meter> register(MeterRegistry registry) {
        return Stream.of(
                        gauge("lag", "Age of the last complete poll for SQL changes", of -> of.lagMillis() / 1000.0)
                                .baseUnit("seconds"),
                        gauge("backlog", "Change records that the last poll found pending", of ->
                                (double) of.backlog()),
                        gauge("unwatched.tables", "Tables with a missing, disabled or outdated trigger", of ->
                                (double) of.unwatchedTables()),
                        gauge(
                                "bypassing",
                                "1 while lag or an unwatched table makes reads bypass the cache, else 0",
                                of -> of.problem() == null ? 0 : 1))
                .<Meter>map(gauge -> gauge.register(registry))
                .toList();
    }

    private Gauge.Builder<SqlChangeSources> gauge(
            String name, String description, ToDoubleFunction<SqlChangeStatus> value) {
        return Gauge.builder("concord.sql.changes." + name, sources, of -> {
                    SqlChangeStatus status = of.status();
                    return status == null ? Double.NaN : value.applyAsDouble(status);
                })
                .description(description)
                .tags(tags);
    }
}
