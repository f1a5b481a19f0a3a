package io.concordcache.raft.lease;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.history.Recorder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/**
 * A deterministic simulation of members with {@link ReadLeases} on a minimal Raft. One seed drives log divergence and
 * truncation, elections, stale leaders, delayed and lost messages, pauses between any two steps of a read, partitions,
 * crashes and graceful restarts, messages that outlive their sender's run, snapshot installation, and clock drift of
 * one percent either way.
 *
 * <p>Each write stores its log index in a register, so log order is write order. A history is therefore linearizable if
 * and only if no read returns an uncommitted value, or an older index than any read or write of that register that
 * completed before it started. Both are checked at the end of each read. A stale read needs a read at the right moment,
 * so each acknowledgement of a write also checks that no node <i>would</i> now serve an older value.
 *
 * <p>The overridable methods are the steps of the protocol; each canary omits one.
 */
class LeaseSimulation {
    static final long LEASE_MILLIS = 100;

    static final long MILLI = 1_000_000;
    static final int KEYS = 2;
    /** A pseudo key that stands for all keys. */
    static final int ALL = KEYS;

    static final long CACHE = 1;
    static final Bytes[] KEY = {Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2})};

    /** A write: its key, its TTL on the replicated clock, and its commands. */
    record Written(int key, long lifeMillis, List<Command> commands) {}

    /** A log entry, with the time of the leader that appended it. */
    record Entry(int term, int key, long lifeMillis, List<Command> commands, long millis) {
        /** Returns the expiry time of the written value, if it is applied at this time of the replicated clock. */
        long deadline(long appliedMillis) {
            return lifeMillis == Expiry.NEVER ? Expiry.NEVER : appliedMillis + lifeMillis;
        }
    }

    /** A read in flight: its start time, and what had been observed by then. */
    record PendingRead(int key, int expected, long began) {}

    private record Event(long time, long number, Runnable action) implements Comparable<Event> {
        @Override
        public int compareTo(Event other) {
            int order = Long.compare(time, other.time);
            return order != 0 ? order : Long.compare(number, other.number);
        }
    }

    /** The operations as callers saw them, recorded on request for an external checker. */
    @Nullable
    Recorder recorder;

    final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    final List<SimulatedMember> members = new ArrayList<>();
    /** Per register, the highest index observed by a completed write or read. */
    final int[] shown = new int[KEYS];
    /** Entries as first committed, to check that reads return nothing else. */
    final List<Entry> committed = new ArrayList<>();

    long now;
    private long number;
    private int term;
    String violation = "";
    int leaseReads;
    int barrierReads;
    int acknowledged;
    int elections;
    int releases;

    LeaseSimulation(long seed) {
        this(seed, false);
    }

    LeaseSimulation(long seed, boolean alone) {
        random = new Random(seed * 0x9e37_79b9_7f4a_7c15L);
        int count = random.nextInt(4) == 0 ? 5 : 3;
        if (alone) {
            count = 1;
        }
        for (int i = 0; i < count; i++) {
            members.add(new SimulatedMember(this, i));
        }
    }

    // Protocol steps

    /** Returns a follower's match index as the leader uses it. */
    long matching(long known) {
        return known;
    }

    /** Returns whether a follower tracks entries before acknowledging them. */
    boolean looksAtEntries() {
        return true;
    }

    /** Notifies the leases of the leader's term. */
    void follows(ReadLeases leases, int of) {
        leases.onLeaderTerm(of);
    }

    /** Returns the commit index that a leader sends to followers. */
    int tells(int commit, long stable) {
        return (int) Math.min(commit, stable);
    }

    /** A member has just been elected. */
    void elected(SimulatedMember member) {}

    /** A new leader has applied its first entry. */
    void ready(SimulatedMember member) {}

    boolean mayRead(SimulatedMember member, int key, long at) {
        return member.leases.mayRead(CACHE, KEY[key], at);
    }

    boolean isSettled(SimulatedMember member, int key) {
        return member.leases.isSettled(CACHE, KEY[key], member.registers[key] == 0);
    }

    boolean asksAfterwards() {
        return false;
    }

    /** A member has installed a snapshot and is about to acknowledge it; it loads the state later. */
    void taken(ReadLeases leases) {
        leases.revoke();
    }

    /** Returns the leases that a member restores from a snapshot. */
    Map<String, Long> leasesOf(Map<String, Long> snapshot) {
        return snapshot;
    }

    /** Returns the commands that take effect when a member applies these. */
    List<Command> effective(List<Command> commands) {
        return commands;
    }

    /** For canaries: turns a release into one of all the leases of its member. */
    List<Command> releasingAllRuns(List<Command> commands) {
        for (SimulatedMember member : members) {
            if (commands.size() == 1
                    && commands.get(0) instanceof ControlCommand.RenewLease lease
                    && member.name().equals(lease.releasedHolder())) {
                return member.releasesOfAllRuns();
            }
        }
        return commands;
    }

    // Hooks for subclasses

    /** Runs the action once nothing relies on the lease of a member that is stopping. */
    void afterDelegatedLeases(SimulatedMember member, Runnable release) {
        release.run();
    }

    /** Records a violation if a node would now serve a value from before this acknowledged write. */
    void checkAcknowledged(int key, int index) {
        for (SimulatedMember member : members) {
            if (member.registers[key] < index && mayRead(member, key, member.clock()) && isSettled(member, key)) {
                wouldServe(member.name(), member.registers[key], index);
            }
        }
    }

    void wouldServe(String node, int found, int acknowledged) {
        violation = node + " would return " + found + " though " + acknowledged + " is acknowledged, at " + now;
    }

    long end() {
        return 2_500 * MILLI;
    }

    long faultsWithin() {
        return 160 * MILLI;
    }

    /** An entry is about to be appended to a member's log. */
    void appending(SimulatedMember member, int index, Entry entry) {}

    /** Returns the match index that a follower reports to the leader of this term. */
    int answers(SimulatedMember member, SimulatedMember leader, int of, int matched) {
        return matched;
    }

    /** Returns the leader's own limit on the stable index. */
    int stableHere(SimulatedMember member) {
        return member.applied;
    }

    /** A snapshot has replaced a member's log. */
    void replaced(SimulatedMember member, int last) {}

    void restarted(SimulatedMember member, boolean wasGraceful) {}

    boolean wantsLease(SimulatedMember member) {
        return true;
    }

    /** Returns a member's wall clock. */
    long millis(SimulatedMember member) {
        return 0;
    }

    Written writes(int key) {
        return new Written(
                key, Expiry.NEVER, List.of(new Command.Write(CACHE, KEY[key], Condition.ANY, Mutation.REMOVE)));
    }

    void reads(SimulatedMember member, int key) {
        member.read(key);
    }

    /** Returns whether a read's result agrees with the log. */
    boolean isCommitted(int key, int found) {
        return found <= committed.size() && committed.get(found - 1).key == key;
    }

    static long[] never() {
        long[] deadlines = new long[KEYS];
        Arrays.fill(deadlines, Expiry.NEVER);
        return deadlines;
    }

    /** Starts a read. */
    PendingRead asked(int key) {
        return new PendingRead(key, shown[key], now);
    }

    /** Completes a read. */
    void returned(String name, PendingRead asked, int found) {
        int expected = asked.expected;
        if (found < expected) {
            violation = name + " returned " + found + " though " + expected + " had been shown, at " + now;
        }
        if (found > 0 && !isCommitted(asked.key, found)) {
            violation = name + " returned " + found + ", which is not committed, at " + now;
        }
        shown[asked.key] = Math.max(shown[asked.key], found);
    }

    void at(long time, Runnable action) {
        events.add(new Event(time, number++, action));
    }

    /**
     * Sends a message unless the processes are partitioned. It may be delayed, and is lost if the receiver has crashed.
     */
    void message(SimulatedMember from, SimulatedMember to, Runnable action) {
        if (from.isCut() || to.isCut() || random.nextInt(50) == 0) {
            return;
        }
        long delay = random.nextInt(20) == 0 ? random.nextInt((int) (40 * MILLI)) : random.nextInt((int) MILLI);
        int of = to.incarnation;
        to.at(now + delay, () -> {
            if (!to.isCut() && to.incarnation == of) {
                action.run();
            }
        });
    }

    long pause() {
        return switch (random.nextInt(6)) {
            case 0 -> random.nextInt((int) (60 * MILLI));
            case 1, 2 -> random.nextInt((int) (2 * MILLI));
            default -> 0;
        };
    }

    SimulatedMember any() {
        return members.get(random.nextInt(members.size()));
    }

    SimulatedMember leader() {
        SimulatedMember newest = members.get(0);
        for (SimulatedMember member : members) {
            if (member.leads > newest.leads) {
                newest = member;
            }
        }
        return newest;
    }

    /** A member wins if a quorum can reach it and its log is at least as up to date as theirs. */
    void elect() {
        SimulatedMember candidate = any();
        if (candidate.isCut() || candidate.isPaused()) {
            return;
        }
        List<SimulatedMember> voters = new ArrayList<>();
        for (SimulatedMember member : members) {
            if (!member.isCut() && !member.isPaused() && isUpToDate(candidate, member)) {
                voters.add(member);
            }
        }
        if (voters.size() <= members.size() / 2 || !voters.contains(candidate)) {
            return;
        }
        term++;
        elections++;
        for (SimulatedMember voter : voters) {
            voter.currentTerm = term;
            voter.leads = 0;
        }
        candidate.lead(term);
    }

    private static boolean isUpToDate(SimulatedMember candidate, SimulatedMember voter) {
        int mine = candidate.log.isEmpty() ? 0 : candidate.log.get(candidate.log.size() - 1).term;
        int its = voter.log.isEmpty() ? 0 : voter.log.get(voter.log.size() - 1).term;
        return mine > its || (mine == its && candidate.log.size() >= voter.log.size());
    }

    private void write() {
        for (SimulatedMember member : members) {
            if (member.leads > 0) {
                Written written = writes(random.nextInt(KEYS));
                member.at(now, () -> member.propose(written));
            }
        }
        at(now + random.nextInt((int) (12 * MILLI)), this::write);
    }

    private void read() {
        SimulatedMember member = any();
        int key = random.nextInt(KEYS);
        if (!member.isPaused()) {
            reads(member, key);
        }
        at(now + random.nextInt((int) (2 * MILLI)), this::read);
    }

    private void fault() {
        SimulatedMember member = random.nextBoolean() ? any() : leader();
        switch (random.nextInt(11)) {
            case 0, 1, 2 -> member.pausedUntil = now + random.nextInt((int) (250 * MILLI));
            case 3, 4, 5 -> member.cutUntil = now + random.nextInt((int) (300 * MILLI));
            case 6 -> member.restart(false);
            case 7 -> any().snapshot();
            case 8 -> member.install(leader());
            default -> member.at(now, member::stopGracefully);
        }
        if (random.nextInt(10) < 7) {
            at(now + random.nextInt((int) (60 * MILLI)), this::elect);
        }
        at(now + random.nextInt((int) faultsWithin()), this::fault);
    }

    /** Runs to the end or the first violation; returns the violation, or an empty string. */
    String run() {
        term = 1;
        members.get(0).lead(1);
        members.forEach(SimulatedMember::renew);
        at(5 * MILLI, this::write);
        at(5 * MILLI, this::read);
        at(100 * MILLI, this::fault);
        runUntil(end());
        return violation;
    }

    /** Also simulates a pause in the middle of a step, during which everything else continues. */
    void runUntil(long time) {
        while (now < time && violation.isEmpty()) {
            Event event = events.poll();
            if (event == null) {
                break;
            }
            now = Math.max(now, event.time);
            event.action.run();
        }
    }
}
