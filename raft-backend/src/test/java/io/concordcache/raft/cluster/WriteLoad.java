package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** Writes 1, 2, 3 … to its own key through one process, until it is stopped or the process exits. */
final class WriteLoad {
    private final Processes cluster;
    private final Duration timeout;
    private final String key;
    private final Thread thread;
    private final AtomicLong longestGapNanos = new AtomicLong();
    private volatile int acknowledged;
    private volatile String lastResponse = "none";
    private volatile boolean stopped;

    private WriteLoad(Processes cluster, String writer, Duration timeout) {
        this.cluster = cluster;
        this.timeout = timeout;
        key = "load-" + writer;
        Child node = cluster.node(writer);
        thread = new Thread(() -> write(node), key);
    }

    /** Returns after the first writes, which create the cache and do not count as gaps. */
    static WriteLoad start(Processes cluster, String writer, Duration timeout) {
        WriteLoad load = new WriteLoad(cluster, writer, timeout);
        load.thread.start();
        load.awaitMore();
        load.resetLongestGap();
        return load;
    }

    private void write(Child node) {
        long last = System.nanoTime();
        for (int i = 1; !stopped && node.isAlive(); i++) {
            lastResponse = node.askWithBackoff("put " + key + " " + i);
            if (lastResponse.equals("HELD")) {
                long now = System.nanoTime();
                longestGapNanos.accumulateAndGet(now - last, Math::max);
                last = now;
                acknowledged = i;
            }
        }
    }

    String key() {
        return key;
    }

    /** Returns the last value that was acknowledged. */
    int acknowledged() {
        return acknowledged;
    }

    /** Returns the longest time between two acknowledgements. */
    long longestGapMillis() {
        return longestGapNanos.get() / 1_000_000;
    }

    void resetLongestGap() {
        longestGapNanos.set(0);
    }

    void awaitMore() {
        int before = acknowledged;
        await().atMost(timeout).untilAsserted(() -> assertAcknowledgedAfter(before + 20));
    }

    private void assertAcknowledgedAfter(int value) {
        assertThat(acknowledged).as("last response: %s", lastResponse).isGreaterThan(value);
    }

    /** Stops writing, and checks that this process reads the last acknowledged value or a later one. */
    void assertNothingLost(String reader) throws InterruptedException {
        stopped = true;
        thread.join(timeout.toMillis());
        assertThat(thread.isAlive()).isFalse();
        assertThat(cluster.node(reader).ask("get " + key + " LINEARIZABLE"))
                .asInt()
                .isGreaterThanOrEqualTo(acknowledged);
    }
}
