package io.concordcache.hibernate.outbox;

import static org.assertj.core.api.Assertions.assertThat;

import java.sql.SQLException;
import org.junit.jupiter.api.Test;

class OutboxLeaseTest {
    private long leaseTime;

    private static final class EmptyOutbox implements OutboxLease.Database {
        @Override
        public void writeToken(long token) {}

        @Override
        public boolean isOutboxEmpty() {
            return true;
        }

        @Override
        public void replayOutbox() {}
    }

    @Test
    void aSuspensionEndsTheLeaseAndDoesNotShortenTheWaitForOthers() throws SQLException {
        OutboxLease lease = new OutboxLease(() -> leaseTime, () -> 0, () -> 1);
        assertThat(lease.renew(new EmptyOutbox())).isTrue();
        assertThat(lease.isHeld()).isTrue();

        leaseTime += 3 * OutboxLease.DURATION.toNanos();

        assertThat(lease.isHeld()).isFalse();
        assertThat(lease.observe(2)).isBetween(OutboxLease.DURATION.toNanos(), 2 * OutboxLease.DURATION.toNanos());
    }
}
