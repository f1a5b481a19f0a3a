package io.concordcache.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class DirectPutTrackerTest {
    @Test
    void noKeyIsLostBeyondTheBound() {
        DirectPutTracker puts = new DirectPutTracker();
        IntStream.range(-15_000, 15_000).forEach(puts::add);

        assertThat(IntStream.range(-20_000, 20_000).filter(puts::contains).count())
                .isEqualTo(30_000);
        puts.clear();
        assertThat(IntStream.range(-20_000, 20_000).filter(puts::contains)).isEmpty();
    }
}
