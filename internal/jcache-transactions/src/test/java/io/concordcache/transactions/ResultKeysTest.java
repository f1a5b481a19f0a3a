package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class ResultKeysTest {
    private final DirectPutTracker tracker = new DirectPutTracker();
    private final int[] hashes = new Random(1).ints().distinct().limit(200_000).toArray();

    @Test
    void theResultsOfACacheWithDefaultBoundsAreRemembered() {
        int[] results = Arrays.copyOf(hashes, 10_000);
        Arrays.stream(results).forEach(tracker::addResult);
        assertThat(Arrays.stream(hashes).filter(tracker::isResult).toArray()).isEqualTo(results);
    }

    @Test
    void theLatestOriginCountsBeyondTheBounds() {
        for (int hash : hashes) {
            tracker.add(hash);
            tracker.remove(hash);
            tracker.addResult(hash);
            assertThat(tracker.contains(hash)).isFalse();
            if (hash % 2 == 0) {
                tracker.add(hash);
                assertThat(tracker.contains(hash)).isTrue();
            }
        }
    }
}
