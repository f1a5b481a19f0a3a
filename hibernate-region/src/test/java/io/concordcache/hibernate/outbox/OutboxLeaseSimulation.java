package io.concordcache.hibernate.outbox;

import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.ReadLevel;
import java.nio.ByteBuffer;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Runs the real {@link OutboxLease} of three nodes and the real state machine against a model of the database, interleaved
 * by a seed. While any node holds its lease, every entry must match the database.
 *
 * <p>There is one thread. Others take their steps inside a renewal's calls to the database, so concurrent renewals nest.
 */
final class OutboxLeaseSimulation {
    private static final int NODES = 3;
    private static final int ROWS = 2;
    private static final int STEPS = 1_500;
    private static final long LEASE_NANOS = OutboxLease.DURATION.toNanos();

    /** The safeguard to disable. */
    enum Canary {
        NONE,
        NO_SHARE_LOCK,
        NO_WAIT,
        REUSED_TOKEN,
        OUTBOX_READ_BEFORE_UPDATE,
        DELETE_BEFORE_INVALIDATION,
        /** A replay removes entries, but does not reject the loads in flight. */
        PLAIN_REMOVAL
    }

    /** What the schedules must cover. */
    enum Event {
        COMMIT_WITH_SOFT_LOCK,
        COMMIT_WHILE_SERVERS_HANG,
        COMMIT_DURING_FAILOVER,
        COMMIT_WHILE_CUT_OFF,
        COMMIT_DURING_REPLAY,
        COMMIT_FROM_SNAPSHOT,
        SNAPSHOT_ABORT,
        WAIT_SKIPPED,
        RENEWAL_BLOCKED,
        HIT_AFTER_REPLAY,
        KILL_WHEN_SHARE_LOCKED,
        KILL_WHEN_INSERTED,
        KILL_WHEN_COMMITTED,
        PAUSE_WHEN_SHARE_LOCKED,
        PAUSE_WHEN_INSERTED,
        PAUSE_WHEN_COMMITTED
    }

    private enum Servers {
        UP,
        HANGING,
        /** A command may take effect without a response. */
        FAILING_OVER
    }

    private enum Phase {
        UPDATED,
        SOFT_LOCKED,
        WITHOUT_SOFT_LOCK,
        SHARE_LOCKED,
        INSERTED,
        COMMITTED
    }

    private record OutboxRow(int row, long version) {}

    private final SplittableRandom random;
    private final Canary canary;
    private final Map<Event, Integer> events;
    /** Its clock stands still. The expiry of a soft lock is a delayed unlock. */
    private final LocalStore store = new LocalStore(() -> 1_000);

    private final long cache = store.execute(new ControlCommand.CreateCache(CacheDefinition.named("rows")))
            .afterVersion();
    private final List<Node> nodes = new ArrayList<>();
    private final List<Writer> writers = new ArrayList<>();
    /** Commands and responses in flight, which arrive in any order. */
    private final List<Runnable> delayed = new ArrayList<>();

    private final long[] versions = new long[ROWS];
    private final List<OutboxRow> outbox = new ArrayList<>();
    private long token;
    private Servers servers = Servers.UP;
    private long nowNanos;
    private long lastId;
    private int steps;
    private boolean hasReplayed;
    private String violation;

    OutboxLeaseSimulation(long seed, Canary canary, Map<Event, Integer> events) {
        this.random = new SplittableRandom(seed);
        this.canary = canary;
        this.events = events;
        while (nodes.size() < NODES) {
            nodes.add(new Node());
        }
    }

    /** Returns the first violation. */
    Optional<String> run() {
        try (store) {
            while (isRunning()) {
                step();
            }
            if (violation == null) {
                checkRecovery();
            }
            return Optional.ofNullable(violation);
        }
    }

    private boolean isRunning() {
        return steps < STEPS && violation == null;
    }

    private void step() {
        steps++;
        Node node = nodes.get(random.nextInt(NODES));
        int row = random.nextInt(ROWS);
        int choice = random.nextInt(100);
        if (choice < 4) {
            injectFault(node);
        } else if (choice < 12) {
            nowNanos += random.nextLong(LEASE_NANOS / 2);
        } else if (choice < 30) {
            deliver();
        } else if (choice < 65) {
            if (!writers.isEmpty()) {
                writers.get(random.nextInt(writers.size())).step();
            }
        } else if (node.isPaused()) {
            return;
        } else if (choice < 70) {
            if (writers.stream().noneMatch(writer -> writer.row == row && writer.phase != Phase.COMMITTED)) {
                writers.add(new Writer(node, row));
            }
        } else if (choice < 80) {
            node.read(row);
        } else {
            node.renewOrObserve();
        }
        if (nodes.stream().anyMatch(each -> each.lease.isHeld())) {
            for (int each = 0; each < ROWS; each++) {
                checkHit(each, versions[each]);
            }
        }
    }

    private void deliver() {
        if (!delayed.isEmpty() && servers != Servers.HANGING) {
            delayed.remove(random.nextInt(delayed.size())).run();
        }
    }

    private void injectFault(Node node) {
        switch (random.nextInt(8)) {
            case 0 -> servers = Servers.HANGING;
            case 1 -> servers = Servers.FAILING_OVER;
            case 2 -> node.isCutOff = !node.isCutOff;
            case 3 -> {
                countWriters(node, "PAUSE");
                node.resumesNanos = nowNanos + random.nextLong(3 * LEASE_NANOS);
            }
            case 4 -> {
                countWriters(node, "KILL");
                writers.stream().filter(writer -> writer.node == node).toList().forEach(Writer::abandon);
                nodes.set(nodes.indexOf(node), new Node());
            }
            default -> servers = Servers.UP;
        }
    }

    private void countWriters(Node node, String fault) {
        writers.stream()
                .filter(writer -> writer.node == node && writer.phase.compareTo(Phase.SHARE_LOCKED) >= 0)
                .forEach(writer -> count(Event.valueOf(fault + "_WHEN_" + writer.phase)));
    }

    /** Returns whether the row is cached. */
    private boolean checkHit(int row, long committed) {
        Entry entry = store.get(cache, bytes(row), ReadLevel.LINEARIZABLE);
        if (entry == null) {
            return false;
        }
        long cached = ByteBuffer.wrap(entry.value().unwrap()).getLong();
        if (cached < committed && violation == null) {
            violation = "stale hit at step " + steps + ": row " + row + " has version " + cached + ", not " + committed;
        }
        return true;
    }

    /** Once the faults end, two renewals must bring each node's hits back. */
    private void checkRecovery() {
        servers = Servers.UP;
        List.copyOf(writers).forEach(Writer::abandon);
        while (!delayed.isEmpty()) {
            deliver();
        }
        nowNanos += 3 * LEASE_NANOS;
        for (Node node : nodes) {
            node.isCutOff = false;
            node.renewOrObserve();
            node.renewOrObserve();
            for (int row = 0; row < ROWS; row++) {
                store.execute(load(row));
                if (!node.lease.isHeld() || !checkHit(row, versions[row])) {
                    violation = "hits of row " + row + " did not resume";
                }
            }
        }
    }

    private void count(Event event) {
        events.merge(event, 1, Integer::sum);
    }

    private void send(Command command) {
        delayed.add(() -> store.execute(command));
    }

    private Command load(int row) {
        return new LoadCommand.PutFromLoad(slot(row), store.lastStamp() + 1, bytes(versions[row]));
    }

    private Command lock(LockId id, int row) {
        return new SoftLockCommand.SoftLock(id, 60_000, List.of(slot(row)), List.of());
    }

    private static Command unlock(LockId id, SoftLockCommand.Fill... fills) {
        return new SoftLockCommand.SoftUnlock(id, List.of(fills), List.of());
    }

    private Slot slot(int row) {
        return new Slot(cache, bytes(row));
    }

    private static Bytes bytes(long value) {
        return Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    /** A process. Its clock may overflow, and may run almost 3 % fast. */
    private final class Node implements OutboxLease.Database {
        private final long originNanos = Long.MAX_VALUE - random.nextLong(60 * LEASE_NANOS);
        private final long ratePerMille = random.nextBoolean() ? 1_000 : 1_029;
        private final OutboxLease lease = new OutboxLease(
                this::nanoTime, this::nanoTime, () -> canary == Canary.REUSED_TOKEN ? random.nextInt(2) : ++lastId);
        private long resumesNanos;
        private boolean isCutOff;
        private boolean isRenewing;
        private boolean isReplaying;
        private boolean wasOutboxEmpty;

        long nanoTime() {
            return originNanos + nowNanos * ratePerMille / 1_000;
        }

        boolean isPaused() {
            return nowNanos < resumesNanos;
        }

        boolean reachesStore() {
            return servers == Servers.UP && !isCutOff;
        }

        /** The store may be read long after the check of the lease. A load needs no lease. */
        void read(int row) {
            long committed = versions[row];
            if (lease.isHeld() && random.nextBoolean()) {
                delayed.add(() -> {
                    if (checkHit(row, committed) && hasReplayed) {
                        count(Event.HIT_AFTER_REPLAY);
                    }
                });
            } else if (!isCutOff) {
                send(load(row));
            }
        }

        /** A node may notice an outage late. */
        void renewOrObserve() {
            if (isRenewing) {
                return;
            }
            isRenewing = true;
            try {
                if (reachesStore() || random.nextInt(8) == 0) {
                    var _ = lease.renew(this);
                } else {
                    long seen = token;
                    letOthersRun();
                    var _ = lease.observe(seen);
                }
            } catch (SQLException e) {
                // the next renewal tries again
            }
            isRenewing = false;
            isReplaying = false;
        }

        private void letOthersRun() throws SQLException {
            int until = steps + (random.nextInt(12) == 0 ? random.nextInt(40) : 0);
            while (isRunning() && (steps < until || isPaused())) {
                step();
            }
            if (!nodes.contains(this) || (isRunning() && random.nextInt(100) == 0)) {
                throw new SQLException("the connection is lost");
            }
        }

        @Override
        public void writeToken(long next) throws SQLException {
            wasOutboxEmpty = outbox.isEmpty();
            letOthersRun();
            while (canary != Canary.NO_SHARE_LOCK && writers.stream().anyMatch(Writer::holdsShareLock)) {
                count(Event.RENEWAL_BLOCKED);
                if (!isRunning() || random.nextInt(20) == 0) {
                    throw new SQLException("the update has timed out");
                }
                step();
            }
            token = next;
            letOthersRun();
        }

        @Override
        public boolean isOutboxEmpty() throws SQLException {
            boolean isEmpty = canary == Canary.OUTBOX_READ_BEFORE_UPDATE ? wasOutboxEmpty : outbox.isEmpty();
            letOthersRun();
            return isEmpty;
        }

        @Override
        public void replayOutbox() throws SQLException {
            isReplaying = true;
            List<OutboxRow> found = List.copyOf(outbox);
            if (canary == Canary.DELETE_BEFORE_INVALIDATION) {
                outbox.removeAll(found);
            }
            for (OutboxRow each : found) {
                letOthersRun();
                invalidate(each.row);
            }
            letOthersRun();
            hasReplayed |= outbox.removeAll(found);
            isReplaying = false;
        }

        private void invalidate(int row) throws SQLException {
            LockId id = new LockId(1, ++lastId);
            if (canary == Canary.PLAIN_REMOVAL) {
                store.execute(new Command.Write(cache, bytes(row), Condition.ANY, Mutation.EVICT));
            } else if (!tryLock(id, row)) {
                throw new SQLException("the store does not respond");
            } else if (isRunning() && random.nextBoolean()) {
                send(unlock(id));
            } else {
                store.execute(unlock(id));
            }
        }

        /** A lock that is not acknowledged may still arrive. */
        boolean tryLock(LockId id, int row) {
            if (reachesStore()) {
                return store.execute(lock(id, row)).held();
            }
            if (!isCutOff && random.nextBoolean()) {
                delayed.add(() -> {
                    store.execute(lock(id, row));
                    send(unlock(id));
                });
            }
            return false;
        }
    }

    /** A transaction that has updated and locked a row. */
    private final class Writer {
        private final Node node;
        private final int row;
        private final LockId id = new LockId(1, ++lastId);
        private final boolean hasSnapshot = random.nextInt(4) == 0;
        private final long tokenAtStart = token;
        private Phase phase = Phase.UPDATED;
        private long mayCommitNanos;

        Writer(Node node, int row) {
            this.node = node;
            this.row = row;
        }

        boolean holdsShareLock() {
            return phase == Phase.SHARE_LOCKED || phase == Phase.INSERTED;
        }

        void step() {
            if (node.isPaused()) {
                return;
            }
            switch (phase) {
                case UPDATED -> phase = node.tryLock(id, row) ? Phase.SOFT_LOCKED : Phase.WITHOUT_SOFT_LOCK;
                case SOFT_LOCKED -> {
                    send(unlock(id, new SoftLockCommand.Fill(slot(row), bytes(++versions[row]))));
                    writers.remove(this);
                    count(Event.COMMIT_WITH_SOFT_LOCK);
                }
                case WITHOUT_SOFT_LOCK -> lockToken();
                case SHARE_LOCKED -> waitAndInsert();
                case INSERTED -> commitWithOutboxRow();
                case COMMITTED -> writers.remove(this);
            }
        }

        private void lockToken() {
            if (hasSnapshot && token != tokenAtStart) {
                count(Event.SNAPSHOT_ABORT);
                abandon();
                return;
            }
            phase = Phase.SHARE_LOCKED;
            mayCommitNanos = node.lease.observe(token);
            if (mayCommitNanos - node.nanoTime() <= 0) {
                count(Event.WAIT_SKIPPED);
            }
        }

        /** Often moves the time to the exact end of the wait, which is the worst case. */
        private void waitAndInsert() {
            long leftNanos = mayCommitNanos - node.nanoTime();
            if (leftNanos <= 0 || canary == Canary.NO_WAIT) {
                phase = Phase.INSERTED;
            } else if (random.nextBoolean()) {
                nowNanos += leftNanos * 1_000 / node.ratePerMille + 1;
            }
        }

        private void commitWithOutboxRow() {
            outbox.add(new OutboxRow(row, ++versions[row]));
            phase = Phase.COMMITTED;
            if (servers != Servers.UP) {
                count(servers == Servers.HANGING ? Event.COMMIT_WHILE_SERVERS_HANG : Event.COMMIT_DURING_FAILOVER);
            } else if (node.isCutOff) {
                count(Event.COMMIT_WHILE_CUT_OFF);
            }
            if (nodes.stream().anyMatch(each -> each.isReplaying)) {
                count(Event.COMMIT_DURING_REPLAY);
            }
            if (hasSnapshot) {
                count(Event.COMMIT_FROM_SNAPSHOT);
            }
        }

        /** The database rolls back what is not committed, and releases its locks. */
        void abandon() {
            writers.remove(this);
            if (phase == Phase.SOFT_LOCKED) {
                send(unlock(id));
            }
        }
    }
}
