package io.concordcache.faults.operator;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class KeyLedgerTest {
    private final KeyLedger ledger = new KeyLedger();

    private long write() {
        long value = ledger.beginWrite();
        ledger.acknowledge(value);
        return value;
    }

    @Test
    void rejectsAStaleReadAndALostWrite() {
        long old = write();
        long latest = write();

        assertThat(ledger.observe(old)).isFalse();
        assertThat(ledger.observe(KeyLedger.ABSENT)).isFalse();
        assertThat(ledger.observe(latest)).isTrue();
    }

    @Test
    void anUnacknowledgedWriteCountsOnceItIsRead() {
        long old = write();
        long uncertain = ledger.beginWrite();

        assertThat(ledger.observe(old)).isTrue();
        assertThat(ledger.observe(uncertain)).isTrue();
        assertThat(ledger.observe(old)).isFalse();
    }

    @Test
    void aRollbackHappensOnceAndKeepsWhatWasCopied() {
        long older = write();
        long copied = write();
        long lost = write();
        ledger.allowLoss(copied);

        assertThat(ledger.observe(older)).isFalse();
        assertThat(ledger.observe(copied)).isTrue();
        assertThat(ledger.observe(lost)).isFalse();
    }

    @Test
    void aWriteAfterTheRollbackMustSurvive() {
        long copied = write();
        ledger.allowLoss(copied);
        write();

        assertThat(ledger.observe(copied)).isFalse();
    }
}
