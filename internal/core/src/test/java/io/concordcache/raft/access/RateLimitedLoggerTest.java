package io.concordcache.raft.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.log.LogLines;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class RateLimitedLoggerTest {
    private final AtomicLong now = new AtomicLong(Long.MAX_VALUE - 5);
    private final RateLimitedLogger log = log(1, Duration.ofSeconds(10));

    private RateLimitedLogger log(int most, Duration pause) {
        return new RateLimitedLogger(LoggerFactory.getLogger("seldom"), most, pause, now::get);
    }

    @Test
    void logsOneLinePerTenSecondsAndCountsTheRest() {
        try (LogLines lines = new LogLines("seldom")) {
            for (int i = 0; i < 5; i++) {
                log.warn("{} from {}", "junk", i);
            }
            now.addAndGet(Duration.ofSeconds(10).toNanos() - 1);
            log.warn("{} from {}", "junk", 5);
            assertThat(lines.all()).containsExactly("junk from 0");
            now.incrementAndGet();
            log.warn("{} from {}", "junk", 6);
            log.warn("{} from {}", "junk", 7);
            assertThat(lines.all())
                    .containsExactly("junk from 0", "junk from 6 (and 5 more of this kind since the last such line)");
        }
    }

    @Test
    void allowsSeveralLinesPerInterval() {
        RateLimitedLogger three = log(3, Duration.ofSeconds(1));
        assertThat(three.tryAcquire()).isTrue();
        now.addAndGet(Duration.ofMillis(999).toNanos());
        assertThat(List.of(three.tryAcquire(), three.tryAcquire())).containsOnly(true);
        assertThat(List.of(three.tryAcquire(), three.tryAcquire())).containsOnly(false);
        now.addAndGet(Duration.ofMillis(1).toNanos());
        assertThat(three.tryAcquire()).isTrue();
        assertThat(three.suppressedSuffix()).contains("2 more");
        assertThat(List.of(three.tryAcquire(), three.tryAcquire())).containsOnly(true);
        assertThat(three.tryAcquire()).isFalse();
    }
}
