package io.concordcache.metrics;

import io.concordcache.raft.store.StoreInstruments;
import io.concordcache.raft.store.metrics.CertificateValidity;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The meters of a node's certificate, or of its authority. */
record CertificateMeters(StoreInstruments instruments, CertificateValidity.Kind kind, Tags tags) {
    List<Meter> register(MeterRegistry registry) {
        Tags own = tags.and("kind", kind.label());
        return List.of(
                Gauge.builder("concord.tls.expiry.time", () -> read(each -> each.untilMillis() / 1000.0))
                        .description("When the certificate expires, since the epoch")
                        .baseUnit("seconds")
                        .tags(own)
                        .register(registry),
                Gauge.builder(
                                "concord.tls.expiring",
                                () -> read(each -> each.isExpiring(System.currentTimeMillis()) ? 1 : 0))
                        .description("1 if the certificate has expired or should have been renewed, else 0")
                        .tags(own)
                        .register(registry));
    }

    private double read(ToDoubleFunction<CertificateValidity> figure) {
        return instruments.certificates().stream()
                .filter(each -> each.kind() == kind)
                .mapToDouble(figure)
                .findFirst()
                .orElse(Double.NaN);
    }
}
