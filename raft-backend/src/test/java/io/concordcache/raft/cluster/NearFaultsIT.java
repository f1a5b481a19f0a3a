package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A client's near cache keeps its staleness bound when the client or its member is partitioned. */
@Timeout(240)
class NearFaultsIT extends FaultsFixture {
    private static final long BOUND_MILLIS = 1000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /** Writes increasing numbers, and records when the test received each acknowledgement. */
    private final class Writer implements AutoCloseable {
        private final List<Long> acknowledged = new CopyOnWriteArrayList<>();
        private final AtomicBoolean stop = new AtomicBoolean();
        private final Thread thread;

        private final IntSupplier copies;

        /** @param copies the number of near-cache hits so far */
        Writer(String by, IntSupplier copies) {
            this.copies = copies;
            cluster.put(by, "k", "0");
            acknowledged.add(System.nanoTime());
            thread = new Thread(() -> {
                while (!stop.get()) {
                    int next = acknowledged.size();
                    awaitCopy();
                    if (cluster.node(by).ask("put k " + next).equals("HELD")) {
                        acknowledged.add(System.nanoTime());
                    }
                }
            });
            thread.start();
        }

        /**
         * Waits for a hit between writes, so that slow machines get hits too. The wait is bounded, since hits may stop.
         */
        private void awaitCopy() {
            int before = copies.getAsInt();
            long latest = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(500);
            await().pollDelay(Duration.ofMillis(20))
                    .pollInterval(Duration.ofMillis(5))
                    .until(() -> copies.getAsInt() > before || System.nanoTime() - latest > 0);
        }

        /** Returns how long this number had been overwritten at this time; negative if it had not. */
        long overwrittenFor(int number, long nanos) {
            return number + 1 < acknowledged.size() ? nanos - acknowledged.get(number + 1) : -1;
        }

        @Override
        public void close() throws InterruptedException {
            stop.set(true);
            thread.join(PATIENCE.toMillis());
        }
    }

    /** Reads at the client during a partition; returns the staleness of each near-cache hit in milliseconds. */
    private List<Long> agesOfCopies(String client, String cutOff, String writes, long boundMillis) throws Exception {
        AtomicBoolean stop = new AtomicBoolean();
        List<Integer> numbers = new CopyOnWriteArrayList<>();
        List<Long> times = new CopyOnWriteArrayList<>();
        try (Writer writer = new Writer(writes, times::size)) {
            Thread reader = new Thread(() -> {
                while (!stop.get() && cluster.node(client).isAlive()) {
                    long asked = System.nanoTime();
                    String said = cluster.node(client).askWithBackoff("near k SESSION " + boundMillis);
                    if (said.matches("copy \\d+")) {
                        numbers.add(Integer.parseInt(said.split(" ")[1]));
                        times.add(asked);
                    }
                }
            });
            reader.start();
            await().atMost(PATIENCE).until(() -> times.size() > 100);
            network.cut(cutOff);
            int before = writer.acknowledged.size();
            await().pollDelay(Duration.ofMillis(3 * BOUND_MILLIS))
                    .atMost(PATIENCE)
                    .until(() -> writer.acknowledged.size() > before + 10);
            network.heal(cutOff);
            int healed = times.size();
            await().atMost(PATIENCE).until(() -> times.size() > healed + 50);
            stop.set(true);
            reader.join(PATIENCE.toMillis());
            List<Long> ages = new ArrayList<>();
            for (int i = 0; i < times.size(); i++) {
                ages.add(writer.overwrittenFor(numbers.get(i), times.get(i)) / 1_000_000);
            }
            System.out.println("near-cache hits: " + ages.size() + ", maximum staleness in ms: "
                    + ages.stream().mapToLong(Long::longValue).max().orElse(-1));
            return ages;
        }
    }

    @Test
    void aPartitionedClientKeepsTheStalenessBound() throws Exception {
        assertThat(cluster.startAndWait("client", "m4", members)).isEqualTo("up");
        assertThat(agesOfCopies("m4", "m4", "m1", BOUND_MILLIS)).allMatch(age -> age <= BOUND_MILLIS);
    }

    /** Canary: the near cache uses a larger bound than the one checked. */
    @Test
    @Tag("long")
    @Tag("canary")
    void withALargerBoundStaleReadsAreDetected() throws Exception {
        assertThat(cluster.startAndWait("client", "m4", members)).isEqualTo("up");
        boolean caught = false;
        for (int cut = 0; cut < 5 && !caught; cut++) { // if the feed closes at once, the near cache is cleared
            caught = agesOfCopies("m4", "m4", "m1", 3_600_000).stream().anyMatch(age -> age > BOUND_MILLIS);
        }
        assertThat(caught).isTrue();
    }

    /** The change feed stays connected, but its member does not receive the writes. */
    @Test
    @Tag("long")
    void aClientOfAPartitionedMemberKeepsTheStalenessBound() throws Exception {
        String cutOff = cluster.others(cluster.leader()).get(0);
        String writes = cluster.others(cutOff).get(0);
        Member member = member(cutOff);
        assertThat(cluster.startAndWaitAt(cutOff, "client", "m4", List.of(member)))
                .isEqualTo("up");
        assertThat(agesOfCopies("m4", cutOff, writes, BOUND_MILLIS)).allMatch(age -> age <= BOUND_MILLIS);
    }

    /** A client's write waits for its change to arrive, but must not hang on an unresponsive feed. */
    @Test
    @Tag("long")
    void writesContinueWhenTheChangeFeedHangs() {
        String silent = cluster.others(cluster.leader()).get(0);
        Member member = member(silent);
        assertThat(cluster.startAndWait("client", "m4", List.of(member))).isEqualTo("up");
        cluster.put("m4", "k", "1");
        assertThat(cluster.node("m4").ask("near k SESSION " + BOUND_MILLIS)).endsWith(" 1");
        cluster.put("m4", "k", "2");
        cluster.node(silent).signal("STOP");
        long since = System.nanoTime();
        cluster.put("m4", "k", "3");
        assertThat(Duration.ofNanos(System.nanoTime() - since)).isLessThan(Duration.ofSeconds(6));
        await().atMost(PATIENCE)
                .until(() ->
                        cluster.node("m4").ask("near k SESSION " + BOUND_MILLIS).endsWith(" 3"));
        cluster.node(silent).signal("CONT");
    }
}
