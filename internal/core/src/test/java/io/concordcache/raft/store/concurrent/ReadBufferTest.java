package io.concordcache.raft.store.concurrent;

import static org.assertj.core.api.Assertions.assertThat;

import io.concordcache.raft.core.value.Bytes;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReadBufferTest {
    private final AtomicInteger wakes = new AtomicInteger();
    private final ReadBuffer reads = new ReadBuffer(wakes::incrementAndGet);

    private static Bytes key(int number) {
        return Bytes.wrap(ByteBuffer.allocate(4).putInt(number).array());
    }

    private static List<Bytes> keys(int from, int to) {
        return IntStream.range(from, to).mapToObj(ReadBufferTest::key).toList();
    }

    private List<Bytes> drained(int room) {
        List<Bytes> taken = new ArrayList<>();
        var _ = reads.drain(room, taken::add);
        return taken;
    }

    @Test
    void drainsKeysOnceAndInOrder() {
        keys(0, 100).forEach(reads::add);
        assertThat(drained(Integer.MAX_VALUE)).isEqualTo(keys(0, 100));
        assertThat(drained(Integer.MAX_VALUE)).isEmpty();
        keys(100, 130).forEach(reads::add);
        assertThat(drained(Integer.MAX_VALUE)).isEqualTo(keys(100, 130));
    }

    @Test
    void keepsKeysBeyondTheDrainLimit() {
        keys(0, 100).forEach(reads::add);
        assertThat(drained(12 * 30)).isEqualTo(keys(0, 30));
        assertThat(drained(Integer.MAX_VALUE)).isEqualTo(keys(30, 100));
    }

    @Test
    void overflowDropsTheOldestKeys() {
        keys(0, 3 * ReadBuffer.SIZE + 7).forEach(reads::add);
        assertThat(drained(Integer.MAX_VALUE)).isEqualTo(keys(2 * ReadBuffer.SIZE + 7, 3 * ReadBuffer.SIZE + 7));
    }

    @Test
    void manyReadsRequestADrain() {
        keys(0, ReadBuffer.MANY - 1).forEach(reads::add);
        assertThat(wakes).hasValue(0);
        reads.add(key(0));
        assertThat(wakes).hasValue(1);
        keys(0, ReadBuffer.MANY).forEach(reads::add);
        assertThat(wakes).hasValue(2);
    }

    /** Racing readers may lose keys, but none is invented, and a single reader loses none. */
    @Test
    void racingReadersDoNoHarm() throws InterruptedException {
        List<Thread> readers = new ArrayList<>();
        for (int i = 0; i < 16; i++) {
            readers.add(new Thread(() -> keys(0, 50_000).forEach(reads::add)));
        }
        readers.forEach(Thread::start);
        List<Bytes> taken = new ArrayList<>();
        while (readers.stream().anyMatch(Thread::isAlive)) {
            taken.addAll(drained(Integer.MAX_VALUE));
        }
        taken.addAll(drained(Integer.MAX_VALUE));
        assertThat(taken).isNotEmpty().hasSizeLessThanOrEqualTo(16 * 50_000);
        assertThat(new HashSet<>(keys(0, 50_000)).containsAll(taken)).isTrue();
        keys(7, 9).forEach(reads::add);
        assertThat(drained(Integer.MAX_VALUE)).isEqualTo(keys(7, 9));
    }

    /** Otherwise the draining thread, which applies the log, would wrap around to that index, which takes seconds. */
    @Test
    void anIndexThatMovedBackDrainsNothing() {
        assertThat(ReadBuffer.oldest(10, 5)).isEqualTo(5);
        assertThat(ReadBuffer.oldest(Integer.MIN_VALUE + 3, Integer.MAX_VALUE - 3))
                .isEqualTo(Integer.MAX_VALUE - 3);
    }

    @Test
    void skipsOverwrittenKeys() {
        assertThat(ReadBuffer.oldest(10, 20)).isEqualTo(10);
        assertThat(ReadBuffer.oldest(0, ReadBuffer.SIZE + 7)).isEqualTo(7);
        assertThat(ReadBuffer.oldest(Integer.MAX_VALUE - 1, Integer.MIN_VALUE + 1))
                .isEqualTo(Integer.MAX_VALUE - 1);
    }
}
