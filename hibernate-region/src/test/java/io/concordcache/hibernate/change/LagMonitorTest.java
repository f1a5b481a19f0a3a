package io.concordcache.hibernate.change;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class LagMonitorTest {
    @Test
    void recurringLagIsLoggedAtABoundedRate() {
        LagMonitor monitor = new LagMonitor(Duration.ofSeconds(1), 5);
        try (LogLines log = new LogLines(LagMonitor.class.getName())) {
            for (int i = 0; i < 1000; i++) {
                monitor.sample(LagMonitor.Activity.BACKLOG, i % 20 * 100L);
            }
            assertThat(log.all()).hasSize(6);
            assertThat(log.all().get(0)).contains("1100 ms behind", "backlog");
            assertThat(log.all().get(1)).contains("caught up");
        }
    }
}
