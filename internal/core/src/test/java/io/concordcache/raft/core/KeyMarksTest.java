package io.concordcache.raft.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class KeyMarksTest {
    private static Bytes key(int id) {
        return SingleClientDriver.bytes("row " + id);
    }

    @Test
    void actsAsAMapWellBelowItsCapacity() {
        KeyMarks marks = new KeyMarks(1 << 14);
        Map<Bytes, Integer> expected = new HashMap<>();
        Random random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            Bytes key = key(random.nextInt(2_000));
            int before = expected.getOrDefault(key, KeyMarks.NONE);
            assertThat(marks.get(key)).isEqualTo(before);
            if (random.nextBoolean()) {
                assertThat(marks.remove(key)).isEqualTo(before);
                expected.remove(key);
            } else {
                expected.put(key, 1 + random.nextInt(KeyMarks.MAX_MARK));
                marks.put(key, expected.get(key));
            }
        }
        assertThat(marks.hasForgotten()).isFalse();
    }

    @Test
    void aFullTableRarelyMistakesANewKeyForAKnownOne() {
        KeyMarks marks = new KeyMarks(1 << 16);
        IntStream.range(0, 300_000).forEach(id -> marks.put(key(id), 1));

        assertThat(marks.hasForgotten()).isTrue();
        assertThat(IntStream.range(299_000, 300_000)
                        .filter(id -> marks.get(key(id)) == 1)
                        .count())
                .isGreaterThan(950);
        assertThat(IntStream.range(300_000, 310_000)
                        .filter(id -> marks.get(key(id)) == 1)
                        .count())
                .isLessThan(100);
    }
}
