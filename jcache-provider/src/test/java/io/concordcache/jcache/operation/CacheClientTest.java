package io.concordcache.jcache.operation;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.ReadLevel;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class CacheClientTest {
    /** Otherwise a removal just after the start of a transaction would seem to precede it. */
    @Test
    void aPauseOfTheThreadDoesNotMoveTheStartOfALoadForward() {
        long began = 1_000_000;
        AtomicLong time = new AtomicLong(began);
        try (LocalStore store = new LocalStore(() -> time.addAndGet(50))) {
            CacheClient client = new CacheClient(store, 1, "cache", ReadLevel.LINEARIZABLE, null, () -> {});
            long stamp = client.backdated(Long.MAX_VALUE, () -> Duration.ofMillis(time.addAndGet(50) - began));
            assertThat(stamp).isLessThan(Stamp.next(Stamp.ZERO, began));
        }
    }
}
