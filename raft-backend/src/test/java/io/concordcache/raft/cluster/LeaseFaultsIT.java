package io.concordcache.raft.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.concordcache.raft.fuzz.Seeds;
import io.concordcache.raft.history.Checker;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.history.Rules;
import io.concordcache.raft.history.Verdict;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Lease reads and writes stay linearizable while member processes are paused, partitioned and killed. */
@Timeout(600)
class LeaseFaultsIT extends FaultsFixture {
    private static final long ROUND_MILLIS = 8000;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final Random random = new Random(Seeds.of("concord.faults.seed", 1));
    private int written = 1;

    @BeforeEach
    void writeRegisters() {
        ids.forEach(id -> cluster.put(id, id, "0"));
    }

    /** All members' observations of the registers. Each member writes one register. */
    private final class History {
        private final Map<String, List<Register>> registers = new TreeMap<>();
        private final Map<String, Long> reads = new TreeMap<>();
        private final List<Op> ops = new ArrayList<>();
        private final Set<String> writersKilled = new TreeSet<>();
        private long writes;
        private final List<CompletableFuture<?>> open = new ArrayList<>();

        void begin(String level) {
            for (String id : ids) {
                String keys = String.join(",", ids);
                open.add(cluster.node(id)
                        .begin("reads " + keys + " " + ROUND_MILLIS + " " + level)
                        .thenAccept(said -> seen(id, said)));
                open.add(cluster.node(id)
                        .begin("writes " + id + " " + written + " " + ROUND_MILLIS)
                        .thenAccept(said -> wrote(id, said)));
            }
            written += 1_000_000;
        }

        private synchronized void seen(String by, String said) {
            String[] each = said.split(";");
            for (int i = 0; i < each.length && each.length == ids.size(); i++) {
                add(ids.get(i), each[i]);
                ops.addAll(Register.parse(each[i]).reads(by, ids.get(i)));
                reads.merge(by, Register.parse(each[i]).calls(), Long::sum);
            }
        }

        private synchronized void wrote(String key, String said) {
            add(key, said);
            if (said.equals("ended")) {
                writersKilled.add(key);
            } else {
                List<Op> attempts = Register.parse(said).writes(key, key);
                // Without a quorum, attempts fail at once, by the thousand.
                writes += attempts.stream()
                        .filter(op -> op.outcome() == Op.Outcome.OK)
                        .count();
                ops.addAll(attempts);
            }
        }

        private synchronized void add(String key, String said) {
            if (!said.equals("ended")) { // it was killed
                registers.computeIfAbsent(key, unused -> new ArrayList<>()).add(Register.parse(said));
            }
        }

        void end() throws Exception {
            CompletableFuture.allOf(open.toArray(CompletableFuture<?>[]::new))
                    .get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }

        /** Runs the generic history checker. A killed member's writes are inferred from the reads that saw them. */
        Verdict verdict() {
            List<Op> all = new ArrayList<>(ops);
            for (String key : writersKilled) {
                Set<String> unknown = new TreeSet<>();
                ops.stream()
                        .filter(op -> op.key().equals(key)
                                && op.found() != null
                                && !op.found().isEmpty())
                        .forEach(op -> unknown.add(op.found()));
                unknown.removeAll(ops.stream()
                        .filter(op -> op.key().equals(key))
                        .map(Op::value)
                        .collect(Collectors.toSet()));
                unknown.forEach(value ->
                        all.add(Op.begun(key, Op.Kind.PUT, key, Long.MIN_VALUE).with("value", value)));
            }
            return Checker.check(all, Rules.STRICT);
        }

        List<String> violations() {
            List<String> all = new ArrayList<>();
            registers.forEach((key, of) -> all.addAll(Register.violations(of)));
            return all;
        }
    }

    private void pause(int millis) {
        await().pollDelay(Duration.ofMillis(millis)).until(() -> true);
    }

    private String any() {
        return random.nextBoolean() ? cluster.leader() : ids.get(random.nextInt(ids.size()));
    }

    private void stopForAWhile(String id) {
        cluster.node(id).signal("STOP");
        pause(200 + random.nextInt(2200));
        cluster.node(id).signal("CONT");
    }

    private void cutForAWhile(String id) {
        network.cut(id);
        pause(200 + random.nextInt(2200));
        network.heal(id);
    }

    private void killAndStart(String id) {
        cluster.node(id).kill();
        pause(random.nextInt(500));
        assertThat(cluster.startAndWait("member", id, members)).isEqualTo("up");
    }

    @Test
    @Tag("long")
    void everyReadIsLinearizableWhateverHappensToMembers() throws Exception {
        History history = new History();
        int rounds = Integer.getInteger("concord.faults.rounds", 2);
        for (int round = 0; round < rounds; round++) {
            history.begin("LINEARIZABLE");
            pause(1000);
            String first = any();
            stopForAWhile(first);
            cutForAWhile(any());
            if (round % 2 == 1) {
                killAndStart(any());
            }
            history.end();
        }
        System.out.println("reads by member: " + history.reads + ", writes: " + history.writes);
        assertThat(history.violations()).isEmpty();
        assertThat(history.verdict()).isEqualTo(Verdict.OK);
        assertThat(history.reads).containsOnlyKeys(ids);
        // Quorum reads are about as slow as writes, so this shows that leases were used.
        assertThat(history.reads.values().stream().mapToLong(Long::longValue).sum())
                .isGreaterThan(30 * history.writes);
        assertThat(history.writes).isPositive();
    }

    /** Canary: a paused member reads its replica without a lease. */
    @Test
    @Tag("long")
    @Tag("canary")
    void withoutALeaseStaleReadsAreDetected() throws Exception {
        History history = new History();
        history.begin("EVENTUAL");
        pause(1000);
        stopForAWhile(cluster.others(cluster.leader()).get(0));
        cutForAWhile(cluster.others(cluster.leader()).get(0));
        history.end();
        assertThat(history.violations()).isNotEmpty();
        assertThat(history.verdict().isViolation()).isTrue();
        System.out.println(history.verdict());
    }

    /** Takes the best of three attempts, since a busy machine also delays writes. */
    @Test
    void anUnreachableMemberDelaysWritesNoLongerThanItsLease() throws Exception {
        Duration bound = Duration.ofMillis(1500);
        Duration shortest = PATIENCE;
        for (int i = 1; i <= 3 && shortest.compareTo(bound) >= 0; i++) {
            String gone = cluster.others(cluster.leader()).get(0);
            String stays = cluster.others(gone).get(0);
            // Reading until now ensures that it holds a lease.
            assertThat(cluster.node(gone).ask("reads x 1500 LINEARIZABLE")).isNotEqualTo("ended");
            cluster.node(gone).kill();
            long began = System.nanoTime();
            cluster.put(stays, "x", "" + i);
            Duration took = Duration.ofNanos(System.nanoTime() - began);
            shortest = took.compareTo(shortest) < 0 ? took : shortest;
            assertThat(cluster.node(stays).ask("get x LINEARIZABLE")).isEqualTo("" + i);
            assertThat(cluster.startAndWait("member", gone, members)).isEqualTo("up");
        }
        assertThat(shortest).isLessThan(bound);
    }
}
