package io.concordcache.tracing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.testing.exporter.InMemorySpanExporter;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;

/** The OpenTelemetry instance of one process, which records its spans in memory. */
final class SpanRecorder implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(20);

    private final InMemorySpanExporter exporter = InMemorySpanExporter.create();
    private final OpenTelemetrySdk sdk;

    private SpanRecorder(Sampler sampler) {
        sdk = OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .setSampler(sampler)
                        // by default the SDK keeps 128 links, and a group commit may have more
                        .setSpanLimits(
                                SpanLimits.builder().setMaxNumberOfLinks(1000).build())
                        .addSpanProcessor(SimpleSpanProcessor.create(exporter))
                        .build())
                .build();
    }

    static SpanRecorder all() {
        return by(Sampler.parentBased(Sampler.alwaysOn()));
    }

    static SpanRecorder by(Sampler sampler) {
        return new SpanRecorder(sampler);
    }

    OpenTelemetrySdk openTelemetry() {
        return sdk;
    }

    ConcordTracing tracing() {
        return ConcordTracing.of(sdk);
    }

    void forget() {
        exporter.reset();
    }

    /** Runs the action within an application span, and returns that span. */
    Span within(Callable<?> task) throws Exception {
        Span span = sdk.getTracer("application").spanBuilder("request").startSpan();
        try (Scope scope = span.makeCurrent()) {
            assertThat(scope).isNotNull();
            var _ = task.call();
        } finally {
            span.end();
        }
        return span;
    }

    List<SpanData> spans() {
        return exporter.getFinishedSpanItems();
    }

    List<SpanData> named(String name) {
        return spans().stream().filter(span -> span.getName().equals(name)).toList();
    }

    /** Waits for the only span with this name to end; a store thread may end it slightly later. */
    SpanData one(String name) {
        await().atMost(PATIENCE).until(() -> !named(name).isEmpty());
        assertThat(named(name)).hasSize(1);
        return named(name).get(0);
    }

    @Override
    public void close() {
        sdk.close();
    }
}
