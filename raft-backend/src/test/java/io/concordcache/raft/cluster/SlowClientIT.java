package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * A client that does not read its connection delays the writes of others by its lease at most. A member closes such a connection after
 * four seconds, which would also free a blocked thread. So the writes must complete while it is still open.
 */
@Timeout(300)
class SlowClientIT extends FaultsFixture {
    static final String PAUSED = "m4";
    static final String WRITER = "writer";

    private static final int BUFFER_BYTES = 128 << 10;
    private static final int VALUE_BYTES = 2 << 20;
    private static final int KEYS = 2_000;
    private static final int ATTEMPTS = 6;

    /** Long enough that a paused client still holds its lease when the removal arrives, and half the time until its connection closes. */
    private static final Duration LEASE = Duration.ofSeconds(2);

    @Override
    void prepare() throws IOException {
        network.limitSocketBuffers(BUFFER_BYTES);
        Stream.concat(ids.stream(), Stream.of(PAUSED))
                .forEach(id -> cluster.options(id).properties.put(MemberMain.READ_LEASE, LEASE));
    }

    @BeforeEach
    void startWriter() {
        assertThat(cluster.startAndWaitAt("m1", "client", WRITER, members)).isEqualTo("up");
        cluster.put(WRITER, "other", "0");
    }

    @Test
    @Tag("long")
    void aLargeReplyToAPausedClientDelaysNoOtherWrite() {
        assertThat(cluster.retry(WRITER, "put-large large " + VALUE_BYTES)).isEqualTo("HELD");
        Child client = startClientOf(cluster.leader());
        cluster.put(PAUSED, "session", "open");
        String leader = cluster.leader();
        String follower = cluster.others(leader).get(0);
        cluster.awaitHit(follower, "other", "0");

        // The client's kernel repeats the request until it gets through, which is after the process has been paused.
        network.cut(host(PAUSED), host(leader));
        assertThat(client.ask("submit-get-and-put large small")).isEqualTo("ok");
        client.pause();
        // The write must wait for a lease holder. Otherwise the thread that reads the client's connection may send the
        // reply.
        network.cut(host(leader), host(follower));
        network.heal(host(PAUSED), host(leader));
        patiently()
                .until(() -> network.stalledConnections(host(PAUSED), host(leader), 1)
                        .isEmpty());
        network.heal(host(leader), host(follower));

        assertOthersWriteWhileStalled(leader);
        client.signal("CONT");
        assertThat(cluster.get(PAUSED, "large")).isEqualTo("small");
    }

    @Test
    void aLargeInvalidationForAPausedClientOfTheLeaderDelaysWritesByItsLeaseOnly() {
        removeKeysOfPausedClient(cluster.leader());
    }

    /** The leader replaces its connection to a blocked follower before the client's is closed, so this test must measure the delay. */
    @Test
    @Tag("long")
    void aLargeInvalidationForAPausedClientOfAFollowerDelaysWritesByItsLeaseOnly() {
        Duration lease = LEASE.dividedBy(2);
        cluster.options(PAUSED).properties.put(MemberMain.READ_LEASE, lease);

        Duration delay =
                removeKeysOfPausedClient(cluster.others(cluster.leader()).get(0));

        assertThat(delay).isLessThan(lease.multipliedBy(2));
    }

    /** Returns how long the other writes took. */
    private Duration removeKeysOfPausedClient(String member) {
        Child client = startClientOf(member);
        CompletableFuture<String> removal = stallByRemoval(client, member);

        Duration delay = assertOthersWriteWhileStalled(member);
        assertThat(removal.join()).matches("ok|unknown .*"); // the lease may outlast the operation timeout
        client.signal("CONT");
        assertThat(cluster.retry(PAUSED, "read-bulk " + KEYS)).startsWith("found=0 ");
        cluster.awaitHit(PAUSED, "other", WRITER);
        return delay;
    }

    /** On a busy host, the removal can arrive after the client's lease has ended. Then nothing is sent to the client, and the attempt is repeated. */
    private CompletableFuture<String> stallByRemoval(Child client, String member) {
        for (int attempt = 1; attempt <= ATTEMPTS; attempt++) {
            assertThat(cluster.retry(WRITER, "put-bulk " + KEYS)).isEqualTo("ok");
            patiently()
                    .untilAsserted(() ->
                            assertThat(client.ask("read-bulk " + KEYS)).isEqualTo("found=" + KEYS + " hits=" + KEYS));
            client.pause();
            CompletableFuture<String> removal = cluster.node(WRITER).begin("remove-bulk " + KEYS);
            patiently()
                    .until(() -> removal.isDone() || !stalledConnections(member).isEmpty());
            if (!stalledConnections(member).isEmpty()) {
                return removal;
            }
            System.out.println("attempt " + attempt + " did not stall the connection: " + removal.join());
            client.signal("CONT");
        }
        throw new AssertionError("no removal reached the paused client within its lease");
    }

    /** Writes through each member and another client, and returns how long that took. */
    private Duration assertOthersWriteWhileStalled(String member) {
        List<String> stalled = patiently()
                .alias("a stalled connection")
                .until(() -> stalledConnections(member), connections -> !connections.isEmpty());
        long began = System.nanoTime();

        ids.forEach(id -> cluster.put(id, "other", id));
        cluster.put(WRITER, "other", WRITER);

        Duration delay = Duration.ofNanos(System.nanoTime() - began);
        System.out.println("writes beside a stalled connection of " + member + ": " + delay.toMillis() + " ms");
        assertThat(stalledConnections(member))
                .as(
                        "the stalled connections that are still open after the other writes, which took %d ms",
                        delay.toMillis())
                .containsAll(stalled);
        return delay;
    }

    private List<String> stalledConnections(String member) {
        return network.stalledConnections(host(member), host(PAUSED), BUFFER_BYTES / 4);
    }

    private static int host(String id) {
        return Integer.parseInt(id.substring(1));
    }

    private Child startClientOf(String member) {
        assertThat(cluster.startAndWait("client", PAUSED, List.of(member(member))))
                .isEqualTo("up");
        return cluster.node(PAUSED);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(30)).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
    }
}
