package io.concordcache.raft.commit;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import io.concordcache.raft.store.Member;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LifecycleLoggerTest {
    private static final Member A = new Member("a", "127.0.0.1", 7801);
    private static final Member B = new Member("b", "127.0.0.1", 7802);

    private final AtomicLong nanos = new AtomicLong(Long.MAX_VALUE - 10); // the clock may overflow
    private final LifecycleLogger log = new LifecycleLogger(nanos::get);

    private void pass(long seconds) {
        nanos.addAndGet(TimeUnit.SECONDS.toNanos(seconds));
    }

    @Test
    void logsLeaderChangesButNotShortElections() {
        try (LogLines lines = new LogLines("io.concordcache")) {
            pass(1);
            log.started("member b", A, "all is well");
            log.reportLeader(A);
            log.reportLeader(null);
            pass(4);
            log.reportLeader(null);
            log.reportLeader(B);
            log.reportLeader(B);
            pass(90);
            log.stopped();
            assertThat(lines.all())
                    .containsExactly(
                            "Concord started in 1.0 s: member b; all is well",
                            "b=127.0.0.1:7802 is now the leader",
                            "Concord stopped after 1 min: member b");
        }
    }

    @Test
    void warnsOnceAboutALongTimeWithoutALeader() {
        try (LogLines lines = new LogLines("io.concordcache")) {
            log.started("member b", A, "all is well");
            log.reportLeader(null);
            pass(5);
            log.reportLeader(null);
            pass(5);
            log.reportLeader(null);
            log.reportLeader(A);
            assertThat(lines.all())
                    .hasSize(3)
                    .anyMatch(line -> line.startsWith("No leader for 5.0 s, as far as member b knows"))
                    .contains("a=127.0.0.1:7801 is the leader, after 10.0 s without a leader");
        }
    }

    @Test
    void logsNothingForAStoreThatNeverStarted() {
        try (LogLines lines = new LogLines("io.concordcache")) {
            log.stopped();
            assertThat(lines.all()).isEmpty();
        }
    }
}
