package io.concordcache.faults;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.faults.KeySelector.Key;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeySelectorTest {
    private static final long BASE = -5_000_000_000_000L; // the monotonic clock has an arbitrary origin

    private static long at(long generation) {
        return BASE + generation * KeySelector.GENERATION_NANOS + 17;
    }

    @Test
    void processesSwitchKeysTogether() {
        KeySelector one = new KeySelector(BASE, 5);
        KeySelector other = new KeySelector(BASE, 5);
        Key key = one.take(OperationMix.Group.SINGLE, 3, at(4));
        assertThat(other.take(OperationMix.Group.SINGLE, 3, at(4))).isEqualTo(key);
        assertThat(key.name()).isEqualTo("s4.3");
        assertThat(KeySelector.groupOf(key.name())).isEqualTo("s4");
        assertThat(one.take(OperationMix.Group.SINGLE, 3, at(5)).name()).isEqualTo("s5.3");
        assertThat(one.take(OperationMix.Group.MANY, 1, at(5)).cache()).isEqualTo("m-5");
        assertThat(key.cache()).isEqualTo("s-0");
    }

    @Test
    void limitsOperationsPerKey() {
        int processes = 5;
        Map<String, Integer> used = new HashMap<>();
        for (int process = 0; process < processes; process++) {
            KeySelector keys = new KeySelector(BASE, processes);
            for (int i = 0; i < 1_000; i++) {
                used.merge(keys.take(OperationMix.Group.TTL, 2, at(1)).name(), 1, Integer::sum);
            }
        }
        assertThat(used).hasSize(10).containsKey("t1.2").containsKey("t1.10");
        assertThat(used.values()).allMatch(count -> count <= 500);
    }

    @Test
    void unknownOutcomesRetireAKey() {
        int processes = 4;
        KeySelector keys = new KeySelector(BASE, processes);
        Key first = keys.take(OperationMix.Group.SINGLE, 0, at(1));
        keys.unknown(first);
        assertThat(keys.take(OperationMix.Group.SINGLE, 0, at(1))).isEqualTo(first);
        keys.unknown(first);
        assertThat(keys.take(OperationMix.Group.SINGLE, 0, at(1)).name()).isEqualTo("s1.16");
        assertThat(keys.take(OperationMix.Group.SINGLE, 1, at(1)).name()).isEqualTo("s1.1");
    }

    @Test
    void listsKeysUsedSinceATime() {
        KeySelector keys = new KeySelector(BASE, 5);
        Key before = keys.take(OperationMix.Group.NEAR, 7, at(3));
        Key first = keys.take(OperationMix.Group.NEAR, 7, at(4));
        keys.unknown(first);
        Key second = keys.take(OperationMix.Group.NEAR, 7, at(4));
        Key last = keys.take(OperationMix.Group.NEAR, 0, at(5));
        assertThat(second).isNotEqualTo(first);
        assertThat(keys.since(OperationMix.Group.NEAR, at(4), at(5)))
                .contains(first, second, last)
                .doesNotContain(before)
                .doesNotHaveDuplicates();
    }
}
