package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.store.Member;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Process and network faults, with members running in network namespaces. */
@Timeout(240)
class FaultsIT extends FaultsFixture {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private WriteLoad startLoad(String writer) {
        return WriteLoad.start(cluster, writer, PATIENCE);
    }

    private void awaitEqualReplicas(List<String> ids) {
        await().atMost(PATIENCE).untilAsserted(() -> {
            List<String> states = ids.stream()
                    .map(id -> cluster.node(id).ask("all EVENTUAL"))
                    .distinct()
                    .toList();
            assertThat(states).hasSize(1);
            assertThat(states.get(0)).startsWith("{");
        });
    }

    // Reads

    /** Reads from a partitioned leader while the others accept writes; returns the stale reads. */
    private List<String> readOnCutOffLeader(String level, int cuts) {
        List<String> stale = new ArrayList<>();
        List<Long> recoveries = new ArrayList<>();
        for (int cut = 0; cut < cuts; cut++) {
            String old = cluster.leader();
            String other = cluster.others(old).get(0);
            AtomicInteger last = new AtomicInteger();
            cluster.put(other, "x" + cut, "0");
            assertThat(cluster.node(old).ask("get x" + cut + " LINEARIZABLE")).isEqualTo("0");
            network.cut(old);
            AtomicBoolean stop = new AtomicBoolean();
            String key = "x" + cut;
            Thread reader = new Thread(() -> {
                while (!stop.get()) {
                    int before = last.get();
                    String said = cluster.node(old).askWithBackoff("get " + key + " " + level);
                    if (said.matches("\\d+") && Integer.parseInt(said) < before) {
                        stale.add(said + " after " + before + " was acknowledged");
                    }
                }
            });
            reader.start();
            try {
                await().atMost(PATIENCE).pollInterval(Duration.ofMillis(1)).until(() -> {
                    int next = last.get() + 1;
                    if (cluster.node(other).ask("put " + key + " " + next).equals("HELD")) {
                        last.set(next);
                    }
                    return last.get() > 100;
                });
            } finally {
                stop.set(true);
                network.heal(old);
            }
            long healed = System.nanoTime();
            await().atMost(PATIENCE).until(() -> !reader.isAlive());
            await().atMost(PATIENCE)
                    .until(() -> cluster.node(old)
                            .ask("get " + key + " LINEARIZABLE")
                            .equals("" + last.get()));
            recoveries.add((System.nanoTime() - healed) / 1_000_000);
        }
        printMillis("time until the old leader served again after the partition (" + level + ")", recoveries);
        return stale;
    }

    @Test
    void aPartitionedLeaderServesNothingStale() {
        assertThat(readOnCutOffLeader("LINEARIZABLE", Integer.getInteger("concord.faults.cuts", 2)))
                .isEmpty();
    }

    /** Canary: {@code SESSION} reads skip the read barrier. */
    @Test
    @Tag("long")
    @Tag("canary")
    void withoutTheReadBarrierStaleReadsAreDetected() {
        assertThat(readOnCutOffLeader("SESSION", 1)).isNotEmpty();
    }

    @Test
    void aPartitionedMemberFailsWithinTheTimeoutAndRecovers() {
        String cutOff = cluster.others(cluster.leader()).get(0);
        await().atMost(PATIENCE).until(() -> cluster.node(cutOff).ask("put k 1").equals("HELD"));
        network.cut(cutOff);
        for (String command : List.of("put k 2", "get k LINEARIZABLE", "put k 3")) {
            long started = System.nanoTime();
            assertThat(cluster.node(cutOff).ask(command)).matches("(unavailable|unknown) .*");
            assertThat(Duration.ofNanos(System.nanoTime() - started))
                    .isLessThan(Duration.ofMillis(OPERATION_TIMEOUT + 500));
        }
        assertThat(cluster.node(cutOff).ask("get k EVENTUAL")).isEqualTo("1");
        assertThat(cluster.node(cutOff).ask("get k SESSION")).isEqualTo("1");
        network.heal(cutOff);
        await().atMost(PATIENCE).until(() -> cluster.node(cutOff).ask("put k 4").equals("HELD"));
        assertThat(cluster.node(cutOff).ask("get k LINEARIZABLE")).isEqualTo("4");
    }

    // Processes

    @Test
    @Tag("long")
    void nothingAcknowledgedIsLostWhenLeadersAreKilled() throws Exception {
        int kills = Integer.getInteger("concord.faults.kills", 2);
        List<Long> gaps = new ArrayList<>();
        for (int i = 0; i < kills; i++) {
            String leader = cluster.leader();
            String writer = cluster.others(leader).get(0);
            WriteLoad load = startLoad(writer);
            cluster.node(leader).kill();
            load.awaitMore();
            assertThat(cluster.startAndWait("member", leader, members)).isEqualTo("up");
            load.assertNothingLost(leader);
            gaps.add(load.longestGapMillis());
            awaitEqualReplicas(ids);
        }
        printMillis("longest time without an acknowledged write after kill -9 of the leader", gaps);
    }

    @Test
    @Tag("long")
    void aRollingRestartLosesNothing() throws Exception {
        List<Long> gaps = new ArrayList<>();
        for (String id : ids) {
            WriteLoad load = startLoad(cluster.others(id).get(0));
            boolean led = cluster.leader().equals(id);
            assertThat(cluster.node(id).ask("close")).isEqualTo("ok");
            cluster.node(id).kill();
            load.awaitMore();
            assertThat(cluster.startAndWait("member", id, members)).isEqualTo("up");
            load.assertNothingLost(id);
            if (led) {
                gaps.add(load.longestGapMillis());
            }
        }
        awaitEqualReplicas(ids);
        printMillis("longest time without an acknowledged write at a graceful shutdown of the leader", gaps);
    }

    @Test
    @Tag("long")
    void aPausedLeaderRejoinsAndServesNothingStale() throws Exception {
        int seconds = Integer.getInteger("concord.faults.pause", 4);
        String sleeper = cluster.leader();
        String writer = cluster.others(sleeper).get(0);
        WriteLoad load = startLoad(writer);
        // A process creates the cache in its first call, and that write must not stand in for the read below.
        assertThat(cluster.get(sleeper, load.key())).asInt().isPositive();
        cluster.node(sleeper).signal("STOP");
        var asked = cluster.node(sleeper).begin("get " + load.key() + " LINEARIZABLE");
        load.awaitMore();
        await().pollDelay(Duration.ofSeconds(seconds))
                .atMost(PATIENCE.plusSeconds(seconds))
                .until(() -> true);
        int before = load.acknowledged();
        cluster.node(sleeper).signal("CONT");
        String first = asked.get(30, java.util.concurrent.TimeUnit.SECONDS);
        assertThat(first)
                .satisfiesAnyOf(
                        said -> assertThat(said).startsWith("unavailable"),
                        said -> assertThat(Integer.parseInt(said)).isGreaterThan(0));
        assertThat(cluster.get(sleeper, load.key())).asInt().isGreaterThanOrEqualTo(before);
        load.assertNothingLost(sleeper);
        awaitEqualReplicas(ids);
    }

    @Test
    void aCounterCountsEachIncrementOnceThroughLeaderChanges() throws Exception {
        Map<String, Integer> sure = new ConcurrentHashMap<>();
        AtomicInteger unknown = new AtomicInteger();
        AtomicBoolean stop = new AtomicBoolean();
        cluster.put("m1", "counter", "0");
        List<Thread> threads = new ArrayList<>();
        assertThat(cluster.startAndWait("client", "m4", members)).isEqualTo("up");
        for (String by : List.of("m1", "m2", "m3", "m4")) {
            Thread thread = new Thread(() -> {
                while (!stop.get() && cluster.node(by).isAlive()) {
                    String[] seen =
                            cluster.node(by).askWithBackoff("version counter").split(" ");
                    if (!seen[0].matches("\\d+")) {
                        continue;
                    }
                    String said =
                            cluster.node(by).ask("cas counter " + (Integer.parseInt(seen[0]) + 1) + " " + seen[1]);
                    if (said.equals("HELD")) {
                        sure.merge(by, 1, Integer::sum);
                    } else if (said.startsWith("unknown")) {
                        unknown.incrementAndGet();
                    }
                }
            });
            threads.add(thread);
            thread.start();
        }
        for (int i = 0; i < 6; i++) {
            String leader = cluster.leader();
            int now = sure.values().stream().mapToInt(Integer::intValue).sum();
            await().atMost(PATIENCE)
                    .until(() ->
                            sure.values().stream().mapToInt(Integer::intValue).sum() > now + 50);
            if (i % 2 == 0) {
                var _ = cluster.node(leader).ask("transfer");
            } else {
                network.cut(leader);
                await().atMost(PATIENCE)
                        .until(() -> cluster.others(leader).stream()
                                .map(id -> cluster.node(id).ask("status"))
                                .anyMatch(status ->
                                        !status.startsWith("leader=null") && !status.startsWith("leader=" + leader)));
                network.heal(leader);
            }
        }
        stop.set(true);
        for (Thread thread : threads) {
            thread.join(PATIENCE.toMillis());
        }
        int counted = sure.values().stream().mapToInt(Integer::intValue).sum();
        await().atMost(PATIENCE).untilAsserted(() -> {
            String said = cluster.node("m1").ask("get counter LINEARIZABLE");
            assertThat(said).matches("\\d+");
            assertThat(Integer.parseInt(said)).isBetween(counted, counted + unknown.get());
        });
        assertThat(sure).containsOnlyKeys("m1", "m2", "m3", "m4");
    }

    // Throttled links

    private void narrow(String host, String rate) {
        List<String> command = new ArrayList<>(network.in(host));
        command.addAll(List.of("tc", "qdisc", "add", "dev", "eth0", "root", "tbf", "rate", rate));
        command.addAll(List.of("burst", "16kb", "latency", "500ms"));
        Commands.run(command);
    }

    /** Transferring one value takes longer than the timeout for a small request. */
    @Test
    @Tag("long")
    void largeValuesReachAMemberBehindANarrowLink() {
        String leader = cluster.leader();
        String behind = cluster.others(leader).get(0);
        network.cut(behind);
        assertThat(cluster.node(leader).ask("fill 2 1500000")).isEqualTo("ok");
        narrow(leader, "5mbit");
        network.heal(behind);
        await().atMost(PATIENCE)
                .until(() -> cluster.node(behind).ask("get fill1 EVENTUAL").length() > 1_500_000);
    }

    // Members

    @Test
    @Tag("long")
    void aMemberWithoutItsDirectoryRejoinsUnderLoad() throws Exception {
        String lost = cluster.others(cluster.leader()).get(0);
        String stays = cluster.others(lost).get(0);
        WriteLoad load = startLoad(stays);
        cluster.node(lost).kill();
        Disks.delete(cluster.directory(lost));
        assertThat(cluster.startAndWait("member", lost, members)).isEqualTo("up");
        load.awaitMore();
        cluster.put(lost, "fresh", "1");
        load.assertNothingLost(lost);
        awaitEqualReplicas(ids);
    }

    @Test
    @Tag("long")
    void aMemberThatLagsGetsASnapshot() throws Exception {
        String lags = cluster.others(cluster.leader()).get(0);
        String goesOn = cluster.others(lags).get(0);
        cluster.node(lags).kill();
        // Several log segments. Each write has its own timeout, so the harness' limit for one call does not apply.
        assertThat(cluster.node(goesOn).begin("fill 5000 5000").get()).isEqualTo("ok");
        assertThat(cluster.startAndWait("member", lags, members)).isEqualTo("up");
        awaitEqualReplicas(ids);
        assertThat(cluster.logOf(lags).contains("snapshot of the leader")).isTrue();
    }

    @Test
    @Tag("long")
    void aMemberWithAFullDiskRecoversWhenSpaceIsFreed() throws Exception {
        String full = cluster.leader();
        String other = cluster.others(full).get(0);
        WriteLoad load = startLoad(other);
        assertThat(cluster.node(full).ask("close")).isEqualTo("ok");
        cluster.node(full).kill();
        Path disk = cluster.directory(full);
        Disks.delete(disk);
        Files.createDirectory(disk);
        Disks.mount(disk, "96m");
        try {
            load.awaitMore(); // the others have a leader
            assertThat(cluster.node(other).ask("remove " + full)).isEqualTo("ok");
            assertThat(cluster.startAndWait("join", full, members)).isEqualTo("up");
            Member again = member(full);
            assertThat(cluster.node(other).ask("add " + again)).isEqualTo("ok");
            cluster.put(full, "joined", "1"); // a member is added before it serves
            assertThat(cluster.node(other).ask("transfer " + full)).isEqualTo("ok");
            Path ballast = disk.resolve("ballast");
            fill(ballast);
            await().atMost(PATIENCE.multipliedBy(2))
                    .until(() -> cluster.node(other).ask("status").contains(full + "=IMPAIRED")
                            || cluster.node(other).ask("status").contains(full + "=UNREACHABLE"));
            load.awaitMore();
            Files.delete(ballast);
            await().atMost(PATIENCE)
                    .until(() -> cluster.node(full).ask("put back 1").equals("HELD"));
            load.assertNothingLost(full);
            awaitEqualReplicas(ids);
        } finally {
            cluster.node(full).kill();
            Disks.unmount(disk);
        }
    }

    /** Writes until the disk is full. */
    private static void fill(Path ballast) {
        byte[] block = new byte[1 << 16];
        try (var out = Files.newOutputStream(ballast)) {
            while (true) {
                out.write(block);
            }
        } catch (java.io.IOException e) {
            assertThat(e).hasMessageContaining("No space");
        }
    }

    @Test
    @Tag("long")
    void readsEachOthersWritesEverywhere() {
        TreeMap<String, String> said = new TreeMap<>();
        for (int i = 0; i < 30; i++) {
            String by = ids.get(i % 3);
            cluster.put(by, "k", "" + i);
            for (String id : ids) {
                said.put(id, cluster.node(id).ask("get k LINEARIZABLE"));
            }
            assertThat(said.values()).containsOnly("" + i);
        }
    }
}
