package io.concordcache.raft.ratis.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.wire.StatusRequest;
import java.util.List;
import org.junit.jupiter.api.Test;

class ClientRecordTest {
    private static final long MILLI = 1_000_000;
    private static final long LEASE = 1000 * MILLI;

    private final ClientRecord record = new ClientRecord();

    private long delayAt(long millis) {
        return record.describe("a:1", millis * MILLI).writeDelayMillis();
    }

    @Test
    void theLongestDelayIsRememberedForAMinute() {
        record.invalidationSent(1, 0, LEASE);
        record.invalidationAcknowledged(1, 300 * MILLI);
        record.invalidationSent(2, 400 * MILLI, LEASE);
        record.invalidationAcknowledged(2, 401 * MILLI);
        assertThat(List.of(delayAt(500), delayAt(60_000), delayAt(61_000))).containsExactly(300L, 300L, 0L);
    }

    @Test
    void aClientThatHangsDelaysWritesOnlyUntilItsLeaseExpires() {
        record.invalidationSent(1, 0, LEASE);
        assertThat(List.of(delayAt(200), delayAt(30_000), delayAt(62_000))).containsExactly(200L, 1000L, 0L);
    }

    @Test
    void whatAClientSendsIsShortAndPrintable() {
        record.introduce(new StatusRequest.Introduction("c", "\u001b[2J\n\u202e" + "x".repeat(1000), List.of()));
        assertThat(record.describe("a:1", 0).release()).startsWith("?[2J??x").hasSize(40);
    }

    @Test
    void aSteadilySlowClientIsMeasuredWhileSeveralInvalidationsAreInFlight() {
        for (long number = 1; number <= 20_000; number++) {
            record.invalidationSent(number, number * 10 * MILLI, LEASE);
            if (number > 15) {
                record.invalidationAcknowledged(number - 15, number * 10 * MILLI);
            }
        }
        assertThat(delayAt(200_000)).isEqualTo(150);
    }
}
