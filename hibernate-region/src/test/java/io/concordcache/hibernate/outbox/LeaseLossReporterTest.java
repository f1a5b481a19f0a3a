package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class LeaseLossReporterTest {
    private long seconds;
    private final LeaseLossReporter reporter = new LeaseLossReporter(() -> TimeUnit.SECONDS.toNanos(seconds));

    private void pass(int duration, String cause) {
        for (int i = 0; i < duration; i++, seconds++) {
            reporter.update(cause);
        }
    }

    @Test
    void eachLastingCauseIsLoggedOnce() {
        try (LogLines log = new LogLines(LeaseLossReporter.class.getName())) {
            pass(60, "outage");
            pass(2, "replay");
            pass(1, null);
            pass(1, "late");
            pass(1, null);
            pass(30, "outage");
            pass(30, "frozen");

            assertThat(log.all())
                    .map(line -> line.replaceFirst(".* ", ""))
                    .containsExactly("outage", "resume", "outage", "frozen");
        }
    }
}
