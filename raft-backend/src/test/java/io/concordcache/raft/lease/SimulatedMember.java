package io.concordcache.raft.lease;

import static io.concordcache.raft.lease.LeaseSimulation.ALL;
import static io.concordcache.raft.lease.LeaseSimulation.KEYS;
import static io.concordcache.raft.lease.LeaseSimulation.LEASE_MILLIS;
import static io.concordcache.raft.lease.LeaseSimulation.MILLI;
import static io.concordcache.raft.lease.LeaseSimulation.never;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.history.Op;
import io.concordcache.raft.lease.LeaseSimulation.Entry;
import io.concordcache.raft.lease.LeaseSimulation.PendingRead;
import io.concordcache.raft.lease.LeaseSimulation.Written;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A member of the {@link LeaseSimulation}: a minimal Raft, its {@link ReadLeases}, and its reads. */
final class SimulatedMember {
    private static final long MICRO = 1_000;
    private static final List<Command> NOTHING = List.of();

    private final LeaseSimulation simulation;
    final int id;
    private final double rate;
    private final long offset;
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
    int incarnation;
    /** A restart may change the setting. */
    private long leaseMillis = LEASE_MILLIS;

    /** The last lease request of each run, by its incarnation. */
    final Map<Integer, ControlCommand.RenewLease> lastRequests = new TreeMap<>();

    boolean isStopping;
    long pausedUntil;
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

    SimulatedMember(LeaseSimulation simulation, int id) {
        this.simulation = simulation;
        this.id = id;
        rate = 1 + (simulation.random.nextDouble() * 2 - 1) * ReadLeases.RATE_BOUND;
        offset = simulation.random.nextLong() >> 2;
        leases = new ReadLeases(name(), simulation.random.nextInt());
    }

    String name() {
        return "m" + id;
    }

    long clock() {
        return offset + (long) (rate * simulation.now);
    }

    boolean isCut() {
        return cutUntil > simulation.now;
    }

    boolean isPaused() {
        return pausedUntil > simulation.now;
    }

    /** Schedules an action of this process. A pause delays it, and a crash cancels it. */
    void at(long time, Runnable action) {
        int of = incarnation;
        simulation.at(time, () -> {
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
        match = new int[simulation.members.size()];
        sentUpTo = new int[simulation.members.size()];
        Arrays.fill(sentUpTo, -1);
        add(new Written(-1, Expiry.NEVER, NOTHING));
        simulation.elected(this);
        beat(of);
    }

    private void beat(int of) {
        if (leads == of) {
            stabilize();
            Arrays.fill(sentUpTo, -1);
            sendAll();
            at(simulation.now + 20 * MILLI, () -> beat(of));
        }
    }

    private void add(Written written) {
        Entry entry =
                new Entry(leads, written.key(), written.lifeMillis(), written.commands(), simulation.millis(this));
        simulation.appending(this, log.size() + 1, entry);
        log.add(entry);
    }

    void propose(Written written) {
        if (leads == 0) {
            return;
        }
        add(written);
        int key = written.key();
        if (key >= 0) {
            int number = simulation.recorder == null
                    ? 0
                    : simulation.recorder.begin(Op.begun(name(), Op.Kind.PUT, "k" + key, simulation.now)
                            .with("value", log.size() + "." + leads));
            waiting.add(new int[] {log.size(), key, leads, number});
        }
        sendAll();
    }

    private void sendAll() {
        for (SimulatedMember other : simulation.members) {
            if (other != this) {
                send(other);
            }
        }
        if (simulation.members.size() == 1) {
            matched(this, leads, log.size());
        }
    }

    private void send(SimulatedMember other) {
        int previous = Math.min(log.size(), Math.max(match[other.id], sentUpTo[other.id]));
        List<Entry> entries = List.copyOf(log.subList(previous, log.size()));
        int previousTerm = previous == 0 ? 0 : log.get(previous - 1).term();
        int told = simulation.tells(commit, leases.stable());
        int of = leads;
        sentUpTo[other.id] = log.size();
        simulation.message(this, other, () -> other.append(this, of, previous, previousTerm, entries, told));
    }

    private void append(
            SimulatedMember from, int of, int previous, int previousTerm, List<Entry> entries, int leaderCommit) {
        if (of < currentTerm) {
            simulation.message(this, from, () -> from.deposed(currentTerm));
            return;
        }
        currentTerm = of;
        leads = 0;
        simulation.follows(leases, of);
        if (previous > log.size() || (previous > 0 && log.get(previous - 1).term() != previousTerm)) {
            simulation.message(this, from, () -> from.mismatch(this, of));
            return;
        }
        for (int i = 0; i < entries.size(); i++) {
            int index = previous + i + 1;
            if (index <= log.size()
                    && log.get(index - 1).term() == entries.get(i).term()) {
                continue;
            }
            while (log.size() >= index) {
                log.remove(log.size() - 1);
            }
            if (simulation.looksAtEntries()) {
                leases.appending(index, entries.get(i).commands());
            }
            simulation.appending(this, index, entries.get(i));
            log.add(entries.get(i));
        }
        int matched = previous + entries.size();
        int told = Math.min(leaderCommit, matched);
        leases.advanceStable(told);
        acknowledge();
        commit = Math.max(commit, told);
        apply();
        int said = simulation.answers(this, from, of, matched);
        simulation.message(this, from, () -> from.matched(this, of, said));
    }

    private void deposed(int by) {
        if (by > currentTerm) {
            currentTerm = by;
            leads = 0;
        }
    }

    private void mismatch(SimulatedMember other, int of) {
        if (leads == of) {
            // Resends the whole log instead of backtracking step by step.
            match[other.id] = 0;
            sentUpTo[other.id] = -1;
        }
    }

    void matched(SimulatedMember other, int of, int upTo) {
        if (leads != of) {
            return;
        }
        match[other.id] = Math.max(match[other.id], upTo);
        int[] sorted = match.clone();
        sorted[id] = log.size();
        Arrays.sort(sorted);
        int majority = sorted[(simulation.members.size() - 1) / 2];
        if (majority > commit && log.get(majority - 1).term() == of) {
            commit = majority;
            for (int i = simulation.committed.size(); i < commit; i++) {
                simulation.committed.add(log.get(i));
            }
            apply();
        }
        stabilize();
    }

    void stabilize() {
        if (leads > 0) {
            long before = leases.stable();
            long after = leases.stabilize(
                    simulation.stableHere(this),
                    clock(),
                    name -> simulation.matching(match[Integer.parseInt(name.substring(1))]));
            if (after > before) {
                acknowledge();
                if (simulation.random.nextInt(3) > 0) {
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
            if (write[0] <= log.size() && log.get(write[0] - 1).term() == write[2]) {
                simulation.acknowledged++;
                if (simulation.recorder != null) {
                    simulation.recorder.set(
                            write[3], simulation.recorder.get(write[3]).ended(simulation.now, Op.Outcome.OK));
                }
                for (int key = 0; key < KEYS; key++) {
                    if (write[1] == key || write[1] == ALL) {
                        simulation.shown[key] = Math.max(simulation.shown[key], write[0]);
                        if (simulation.recorder == null) { // otherwise the external checker must find the stale reads
                            simulation.checkAcknowledged(key, write[0]);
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
            at(simulation.now + simulation.random.nextInt(1 + (int) (300 * MICRO)), () -> {
                applying = false;
                for (int i = simulation.random.nextInt(4); i >= 0 && !loading && applied < commit; i--) {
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
        millis = Math.max(millis, entry.millis());
        leases.applying(index, entry.commands(), Arrays.stream(deadlines).anyMatch(deadline -> deadline <= millis));
        for (int key = 0; key < KEYS; key++) {
            if (entry.key() == key || entry.key() == ALL) {
                registers[key] = index;
                deadlines[key] = entry.deadline(millis);
            } else if (deadlines[key] <= millis) {
                registers[key] = index; // the key is absent from now on
                deadlines[key] = Expiry.NEVER;
            }
        }
        leases.applied(index, simulation.effective(entry.commands()), clock());
        applied = index;
        if (leads == entry.term() && entry.commands().isEmpty()) {
            simulation.ready(this);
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
        leases.restored(snapshotIndex, simulation.leasesOf(snapshotHolders), clock());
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
        ControlCommand.RenewLease release = leases.release(clock());
        simulation.afterDelegatedLeases(this, () -> {
            if (release != null) {
                simulation.releases++;
                proposeLease(
                        release, simulation.random.nextBoolean() ? 0 : simulation.random.nextInt((int) (200 * MILLI)));
            }
            at(simulation.now + simulation.random.nextInt((int) (20 * MILLI)), () -> restart(true));
        });
    }

    void restart(boolean wasGraceful) {
        incarnation++;
        isStopping = false;
        leaseMillis = simulation.random.nextInt(4) == 0 ? LEASE_MILLIS / 5 : LEASE_MILLIS;
        leads = 0;
        applying = false;
        loading = false;
        commit = 0;
        waiting.clear();
        leases = new ReadLeases(name(), simulation.random.nextInt());
        load();
        simulation.restarted(this, wasGraceful);
        renew();
    }

    void install(SimulatedMember leader) {
        if (leader.leads == 0 || leader.leads < currentTerm || leader.applied <= commit) {
            return;
        }
        currentTerm = leader.leads;
        leads = 0;
        int last = leader.applied;
        boolean same = log.size() >= last
                && log.get(last - 1).term() == leader.log.get(last - 1).term();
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
        simulation.taken(leases);
        simulation.replaced(this, last);
        if (!loading) {
            loading = true;
            at(simulation.now + simulation.pause(), () -> {
                loading = false;
                load();
                apply();
            });
        }
    }

    // Leases

    void forgetHolders() {
        simulation.members.forEach(member -> leases.applied(applied, member.releasesOfAllRuns(), clock()));
    }

    List<Command> releasesOfAllRuns() {
        return lastRequests.values().stream()
                .<Command>map(last -> ControlCommand.RenewLease.release(name(), last.nonce()))
                .toList();
    }

    void renew() {
        if (!isStopping && simulation.wantsLease(this)) {
            ControlCommand.RenewLease request = leases.request(leaseMillis, clock());
            lastRequests.put(incarnation, request);
            proposeLease(
                    request, simulation.random.nextInt(20) == 0 ? simulation.random.nextInt((int) (200 * MILLI)) : 0);
        }
        at(simulation.now + leaseMillis * MILLI / 3, this::renew);
    }

    /** Sends a command to the leaders. It arrives after this further delay, even if this member has restarted by then. */
    private void proposeLease(ControlCommand.RenewLease command, long delay) {
        Written written = new Written(-1, Expiry.NEVER, List.of(command));
        for (SimulatedMember other : simulation.members) {
            if (other == this) {
                propose(written);
            } else if (other.leads > 0) {
                simulation.message(this, other, () -> other.at(simulation.now + delay, () -> other.propose(written)));
            }
        }
    }

    // Reads

    void read(int key) {
        PendingRead asked = simulation.asked(key);
        if (simulation.random.nextInt(10) == 0) {
            readByQuorum(() -> finish(asked, false));
            return;
        }
        if (simulation.asksAfterwards()) {
            at(simulation.now + simulation.pause(), () -> {
                int found = registers[key];
                at(simulation.now + simulation.pause(), () -> {
                    if (simulation.mayRead(this, key, clock()) && simulation.isSettled(this, key)) {
                        simulation.leaseReads++;
                        returned(asked, found);
                    }
                });
            });
        } else if (simulation.mayRead(this, key, clock())) {
            at(simulation.now + simulation.pause(), () -> finish(asked, true));
        }
    }

    /** Queries a quorum, which responds immediately, and waits until it has applied their last index. */
    void readByQuorum(Runnable then) {
        if (isCut()) {
            return;
        }
        int answers = 0;
        int highest = 0;
        for (SimulatedMember other : simulation.members) {
            if (!other.isCut() && !other.isPaused() && (other == this || simulation.random.nextInt(4) > 0)) {
                answers++;
                highest = Math.max(highest, other.log.size());
            }
        }
        if (answers > simulation.members.size() / 2) {
            awaitApplied(highest, 20, then);
        }
    }

    private void awaitApplied(int index, int tries, Runnable then) {
        if (applied >= index) {
            then.run();
        } else if (tries > 0) {
            at(simulation.now + 2 * MILLI, () -> awaitApplied(index, tries - 1, then));
        }
    }

    private void finish(PendingRead asked, boolean byLease) {
        int key = asked.key();
        int found = registers[key];
        boolean absent = found == 0;
        at(simulation.now + simulation.pause(), () -> {
            if (simulation.isSettled(this, key)) {
                if (byLease) {
                    simulation.leaseReads++;
                } else {
                    simulation.barrierReads++;
                }
                returned(asked, absent ? 0 : found);
            }
        });
    }

    private void returned(PendingRead asked, int found) {
        if (simulation.recorder != null) {
            simulation.recorder.add(Op.begun(name(), Op.Kind.GET, "k" + asked.key(), asked.began())
                    .ended(simulation.now, Op.Outcome.OK)
                    .with(
                            "found",
                            found == 0 ? "" : found + "." + log.get(found - 1).term()));
        }
        simulation.returned(name(), asked, found);
    }
}
