package io.concordcache.raft.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class RollbackDetectorTest {
    private static final Epochs FIRST = Epochs.NONE.begin(1, 11, 100);
    private static final Epochs SECOND = FIRST.begin(50, 22, 500);

    private final RollbackDetector detector = new RollbackDetector();

    @Test
    void failoversAndLaggingMembersAreNoRollbacks() {
        assertThat(detector.observe(FIRST, 49)).isFalse();
        assertThat(detector.observe(SECOND, 60)).isFalse();
        assertThat(detector.observe(FIRST, 20)).isFalse();
        assertThat(detector.observe(Epochs.NONE, 0)).isFalse();
        assertThat(detector.count()).isZero();
    }

    @Test
    void aSingleLostEntryIsARollback() {
        assertThat(detector.observe(FIRST, 50)).isFalse();
        assertThat(detector.observe(SECOND, 900)).isTrue();
        assertThat(detector.hasUndone(500, 0)).isFalse();
        assertThat(detector.hasUndone(501, 0)).isTrue();
        assertThat(detector.hasUndone(501, 1)).isFalse();
    }

    @Test
    void reusedIndexesAndTimestampsDoNotHideARollback() {
        assertThat(detector.observe(SECOND, 60)).isFalse();
        assertThat(detector.observe(FIRST.begin(50, 33, 500), 60)).isTrue();
        assertThat(detector.isAbandoned(SECOND)).isTrue();
    }

    @Test
    void aNewClusterUndoesEverything() {
        assertThat(detector.observe(SECOND, 60)).isFalse();
        detector.onNewCluster();
        assertThat(detector.observe(Epochs.NONE.begin(1, 44, 0), 5)).isFalse();
        assertThat(detector.hasUndone(1, 0)).isTrue();
    }

    @Test
    void forgottenEpochsAreNoRollback() {
        Epochs many = SECOND;
        for (int i = 0; i < Epochs.LIMIT; i++) {
            many = many.begin(100L + i, i, 1000L + i);
        }
        assertThat(many.all()).hasSize(Epochs.LIMIT);
        assertThat(detector.observe(SECOND, 60)).isFalse();
        assertThat(detector.observe(many, 9000)).isFalse();
    }
}
