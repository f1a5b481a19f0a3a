package io.concordcache.raft.member.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.member.replica.TemporaryLocation.AvailableSpace;
import org.junit.jupiter.api.Test;

class TemporaryLocationTest {
    private static final long MB = 1 << 20;
    private static final long GB = 1 << 30;

    /** With the default budget. */
    private static boolean usesSharedMemory(long limit, long heap, long sharedFree, long diskFree) {
        return new AvailableSpace(sharedFree, limit - heap - 192 * MB, diskFree)
                .prefersSharedMemory(TemporaryLocation.neededBytes((long) (heap * 0.65 * 0.85), true));
    }

    @Test
    void theManifestsAndADefaultMachineUseSharedMemory() {
        assertThat(usesSharedMemory(2 * GB, 614 * MB, 2 * GB, 100 * GB)).isTrue();
        assertThat(usesSharedMemory(GB, 256 * MB, GB, 100 * GB)).isTrue();
        assertThat(usesSharedMemory(16 * GB, 4 * GB, 8 * GB, 100 * GB)).isTrue();
    }

    @Test
    void filesThatWouldExceedTheLimitOrTheFreeSpaceGoToDisk() {
        assertThat(usesSharedMemory(2 * GB, 1228 * MB, 32 * GB, 100 * GB)).isFalse();
        assertThat(usesSharedMemory(64 * GB, 4 * GB, GB, 100 * GB)).isFalse();
    }

    @Test
    void withoutAUsableDiskSharedMemoryServesUnlessItIsTiny() {
        assertThat(usesSharedMemory(2 * GB, 1900 * MB, GB, 0)).isTrue();
        assertThat(usesSharedMemory(2 * GB, 256 * MB, 64 * MB, 0)).isFalse();
    }
}
