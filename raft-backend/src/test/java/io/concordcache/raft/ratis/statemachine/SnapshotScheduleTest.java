package io.concordcache.raft.ratis.statemachine;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.settings.SnapshotTriggers;
import io.concordcache.raft.settings.SnapshotTriggers.Trigger;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks the cost of snapshots under simulated workloads that are too large to run. */
@Tag("slow")
class SnapshotScheduleTest {
    private static final long GB = 1L << 30;
    /** A key of 16 bytes and a value of 100. */
    private static final int PAYLOAD = 116;

    private static final int IN_SNAPSHOT = PAYLOAD + 21;
    private static final int IN_LOG = PAYLOAD + 50;
    private static final int LOG_FRAMING = 40;
    private static final int RENEWAL = 50;

    private SnapshotSchedule schedule;
    private long nanos;
    private long stateBytes;
    private long diskBytes;
    private int snapshots;

    private void start(SnapshotTriggers triggers, long snapshotBytes) {
        schedule = new SnapshotSchedule(triggers, () -> nanos);
        stateBytes = snapshotBytes;
        schedule.completed(schedule.begin(), snapshotBytes, snapshotBytes);
    }

    private void apply(int entries, int size, boolean isWrite, int growth, Duration apart) {
        for (int i = 0; i < entries; i++) {
            nanos += apart.toNanos();
            stateBytes += growth;
            diskBytes += size + LOG_FRAMING;
            schedule.applied(size, isWrite);
            if (schedule.isDue(() -> stateBytes)) {
                schedule.completed(schedule.begin(), stateBytes, stateBytes);
                diskBytes += stateBytes;
                snapshots++;
            }
        }
    }

    @Test
    void smallEntriesCostAtMostFourBytesForEachByteWritten() {
        int entries = 2_000_000;
        start(SnapshotTriggers.DEFAULT, 0);
        apply(entries, IN_LOG, true, IN_SNAPSHOT, Duration.ofNanos(250_000));
        assertThat(diskBytes).as("filling").isLessThan(4L * entries * PAYLOAD);
        diskBytes = 0;
        snapshots = 0;
        apply(entries, IN_LOG, true, 0, Duration.ofNanos(250_000));
        assertThat(diskBytes).as("overwriting").isLessThan(4L * entries * PAYLOAD);
        assertThat(snapshots).isPositive();
    }

    @Test
    void aFewWritesDoNotRewriteALargeState() {
        start(SnapshotTriggers.DEFAULT, 2 * GB);
        apply(200_000, IN_LOG, true, 0, Duration.ofSeconds(1));
        assertThat(snapshots).isZero();
        assertThat(schedule.awaitsInterval()).isTrue();
        apply(1, RENEWAL, false, 0, Duration.ofMinutes(10));
        assertThat(schedule.awaitsInterval()).as("an idle member stays idle").isFalse();
    }

    @Test
    void aStateThatWasClearedFreesTheDiskAtTheNextInterval() {
        start(SnapshotTriggers.DEFAULT, 2 * GB);
        stateBytes = 0;
        apply(1, IN_LOG, true, 0, Duration.ofMinutes(10));
        assertThat(snapshots).isOne();
    }

    @Test
    void leaseRenewalsCauseNoSnapshotUntilTheyFillTheLog() {
        start(SnapshotTriggers.DEFAULT, 1_000);
        apply(700_000, RENEWAL, false, 0, Duration.ofMillis(100));
        assertThat(snapshots).isZero();
        apply(100_000, RENEWAL, false, 0, Duration.ofMillis(100));
        assertThat(snapshots).isOne();
    }

    @Test
    void theNumberOfLogEntriesIsBounded() {
        start(SnapshotTriggers.DEFAULT, 2 * GB);
        apply(10_100_000, RENEWAL, false, 0, Duration.ofMillis(100));
        assertThat(snapshots).isOne();
    }

    @Test
    void explicitTriggersFireWhateverTheStateCosts() {
        SnapshotTriggers usual = SnapshotTriggers.DEFAULT;
        start(new SnapshotTriggers(usual.entries(), usual.bytes(), usual.interval(), Set.of(Trigger.ENTRIES)), GB);
        apply(200_000, RENEWAL, false, 0, Duration.ofSeconds(1));
        assertThat(snapshots).isEqualTo(2);
        start(new SnapshotTriggers(usual.entries(), usual.bytes(), Duration.ofMinutes(1)), GB);
        apply(60, RENEWAL, false, 0, Duration.ofSeconds(1));
        assertThat(snapshots).isEqualTo(3);
        start(new SnapshotTriggers(usual.entries(), 1 << 20, usual.interval()), 2 << 20);
        apply(2, 1 << 20, true, 1 << 20, Duration.ZERO);
        assertThat(snapshots).isEqualTo(4);
    }
}
