package io.concordcache.faults;

import io.concordcache.faults.FaultInjector.Injected;
import io.concordcache.faults.FaultInjector.ViolationException;
import io.concordcache.raft.cluster.Child;
import io.concordcache.raft.cluster.Commands;
import io.concordcache.raft.cluster.Disks;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Injects compound faults, whose individual steps the cluster must each survive. Not thread-safe. */
final class CompoundFaults {
    private static final int ALWAYS = 1_000;
    private static final long DISK_MILLIS = 300;
    /** Longer than the leader's timeout for a follower's response. */
    private static final long STAND_MILLIS = 2_000;

    private static final long RECALL_SECONDS = 60;
    private static final String SNAPSHOT_TAKEN = "snapshot of the leader";

    /** Enough entries to make a snapshot slow to load. */
    private static final int GROWN = 40_000;

    private static final int GROWN_BYTES = 50;
    /** The values in one log entry; two such entries do not fit into a segment. */
    private static final int BURST = 28;

    private static final int BURST_BYTES = 100_000;
    /** Less than the minimum remaining time of a long lease. */
    private static final long SHORTEN_MILLIS = 9_000;

    private static final long LOOK_MILLIS = 250;
    private static final long READ_MILLIS = 3_000;
    private static final int READERS = 16;

    private static final List<Integer> MBITS = List.of(5, 20, 100);
    private static final int MISSED_VALUES = 4;
    private static final int LARGEST_BYTES = 1_200_000;
    private static final int LARGE_BYTES = 100_000;
    private static final long CATCH_UP_SECONDS = 30;

    private static final int NEAR_THE_LIMIT_BYTES = 2_900_000;
    private static final List<String> LIMITS = List.of("256KB", "4095KB");

    /** The time within which a client must abandon an unresponsive member. */
    private static final long FEED_MILLIS = 4_000;

    private static final long FEED_WRITE_MILLIS = 4_000;

    private final NodeProcesses nodes;
    private final FaultInjector injector;

    CompoundFaults(NodeProcesses nodes, FaultInjector injector) {
        this.nodes = nodes;
        this.injector = injector;
    }

    // Two members at once, and then the leader

    /** Starts a disk fault. */
    private interface DiskFault {
        void begins(FailingDisk disk) throws IOException;
    }

    Injected awayAndDisk(Fault fault) throws IOException {
        return away(
                fault.at(),
                disk -> disk.fail(FailingDisk.Error.EIO, ALWAYS),
                DISK_MILLIS + (long) (fault.strength() * DISK_MILLIS),
                fault.strength() < 0.5);
    }

    Injected awayAndStall(Fault fault) throws IOException {
        return away(
                fault.at(), FailingDisk::blockLogWrites, STAND_MILLIS + (long) (fault.strength() * STAND_MILLIS), true);
    }

    /** Acknowledged writes must survive when the stopped members return and the leader does not. */
    private Injected away(int at, DiskFault bad, long millis, boolean kills) throws IOException {
        String leader = injector.leader();
        List<String> others = new ArrayList<>(nodes.membersBut(leader));
        Collections.rotate(others, at);
        List<String> away = others.subList(0, others.size() / 2);
        List<String> followers = others.subList(others.size() / 2, others.size());
        away.forEach(this::end);
        FaultInjector.await("writes without " + away, RECALL_SECONDS, () -> ok(leader, "fill 1 1"));
        long began = System.nanoTime();
        for (String id : followers) {
            bad.begins(nodes.failingDisk(id));
        }
        FaultInjector.pause(millis);
        if (kills) {
            followers.forEach(nodes::kill);
        }
        nodes.kill(leader);
        int hit = 0;
        for (String id : followers) {
            hit += nodes.failingDisk(id).heal();
        }
        List<String> ended = new ArrayList<>(away);
        ended.addAll(kills ? followers : List.of());
        injector.restart(ended);
        long healed = System.nanoTime(); // another member leads now, so the old leader's log no longer matters
        CompletableFuture<String> back = nodes.start(leader);
        for (String id : nodes.membersBut(leader)) {
            readWrittenSince(id, began);
        }
        FaultInjector.awaitUp(leader, back);
        return new Injected(
                String.join(" ", away) + ", " + String.join(" ", followers) + ", " + leader,
                healed,
                hit + " writes hit, " + (kills ? "then killed" : "it restarted itself"));
    }

    /** Shuts a member down gracefully, which releases its lease. */
    private void end(String id) {
        String said = nodes.ask(id, "stop");
        if (!said.equals("ok")) {
            throw new ViolationException("the workers of " + id + " did not stop: " + said);
        }
        nodes.end(id);
    }

    private String ok(String id, String command) {
        return nodes.isAlive(id) && nodes.ask(id, command).startsWith("ok") ? "ok" : null;
    }

    /** Reads the keys written since this time, one after the other. Their number grows with time, so the timeout does too. */
    private void readWrittenSince(String id, long since) {
        long seconds = RECALL_SECONDS + 2 * TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - since);
        FaultInjector.await(id + " reads what was written before", seconds, () -> {
            String said = nodes.isAlive(id) ? Child.await(nodes.begin(id, "recall " + since), seconds) : "ended";
            return said.equals("ok") ? said : null;
        });
    }

    // Loss of a majority

    /** The survivors have all acknowledged writes: the last member is lost only once every write needed them. */
    Injected loseMajority(String left) throws IOException {
        List<String> lost = new ArrayList<>(nodes.membersBut(left));
        int minority = (nodes.members().size() - 1) / 2;
        while (lost.size() > nodes.members().size() - minority) {
            lost.remove(0);
        }
        lost.subList(0, minority).forEach(this::lose);
        FaultInjector.await("writes without " + lost.subList(0, minority), RECALL_SECONDS, () -> ok(left, "fill 1 1"));
        lost.subList(minority, lost.size()).forEach(this::lose);
        List<CompletableFuture<String>> starts = lost.stream().map(nodes::start).toList();
        long began = System.nanoTime();
        List<String> with =
                nodes.members().stream().filter(id -> !lost.contains(id)).toList();
        // Only the member with the longest log accepts the command.
        FaultInjector.await(
                with + " recover without " + lost,
                RECALL_SECONDS,
                () -> with.stream()
                        .map(id -> ok(id, "recover"))
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null));
        // A replacement with a new name is not in the survivors' configured list, so it is told to join again.
        List<String> unlisted = new ArrayList<>();
        for (int i = 0; i < lost.size(); i++) {
            String id = lost.get(i);
            boolean isRenamed = !nodes.member(id).id().equals(id);
            if (isRenamed && FaultInjector.startResult(starts.get(i)).contains("start it with join")) {
                unlisted.add(id);
            } else {
                FaultInjector.awaitUp(id, starts.get(i));
            }
        }
        for (String id : unlisted) {
            lose(id);
            injector.join(id, with.get(0));
        }
        return new Injected(String.join(" ", lost), began, unlisted.isEmpty() ? "" : "added again: " + unlisted);
    }

    private void lose(String id) {
        nodes.kill(id);
        try {
            Disks.delete(nodes.data(id));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Voters with a disk stay members, so this needs a recovery. It loses nothing: the last quorum included the survivor. */
    Injected scale(String left) throws IOException {
        List<String> others = nodes.membersBut(left);
        for (String id : others) {
            end(id);
            FaultInjector.await(id + " ends", RECALL_SECONDS, () -> nodes.isAlive(id) ? null : "ended");
            if (others.indexOf(id) < others.size() / 2) {
                FaultInjector.await("writes without " + id, RECALL_SECONDS, () -> ok(left, "fill 1 1"));
            }
            Disks.delete(nodes.data(id));
        }
        FaultInjector.await("writes on " + left + " alone", RECALL_SECONDS, () -> {
            String unused = nodes.ask(left, "recover");
            return ok(left, "fill 1 1");
        });
        return new Injected(String.join(" ", others), injector.restart(others), "");
    }

    // Leases

    /** The member holds a lease and its old state while it receives a snapshot. */
    Injected snapshotUnderLease(String id, Fault fault) throws IOException {
        String leader = injector.leader();
        String cache = "grown-" + fault.number();
        String grown = nodes.ask(leader, "grow " + cache + " " + GROWN + " " + GROWN_BYTES);
        nodes.all().forEach(other -> nodes.ask(other, "burst 1 1")); // then each knows the cache
        int taken = nodes.logged(SNAPSHOT_TAKEN);
        boolean stops = fault.at() % 2 == 0;
        List<FaultInjector.Link> links = FaultInjector.links(List.of(id), nodes.membersBut(id));
        injector.cut(links); // otherwise the missing entries may be buffered in its sockets
        if (stops) {
            nodes.signal(id, "STOP");
        }
        boolean isShort = purgeLog(leader, id);
        // Several readers, because some block on requests that were in flight when the fault began.
        List<CompletableFuture<String>> reads = IntStream.range(0, READERS)
                .mapToObj(i -> nodes.begin(id, "read " + READ_MILLIS + " " + i + " " + READERS))
                .toList();
        injector.heal(links);
        if (stops) {
            nodes.signal(id, "CONT");
        }
        long healed = System.nanoTime();
        long read = reads.stream()
                .map(CompletableFuture::join)
                .filter(said -> said.startsWith("ok "))
                .mapToLong(said -> Long.parseLong(said.substring(3)))
                .sum();
        FaultInjector.await(
                "the cache " + cache + " is destroyed", RECALL_SECONDS, () -> ok(leader, "destroy " + cache));
        return new Injected(
                id,
                healed,
                (stops ? "partitioned and stopped, " : "partitioned, ")
                        + (nodes.logged(SNAPSHOT_TAKEN) > taken ? "installed a snapshot" : "installed no snapshot")
                        + (isShort ? "" : ", the log was not purged within the timeout")
                        + (grown.equals("ok") ? "" : ", " + grown)
                        + ", " + read + " reads");
    }

    /** Writes until the leader has purged entries that the member needs, even if the writes cannot be acknowledged. */
    private boolean purgeLog(String leader, String without) {
        List<String> writers =
                nodes.all().stream().filter(other -> !other.equals(without)).toList();
        Map<String, CompletableFuture<String>> asked = new HashMap<>();
        long needed =
                FileCorruptor.segmentStartIndexes(nodes.data(leader)).max().orElse(0);
        long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(SHORTEN_MILLIS);
        while (FileCorruptor.segmentStartIndexes(nodes.data(leader)).anyMatch(begins -> begins <= needed)) {
            if (System.nanoTime() - end >= 0) {
                return false;
            }
            for (String writer : writers) {
                resendWhenDone(asked, writer, "burst " + BURST + " " + BURST_BYTES);
            }
            resendWhenDone(asked, leader, "snapshot " + nodes.member(leader).id());
            FaultInjector.pause(LOOK_MILLIS);
        }
        return true;
    }

    /** Sends the command again once the previous one has completed. */
    private void resendWhenDone(Map<String, CompletableFuture<String>> asked, String id, String command) {
        asked.compute(id + command, (key, last) -> last == null || last.isDone() ? nodes.begin(id, command) : last);
    }

    // Large values

    /** A member must catch up over throttled links while large values are written and read. */
    Injected narrow(String id, Fault fault) throws IOException {
        int mbits = MBITS.get(fault.at() % MBITS.size());
        int size = LARGE_BYTES + (int) (fault.strength() * (LARGEST_BYTES - LARGE_BYTES));
        boolean isAll = fault.at() / MBITS.size() % 2 == 0;
        String leader = injector.leader();
        end(id);
        String missed = nodes.ask(leader, "large " + MISSED_VALUES + " " + size);
        List<String> narrow = isAll ? nodes.members() : List.of(id);
        narrow.forEach(each -> limitBandwidth(each, mbits));
        long began = System.nanoTime();
        String large;
        try {
            injector.restart(List.of(id));
            CompletableFuture<String> more = nodes.begin(nodes.clients().get(0), "large 2 " + size);
            FaultInjector.await(
                    id + " catches up through " + mbits + " Mbit/s with values of " + size + " bytes",
                    CATCH_UP_SECONDS,
                    () -> ok(id, "probe"));
            large = more.join();
        } finally {
            narrow.forEach(each -> limitBandwidth(each, 0));
        }
        readWrittenSince(id, began);
        return new Injected(
                isAll ? "all" : id, System.nanoTime(), mbits + " Mbit/s, " + size + " bytes: " + missed + ", " + large);
    }

    /** Limits a member's bandwidth in both directions; 0 removes the limit. */
    private void limitBandwidth(String id, int mbits) {
        List<String> queue = mbits == 0
                ? List.of("root")
                : List.of("root", "tbf", "rate", mbits + "mbit", "burst", "64kb", "latency", "200ms");
        String verb = mbits == 0 ? "del" : "add";
        on(nodes.network().in(nodes.host(id)), verb, "eth0", queue);
        on(nodes.network().inBridgeNamespace(), verb, "m" + nodes.host(id), queue);
    }

    private static void on(List<String> host, String verb, String device, List<String> queue) {
        List<String> command = new ArrayList<>(host);
        command.addAll(List.of("tc", "qdisc", verb, "dev", device));
        command.addAll(queue);
        Commands.run(command);
    }

    // Settings

    /** Changes the maximum log entry size member by member, first down and then up. */
    Injected limits() {
        long began = System.nanoTime();
        long healed = began;
        for (String limit : LIMITS) {
            for (String id : nodes.members()) {
                nodes.members().forEach(this::writeLarge);
                nodes.set(id, "limits.log-entry", limit);
                nodes.kill(id);
                healed = injector.restart(List.of(id));
            }
        }
        for (String id : nodes.members()) {
            FaultInjector.await(
                    id + " writes a value of " + NEAR_THE_LIMIT_BYTES + " bytes when all have the same limit again",
                    RECALL_SECONDS,
                    () -> writeLarge(id).equals("ok 1") ? "" : null);
            readWrittenSince(id, began);
        }
        return new Injected("all", healed, String.join(", ", LIMITS));
    }

    /** A leader with a lower limit may refuse it. */
    private String writeLarge(String id) {
        return nodes.ask(id, "large 1 " + NEAR_THE_LIMIT_BYTES);
    }

    // Clients

    /** Partitions clients from all followers. Their writes must continue, whichever member serves their change feed. */
    Injected cutFeed() {
        String heir = nodes.membersBut(injector.leader()).get(0); // clients stick to the member that last responded
        FaultInjector.await(heir + " leads", RECALL_SECONDS, () -> {
            String unused = nodes.ask(
                    nodes.clients().get(0), "transfer " + nodes.member(heir).id());
            return injector.leader().equals(heir) ? heir : null;
        });
        List<FaultInjector.Link> links = FaultInjector.links(nodes.clients(), nodes.membersBut(heir));
        injector.cut(links);
        try {
            FaultInjector.pause(FEED_MILLIS);
            long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(FEED_WRITE_MILLIS);
            List<String> said = new ArrayList<>();
            for (String client : nodes.clients()) {
                while (ok(client, "fill 1 1") == null) {
                    said.add(client);
                    if (System.nanoTime() - end >= 0) {
                        throw new ViolationException(client + " cannot write " + (FEED_MILLIS + FEED_WRITE_MILLIS)
                                + " ms after all members but the leader became unreachable");
                    }
                }
            }
            return new Injected(
                    String.join(" ", nodes.clients()),
                    System.nanoTime(),
                    said.isEmpty() ? "" : "late: " + String.join(" ", said));
        } finally {
            injector.heal(links);
        }
    }
}
