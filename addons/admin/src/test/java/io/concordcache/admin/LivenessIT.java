package io.concordcache.admin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A fatal error fails the probes, so that an orchestrator restarts the server. */
@Timeout(120)
@Tag("slow")
class LivenessIT {
    @Test
    void aServerWhoseThreadDiedIsNeitherLiveNorReady() throws Exception {
        Set<Thread> before = Thread.getAllStackTraces().keySet();
        try (AdminPortFixture port = AdminPortFixture.start(null)) {
            assertThat(port.get("/health/live").status()).isEqualTo(200);
            Thread timer = Thread.getAllStackTraces().keySet().stream()
                    .filter(thread -> thread.getName().equals("concord-timer") && !before.contains(thread))
                    .findFirst()
                    .orElseThrow();

            timer.getUncaughtExceptionHandler().uncaughtException(timer, new OutOfMemoryError("Java heap space"));

            for (String probe : Set.of("/health/live", "/health/ready")) {
                AdminPortFixture.Response got = port.get(probe);
                assertThat(got.status()).as(probe).isEqualTo(503);
                assertThat(got.body()).contains("concord-timer", "OutOfMemoryError", "restart the process");
            }
            assertThat(port.get("/v1/status").body()).contains("OutOfMemoryError");
            assertThat(port.get("/metrics").body()).containsPattern("concord_fatal_error\\{.*} 1");
        }
    }
}
