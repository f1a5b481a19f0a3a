package io.concordcache.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.client.ClientStore;
import io.concordcache.raft.cluster.Jvm;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.member.FreePorts;
import io.concordcache.raft.settings.ClientSettings;
import io.concordcache.raft.store.Member;
import io.concordcache.tracing.ConcordTracing;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.context.Scope;
import io.opentelemetry.exporter.logging.LoggingSpanExporter;
import io.opentelemetry.sdk.OpenTelemetrySdk;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.export.SimpleSpanProcessor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A server with the SDK of OpenTelemetry on its class path, which writes spans to its log. */
@Timeout(180)
@Tag("slow")
class TracingProcessIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @TempDir
    Path temporary;

    private Process start(int port, Path log) throws Exception {
        Path logging = Files.writeString(temporary.resolve("logging.properties"), """
                handlers=java.util.logging.ConsoleHandler
                .level=INFO
                """);
        ProcessBuilder builder = new ProcessBuilder(Jvm.command(
                        "-Xmx200m",
                        "-Djava.util.logging.config.file=" + logging,
                        "-cp",
                        System.getProperty("java.class.path"),
                        Main.class.getName(),
                        "server",
                        "--listen",
                        "127.0.0.1:" + port,
                        "--directory",
                        temporary.resolve("data").toString()))
                .redirectError(log.toFile());
        builder.environment()
                .putAll(Map.of(
                        "OTEL_TRACES_EXPORTER", "console",
                        "OTEL_METRICS_EXPORTER", "none",
                        "OTEL_LOGS_EXPORTER", "none",
                        "OTEL_BSP_SCHEDULE_DELAY", "100"));
        return builder.start();
    }

    @Test
    void aClientTraceContinuesInTheServer() throws Exception {
        int port = FreePorts.port();
        Path log = temporary.resolve("log");
        Process server = start(port, log);
        try (OpenTelemetrySdk sdk = OpenTelemetrySdk.builder()
                .setTracerProvider(SdkTracerProvider.builder()
                        .addSpanProcessor(SimpleSpanProcessor.create(LoggingSpanExporter.create()))
                        .build())
                .build()) {
            assertThat(server.inputReader().readLine()).startsWith("serving cluster");
            String trace;
            try (ClientStore client =
                    ClientStore.connect(ClientSettings.of("concord", List.of(Member.parse("127.0.0.1:" + port))))) {
                client.trace(ConcordTracing.of(sdk));
                Span request =
                        sdk.getTracer("application").spanBuilder("request").startSpan();
                trace = request.getSpanContext().getTraceId();
                try (Scope scope = request.makeCurrent()) {
                    assertThat(scope).isNotNull();
                    assertThat(client.execute(new ControlCommand.CreateCache(CacheDefinition.named("orders")))
                                    .held())
                            .isTrue();
                    assertThat(client.caches()).hasSize(1);
                } finally {
                    request.end();
                }
            }
            await().atMost(PATIENCE)
                    .untilAsserted(() -> assertThat(Files.readString(log))
                            .containsPattern("'concord.append' : " + trace + " [0-9a-f]{16} SERVER")
                            .containsPattern("'concord.caches' : " + trace + " [0-9a-f]{16} SERVER"));
        } finally {
            server.destroyForcibly();
            assertThat(server.waitFor(30, TimeUnit.SECONDS)).isTrue();
        }
    }
}
