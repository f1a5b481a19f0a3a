package io.concordcache.raft.lease;

import io.concordcache.raft.core.Bytes;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.Condition;
import io.concordcache.raft.core.Expiry;
import io.concordcache.raft.core.Mutation;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.history.Recorder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.TreeMap;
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

    private static final long MICRO = 1_000;
    static final long MILLI = 1_000_000;
    static final int KEYS = 2;
    /** A pseudo key that stands for all keys. */
    static final int ALL = KEYS;

    static final long CACHE = 1;
    static final Bytes[] KEY = {Bytes.wrap(new byte[] {1}), Bytes.wrap(new byte[] {2})};
    private static final List<Command> NOTHING = List.of();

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

    private final Random random;
    private final PriorityQueue<Event> events = new PriorityQueue<>();
    final List<Member> members = new ArrayList<>();
    /** Per register, the highest index observed by a completed write or read. */
    private final int[] shown = new int[KEYS];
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
            members.add(new Member(i));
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
    void elected(Member member) {}

    /** A new leader has applied its first entry. */
    void ready(Member member) {}

    boolean mayRead(Member member, int key, long at) {
        return member.leases.mayRead(CACHE, KEY[key], at);
    }

    boolean isSettled(Member member, int key) {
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
        for (Member member : members) {
            if (commands.size() == 1
                    && commands.get(0) instanceof Command.RenewLease lease
                    && member.name().equals(lease.releasedHolder())) {
                return member.releasesOfAllRuns();
            }
        }
        return commands;
    }

    // Hooks for subclasses

    /** Runs the action once nothing relies on the lease of a member that is stopping. */
    void afterDelegatedLeases(Member member, Runnable release) {
        release.run();
    }

    /** Records a violation if a node would now serve a value from before this acknowledged write. */
    void checkAcknowledged(int key, int index) {
        for (Member member : members) {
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
    void appending(Member member, int index, Entry entry) {}

    /** Returns the match index that a follower reports to the leader of this term. */
    int answers(Member member, Member leader, int of, int matched) {
        return matched;
    }

    /** Returns the leader's own limit on the stable index. */
    int stableHere(Member member) {
        return member.applied;
    }

    /** A snapshot has replaced a member's log. */
    void replaced(Member member, int last) {}

    void restarted(Member member, boolean wasGraceful) {}

    boolean wantsLease(Member member) {
        return true;
    }

    /** Returns a member's wall clock. */
    long millis(Member member) {
        return 0;
    }

    Written writes(int key) {
        return new Written(
                key, Expiry.NEVER, List.of(new Command.Write(CACHE, KEY[key], Condition.ANY, Mutation.REMOVE)));
    }

    void reads(Member member, int key) {
        member.read(key);
    }

    /** Returns whether a read's result agrees with the log. */
    boolean isCommitted(int key, int found) {
        return found <= committed.size() && committed.get(found - 1).key == key;
    }

    final class Member {
        final int id;
        private final double rate = 1 + (random.nextDouble() * 2 - 1) * ReadLeases.RATE_BOUND;
        private final long offset = random.nextLong() >> 2;
        final List<Entry> log = new ArrayList<>();
        ReadLeases leases;
        int currentTerm;
        /** The term in which it believes itself leader, 0 for none. */
        int leads;

        private int[] match = new int[0];
        private int[] sentUpTo = new int[0];
        int commit;
        int applied;
        int[] registers = new int[KEYS];
        /** The registers' expiry times on the replicated clock. */
        long[] deadlines = never();

        private long millis;
        private int incarnation;
        /** A restart may change the setting. */
        private long leaseMillis = LEASE_MILLIS;

        /** The last lease request of each run, by its incarnation. */
        final Map<Integer, Command.RenewLease> lastRequests = new TreeMap<>();

        boolean isStopping;
        private long pausedUntil;
        long cutUntil;
        private boolean applying;
        /** Whether a snapshot was installed but its state is not loaded yet. */
        private boolean loading;

        private final List<int[]> waiting = new ArrayList<>();

        private int snapshotIndex;
        private int[] snapshotRegisters = new int[KEYS];
        private long[] snapshotDeadlines = never();
        private long snapshotMillis;
        private Map<String, Long> snapshotHolders = Map.of();

        Member(int id) {
            this.id = id;
            leases = new ReadLeases(name(), random.nextInt());
        }

        String name() {
            return "m" + id;
        }

        long clock() {
            return offset + (long) (rate * now);
        }

        boolean isCut() {
            return cutUntil > now;
        }

        boolean isPaused() {
            return pausedUntil > now;
        }

        /** Schedules an action of this process. A pause delays it, and a crash cancels it. */
        void at(long time, Runnable action) {
            int of = incarnation;
            LeaseSimulation.this.at(time, () -> {
                if (incarnation != of) {
                    return;
                }
                if (isPaused()) {
                    at(pausedUntil, action);
                } else {
                    action.run();
                }
            });
        }

        // Raft

        void lead(int of) {
            leads = of;
            currentTerm = of;
            match = new int[members.size()];
            sentUpTo = new int[members.size()];
            Arrays.fill(sentUpTo, -1);
            add(new Written(-1, Expiry.NEVER, NOTHING));
            elected(this);
            beat(of);
        }

        private void beat(int of) {
            if (leads == of) {
                stabilize();
                Arrays.fill(sentUpTo, -1);
                sendAll();
                at(now + 20 * MILLI, () -> beat(of));
            }
        }

        private void add(Written written) {
            Entry entry = new Entry(
                    leads, written.key, written.lifeMillis, written.commands, LeaseSimulation.this.millis(this));
            appending(this, log.size() + 1, entry);
            log.add(entry);
        }

        void propose(Written written) {
            if (leads == 0) {
                return;
            }
            add(written);
            int key = written.key;
            if (key >= 0) {
                int number = recorder == null
                        ? 0
                        : recorder.begin(
                                Op.begun(name(), Op.Kind.PUT, "k" + key, now).with("value", log.size() + "." + leads));
                waiting.add(new int[] {log.size(), key, leads, number});
            }
            sendAll();
        }

        private void sendAll() {
            for (Member other : members) {
                if (other != this) {
                    send(other);
                }
            }
            if (members.size() == 1) {
                matched(this, leads, log.size());
            }
        }

        private void send(Member other) {
            int previous = Math.min(log.size(), Math.max(match[other.id], sentUpTo[other.id]));
            List<Entry> entries = List.copyOf(log.subList(previous, log.size()));
            int previousTerm = previous == 0 ? 0 : log.get(previous - 1).term;
            int told = tells(commit, leases.stable());
            int of = leads;
            sentUpTo[other.id] = log.size();
            message(this, other, () -> other.append(this, of, previous, previousTerm, entries, told));
        }

        private void append(
                Member from, int of, int previous, int previousTerm, List<Entry> entries, int leaderCommit) {
            if (of < currentTerm) {
                message(this, from, () -> from.deposed(currentTerm));
                return;
            }
            currentTerm = of;
            leads = 0;
            follows(leases, of);
            if (previous > log.size() || (previous > 0 && log.get(previous - 1).term != previousTerm)) {
                message(this, from, () -> from.mismatch(this, of));
                return;
            }
            for (int i = 0; i < entries.size(); i++) {
                int index = previous + i + 1;
                if (index <= log.size() && log.get(index - 1).term == entries.get(i).term) {
                    continue;
                }
                while (log.size() >= index) {
                    log.remove(log.size() - 1);
                }
                if (looksAtEntries()) {
                    leases.appending(index, entries.get(i).commands);
                }
                LeaseSimulation.this.appending(this, index, entries.get(i));
                log.add(entries.get(i));
            }
            int matched = previous + entries.size();
            int told = Math.min(leaderCommit, matched);
            leases.advanceStable(told);
            acknowledge();
            commit = Math.max(commit, told);
            apply();
            int said = answers(this, from, of, matched);
            message(this, from, () -> from.matched(this, of, said));
        }

        private void deposed(int by) {
            if (by > currentTerm) {
                currentTerm = by;
                leads = 0;
            }
        }

        private void mismatch(Member other, int of) {
            if (leads == of) {
                // Resends the whole log instead of backtracking step by step.
                match[other.id] = 0;
                sentUpTo[other.id] = -1;
            }
        }

        void matched(Member other, int of, int upTo) {
            if (leads != of) {
                return;
            }
            match[other.id] = Math.max(match[other.id], upTo);
            int[] sorted = match.clone();
            sorted[id] = log.size();
            Arrays.sort(sorted);
            int majority = sorted[(members.size() - 1) / 2];
            if (majority > commit && log.get(majority - 1).term == of) {
                commit = majority;
                for (int i = committed.size(); i < commit; i++) {
                    committed.add(log.get(i));
                }
                apply();
            }
            stabilize();
        }

        void stabilize() {
            if (leads > 0) {
                long before = leases.stable();
                long after = leases.stabilize(
                        stableHere(this), clock(), name -> matching(match[Integer.parseInt(name.substring(1))]));
                if (after > before) {
                    acknowledge();
                    if (random.nextInt(3) > 0) {
                        Arrays.fill(sentUpTo, -1);
                        sendAll();
                    }
                }
            }
        }

        /** Acknowledges the writes that are stable. */
        private void acknowledge() {
            waiting.removeIf(write -> {
                if (write[0] > leases.stable()) {
                    return false;
                }
                if (write[0] <= log.size() && log.get(write[0] - 1).term == write[2]) {
                    acknowledged++;
                    if (recorder != null) {
                        recorder.set(write[3], recorder.get(write[3]).ended(now, Op.Outcome.OK));
                    }
                    for (int key = 0; key < KEYS; key++) {
                        if (write[1] == key || write[1] == ALL) {
                            shown[key] = Math.max(shown[key], write[0]);
                            if (recorder == null) { // otherwise the external checker must find the stale reads
                                checkAcknowledged(key, write[0]);
                            }
                        }
                    }
                }
                return true;
            });
        }

        private void apply() {
            if (!applying && !loading && applied < commit) {
                applying = true;
                at(now + random.nextInt(1 + (int) (300 * MICRO)), () -> {
                    applying = false;
                    for (int i = random.nextInt(4); i >= 0 && !loading && applied < commit; i--) {
                        applyNext();
                    }
                    stabilize();
                    apply();
                });
            }
        }

        private void applyNext() {
            int index = applied + 1;
            Entry entry = log.get(applied);
            millis = Math.max(millis, entry.millis);
            leases.applying(index, entry.commands, Arrays.stream(deadlines).anyMatch(deadline -> deadline <= millis));
            for (int key = 0; key < KEYS; key++) {
                if (entry.key == key || entry.key == ALL) {
                    registers[key] = index;
                    deadlines[key] = entry.deadline(millis);
                } else if (deadlines[key] <= millis) {
                    registers[key] = index; // the key is absent from now on
                    deadlines[key] = Expiry.NEVER;
                }
            }
            leases.applied(index, effective(entry.commands), clock());
            applied = index;
            if (leads == entry.term && entry.commands.isEmpty()) {
                ready(this);
            }
        }

        void snapshot() {
            if (loading) {
                return;
            }
            snapshotIndex = applied;
            snapshotRegisters = registers.clone();
            snapshotDeadlines = deadlines.clone();
            snapshotMillis = millis;
            snapshotHolders = holdersNow();
        }

        private Map<String, Long> holdersNow() {
            return leases.holders(clock());
        }

        private void load() {
            leases.restored(snapshotIndex, leasesOf(snapshotHolders), clock());
            registers = snapshotRegisters.clone();
            deadlines = snapshotDeadlines.clone();
            millis = snapshotMillis;
            applied = snapshotIndex;
            commit = Math.max(commit, snapshotIndex);
        }

        /** Releases the lease and restarts. The last messages may arrive when the next run has a lease. */
        void stopGracefully() {
            if (isStopping) {
                return;
            }
            isStopping = true;
            Command.RenewLease release = leases.release(clock());
            afterDelegatedLeases(this, () -> {
                if (release != null) {
                    releases++;
                    proposeLease(release, random.nextBoolean() ? 0 : random.nextInt((int) (200 * MILLI)));
                }
                at(now + random.nextInt((int) (20 * MILLI)), () -> restart(true));
            });
        }

        void restart(boolean wasGraceful) {
            incarnation++;
            isStopping = false;
            leaseMillis = random.nextInt(4) == 0 ? LEASE_MILLIS / 5 : LEASE_MILLIS;
            leads = 0;
            applying = false;
            loading = false;
            commit = 0;
            waiting.clear();
            leases = new ReadLeases(name(), random.nextInt());
            load();
            restarted(this, wasGraceful);
            renew();
        }

        void install(Member leader) {
            if (leader.leads == 0 || leader.leads < currentTerm || leader.applied <= commit) {
                return;
            }
            currentTerm = leader.leads;
            leads = 0;
            int last = leader.applied;
            boolean same = log.size() >= last && log.get(last - 1).term == leader.log.get(last - 1).term;
            List<Entry> rest = same ? List.copyOf(log.subList(last, log.size())) : List.of();
            log.clear();
            log.addAll(leader.log.subList(0, last));
            log.addAll(rest);
            snapshotIndex = leader.applied;
            snapshotRegisters = leader.registers.clone();
            snapshotDeadlines = leader.deadlines.clone();
            snapshotMillis = leader.millis;
            snapshotHolders = leader.holdersNow();
            commit = snapshotIndex;
            taken(leases);
            replaced(this, last);
            if (!loading) {
                loading = true;
                at(now + pause(), () -> {
                    loading = false;
                    load();
                    apply();
                });
            }
        }

        // Leases

        void forgetHolders() {
            members.forEach(member -> leases.applied(applied, member.releasesOfAllRuns(), clock()));
        }

        List<Command> releasesOfAllRuns() {
            return lastRequests.values().stream()
                    .<Command>map(last -> Command.RenewLease.release(name(), last.nonce()))
                    .toList();
        }

        void renew() {
            if (!isStopping && wantsLease(this)) {
                Command.RenewLease request = leases.request(leaseMillis, clock());
                lastRequests.put(incarnation, request);
                proposeLease(request, random.nextInt(20) == 0 ? random.nextInt((int) (200 * MILLI)) : 0);
            }
            at(now + leaseMillis * MILLI / 3, this::renew);
        }

        /** Sends a command to the leaders. It arrives after this further delay, even if this member has restarted by then. */
        private void proposeLease(Command.RenewLease command, long delay) {
            Written written = new Written(-1, Expiry.NEVER, List.of(command));
            for (Member other : members) {
                if (other == this) {
                    propose(written);
                } else if (other.leads > 0) {
                    message(this, other, () -> other.at(now + delay, () -> other.propose(written)));
                }
            }
        }

        // Reads

        void read(int key) {
            PendingRead asked = asked(key);
            if (random.nextInt(10) == 0) {
                readByQuorum(() -> finish(asked, false));
                return;
            }
            if (asksAfterwards()) {
                at(now + pause(), () -> {
                    int found = registers[key];
                    at(now + pause(), () -> {
                        if (mayRead(this, key, clock()) && isSettled(this, key)) {
                            leaseReads++;
                            returned(asked, found);
                        }
                    });
                });
            } else if (mayRead(this, key, clock())) {
                at(now + pause(), () -> finish(asked, true));
            }
        }

        /** Queries a quorum, which responds immediately, and waits until it has applied their last index. */
        void readByQuorum(Runnable then) {
            if (isCut()) {
                return;
            }
            int answers = 0;
            int highest = 0;
            for (Member other : members) {
                if (!other.isCut() && !other.isPaused() && (other == this || random.nextInt(4) > 0)) {
                    answers++;
                    highest = Math.max(highest, other.log.size());
                }
            }
            if (answers > members.size() / 2) {
                awaitApplied(highest, 20, then);
            }
        }

        private void awaitApplied(int index, int tries, Runnable then) {
            if (applied >= index) {
                then.run();
            } else if (tries > 0) {
                at(now + 2 * MILLI, () -> awaitApplied(index, tries - 1, then));
            }
        }

        private void finish(PendingRead asked, boolean byLease) {
            int key = asked.key;
            int found = registers[key];
            boolean absent = found == 0;
            at(now + pause(), () -> {
                if (isSettled(this, key)) {
                    if (byLease) {
                        leaseReads++;
                    } else {
                        barrierReads++;
                    }
                    returned(asked, absent ? 0 : found);
                }
            });
        }

        private void returned(PendingRead asked, int found) {
            if (recorder != null) {
                recorder.add(Op.begun(name(), Op.Kind.GET, "k" + asked.key, asked.began)
                        .ended(now, Op.Outcome.OK)
                        .with("found", found == 0 ? "" : found + "." + log.get(found - 1).term));
            }
            LeaseSimulation.this.returned(name(), asked, found);
        }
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
    void message(Member from, Member to, Runnable action) {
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

    Member any() {
        return members.get(random.nextInt(members.size()));
    }

    Member leader() {
        Member newest = members.get(0);
        for (Member member : members) {
            if (member.leads > newest.leads) {
                newest = member;
            }
        }
        return newest;
    }

    /** A member wins if a quorum can reach it and its log is at least as up to date as theirs. */
    void elect() {
        Member candidate = any();
        if (candidate.isCut() || candidate.isPaused()) {
            return;
        }
        List<Member> voters = new ArrayList<>();
        for (Member member : members) {
            if (!member.isCut() && !member.isPaused() && isUpToDate(candidate, member)) {
                voters.add(member);
            }
        }
        if (voters.size() <= members.size() / 2 || !voters.contains(candidate)) {
            return;
        }
        term++;
        elections++;
        for (Member voter : voters) {
            voter.currentTerm = term;
            voter.leads = 0;
        }
        candidate.lead(term);
    }

    private static boolean isUpToDate(Member candidate, Member voter) {
        int mine = candidate.log.isEmpty() ? 0 : candidate.log.get(candidate.log.size() - 1).term;
        int its = voter.log.isEmpty() ? 0 : voter.log.get(voter.log.size() - 1).term;
        return mine > its || (mine == its && candidate.log.size() >= voter.log.size());
    }

    private void write() {
        for (Member member : members) {
            if (member.leads > 0) {
                Written written = writes(random.nextInt(KEYS));
                member.at(now, () -> member.propose(written));
            }
        }
        at(now + random.nextInt((int) (12 * MILLI)), this::write);
    }

    private void read() {
        Member member = any();
        int key = random.nextInt(KEYS);
        if (!member.isPaused()) {
            reads(member, key);
        }
        at(now + random.nextInt((int) (2 * MILLI)), this::read);
    }

    private void fault() {
        Member member = random.nextBoolean() ? any() : leader();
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
        members.forEach(Member::renew);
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
