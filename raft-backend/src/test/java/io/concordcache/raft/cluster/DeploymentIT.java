package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A rolling replacement of all instances, as on a container platform: with empty disks and new addresses. */
@Timeout(3600)
@Tag("long")
class DeploymentIT extends FaultsFixture {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final long LONGEST_GAP_MILLIS = 5_000;

    private final AtomicBoolean stop = new AtomicBoolean();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private final AtomicLong last = new AtomicLong(System.nanoTime());
    private final AtomicLong longestGap = new AtomicLong();

    private void write(int number) {
        if (cluster.node("writer").ask("put k " + number).equals("HELD")) {
            long now = System.nanoTime();
            longestGap.accumulateAndGet(now - last.getAndSet(now), Math::max);
            acknowledged.set(number);
        }
    }

    private void read() {
        int before = acknowledged.get();
        String said = cluster.node("reader").ask("get k LINEARIZABLE");
        assertThat(said).matches("\\d+|unavailable .*");
        if (said.matches("\\d+")) {
            assertThat(Integer.parseInt(said)).isGreaterThanOrEqualTo(before);
        }
    }

    private CompletableFuture<Void> repeat(Runnable action) {
        return CompletableFuture.runAsync(
                () -> {
                    while (!stop.get()) {
                        action.run();
                    }
                },
                task -> new Thread(task).start());
    }

    @Test
    void aRollingDeploymentLosesNothing() throws Exception {
        int rounds = Integer.getInteger("concord.deployment.rounds", 1);
        List<Member> hosts = List.of(members.get(0), members.get(1), members.get(2), network.member(4));
        List<Member> now = new ArrayList<>(members);
        for (String client : List.of("writer", "reader")) {
            assertThat(cluster.startAndWaitAt("m4", "client", client, hosts)).isEqualTo("up");
        }
        AtomicInteger next = new AtomicInteger();
        CompletableFuture<Void> writes = repeat(() -> write(next.incrementAndGet()));
        await().atMost(PATIENCE).until(() -> acknowledged.get() > 100);
        CompletableFuture<Void> reads = repeat(this::read);
        List<Long> gaps = new ArrayList<>();
        Member spare = hosts.get(3);
        for (int i = 0; i < 3 * rounds; i++) {
            longestGap.set(0);
            Member ends = now.get(i % 3);
            assertThat(cluster.node(ends.id()).ask("close")).isEqualTo("ok");
            cluster.node(ends.id()).end();
            Disks.delete(cluster.directory(ends.id()));
            Member starts = new Member(ends.id(), spare.host(), spare.port());
            now.set(i % 3, starts);
            String host = atHost(hosts, spare).id();
            assertThat(cluster.startAndWaitAt(host, "member", starts.id(), now)).isEqualTo("up");
            spare = ends;
            int soFar = acknowledged.get();
            await().atMost(PATIENCE).until(() -> acknowledged.get() > soFar + 20);
            gaps.add(longestGap.get() / 1_000_000);
        }
        stop.set(true);
        writes.join();
        reads.join();
        Collections.sort(gaps);
        System.out.println(gaps.size() + " instances were replaced, with " + acknowledged.get()
                + " writes; longest write gap per replacement: median " + gaps.get(gaps.size() / 2)
                + " ms, 90 % " + gaps.get(gaps.size() * 9 / 10) + " ms, at most " + gaps.get(gaps.size() - 1) + " ms");
        assertThat(Integer.parseInt(cluster.node("m1").ask("get k LINEARIZABLE")))
                .isGreaterThanOrEqualTo(acknowledged.get());
        assertThat(gaps.get(gaps.size() - 1)).isLessThan(LONGEST_GAP_MILLIS);
    }

    private static Member atHost(List<Member> hosts, Member at) {
        return hosts.stream()
                .filter(host -> Objects.equals(host.host(), at.host()))
                .findFirst()
                .orElseThrow();
    }
}
