package io.concordcache.hibernate.region;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.store.metrics.MissReason;
import java.nio.ByteBuffer;
import org.junit.jupiter.api.Test;

class KeyHistoryTest {
    private final KeyHistory history = new KeyHistory();

    private static Bytes key(int id) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(id).array());
    }

    @Test
    void clearsDoNotExplainTheMissesOfKeysThatAreReadOnlyOnce() {
        int explained = 0;
        for (int id = 0; id < 200_000; id++) {
            explained += history.onAbsent(key(id)) == MissReason.CLEARED_SUBQUERY ? 1 : 0;
            history.onCached(key(id));
            if (id % 1_000 == 0) {
                history.onClear(MissReason.CLEARED_SUBQUERY);
            }
        }
        assertThat(explained).isLessThan(2_000);
    }

    @Test
    void aKeyIsExplainedOnceByTheClearThatRemovedIt() {
        history.onCached(key(1));
        history.onClear(MissReason.CLEARED_CASCADE);
        history.onCached(key(2));
        history.onClear(MissReason.CLEARED_EVICTION);

        assertThat(history.onAbsent(key(1))).isEqualTo(MissReason.CLEARED_CASCADE);
        assertThat(history.onAbsent(key(2))).isEqualTo(MissReason.CLEARED_EVICTION);
        assertThat(history.onAbsent(key(2))).isEqualTo(MissReason.ABSENT);
    }
}
