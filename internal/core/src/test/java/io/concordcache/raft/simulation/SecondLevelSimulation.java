package io.concordcache.raft.simulation;

import io.concordcache.raft.core.CacheMachine;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.LogEntry;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Applied;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.ClientId;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.ExpiryRule;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.wire.CommandCodec;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Simulates a database with row locks, its second-level cache, and transactions that write, load and query, interleaved
 * by a seed. Every readable cache entry must match the database at that moment, unless its writer has lost its lock in
 * a restart of the store and has not yet cleared the caches.
 */
final class SecondLevelSimulation {
    private static final int ROWS = 3;
    private static final long TTL_MILLIS = 40;
    /** How long a commit may claim a lock that was sent with the statement. */
    private static final long LEAD_MILLIS = 15;

    /** The safeguard to disable. */
    enum Canary {
        NONE,
        /** A load is stored with a plain put. */
        PLAIN_PUT,
        /** A load uses the time of its put as its start time. */
        LATE_BEGIN,
        /** The database commits before the soft lock is taken. */
        LOCK_AFTER_COMMIT,
        /** The soft lock is released before the database commits. */
        UNLOCK_BEFORE_COMMIT,
        /** The new value is stored despite concurrent writers. */
        ALWAYS_FILL,
        /** Query spaces are marked, but not locked. */
        NO_SPACE_LOCK,
        /** A bulk statement locks nothing. */
        NO_BULK_LOCK,
        /** A query result uses the time of its put as its start time. */
        LATE_QUERY,
        /** The database commits while an early lock is still in flight. */
        COMMIT_BEFORE_ACK,
        /** The commit relies on an early lock that was released because of its age. */
        RELEASED_LOCK_CLAIMED,
        /** A writer does not clear the caches although the store has lost its lock. */
        NO_REPAIR
    }

    /** Coverage counters, which show that the interesting cases occurred. */
    static final class Counts {
        int readable;
        int validQueries;
        int filled;
        int refused;
        int crashed;
        int timedOut;
        int earlyClaimed;
        int earlyReleased;
        int crashedInFlight;
        int repaired;
    }

    private interface Transaction {
        /** Runs one step; returns false when the transaction is finished. */
        boolean step();
    }

    /** A command on its way to the store. Others may overtake it, and it may outlive its sender. */
    private record Message(Locking sender, Command command, Consumer<Outcome> onOutcome) {}

    /** The next step of a writing transaction. */
    private enum Phase {
        BEGIN,
        STATEMENT,
        LOCK,
        AWAIT_EARLY_LOCK,
        COMMIT,
        UNLOCK,
        AWAIT_UNLOCK,
        DONE
    }

    private final Random random;
    private final Canary canary;
    private final int[] committed = new int[ROWS];
    private final boolean[] rowLocked = new boolean[ROWS];
    private final List<Transaction> running = new ArrayList<>();
    private final TreeMap<Integer, Long> oldStamps = new TreeMap<>();
    private final Counts counts;
    private final List<Message> inFlight = new ArrayList<>();
    /** The writers that have committed after the store lost their lock. */
    private final List<Locking> unrepaired = new ArrayList<>();

    private CacheMachine machine;
    private ClientId client;
    private long entities;
    private long spaces;
    private long queries;
    private Slot space;
    private int generation;
    private long clock = 1_000;
    private long sequence;
    private long lockNumber;
    private int values;

    SecondLevelSimulation(long seed, Canary canary, Counts counts) {
        this.random = new Random(seed * 0x9e37_79b9_7f4a_7c15L);
        this.canary = canary;
        this.counts = counts;
        startEmptyStore();
    }

    private void startEmptyStore() {
        machine = new CacheMachine(CommandCodec::decodeCommand);
        generation++;
        clock++;
        sequence = 0;
        unrepaired.clear();
        Applied registered = machine.apply(LogEntry.registration(clock));
        client = ClientId.of(registered.outcomes().get(0).get(0).afterVersion());
        ExpiryRule rule = random.nextInt(3) == 0
                ? new ExpiryRule(Expiry.after(30), Expiry.UNCHANGED, Expiry.after(30))
                : ExpiryRule.ETERNAL;
        entities = create(new CacheDefinition(
                "entities", rule, CacheDefinition.UNBOUNDED, CacheDefinition.UNBOUNDED, new TreeMap<>()));
        spaces = create(CacheDefinition.named("spaces"));
        queries = create(CacheDefinition.named("queries"));
        space = new Slot(spaces, number(0));
    }

    private long create(CacheDefinition definition) {
        return apply(new ControlCommand.CreateCache(definition)).afterVersion();
    }

    private Outcome apply(Command command) {
        sequence++;
        return machine.apply(new LogEntry(clock, client, sequence, sequence - 1, List.of(command)))
                .outcomes()
                .get(0)
                .get(0);
    }

    private static Bytes number(long value) {
        return Bytes.wrap(ByteBuffer.allocate(8).putLong(value).array());
    }

    private static long number(Bytes bytes) {
        return ByteBuffer.wrap(bytes.unwrap()).getLong();
    }

    private Slot row(int row) {
        return new Slot(entities, number(row));
    }

    private long sum() {
        long sum = 0;
        for (int value : committed) {
            sum = sum * 1_000_003 + value;
        }
        return sum;
    }

    /** Returns the first violation, or null. */
    @Nullable
    String run(int steps) {
        int concurrency = 2 + random.nextInt(4);
        for (int i = 0; i < steps; i++) {
            clock += random.nextInt(30) == 0 ? random.nextInt((int) TTL_MILLIS) : random.nextInt(3);
            oldStamps.put(i, machine.state().lastStamp());
            if (running.size() < concurrency && random.nextInt(3) == 0) {
                running.add(begin(i));
            }
            if (random.nextInt(200) == 0) {
                startEmptyStore();
            } else if (random.nextInt(25) == 0) {
                disturb();
            } else if (random.nextInt(6) < inFlight.size()) {
                Message message = inFlight.remove(random.nextInt(inFlight.size()));
                message.onOutcome.accept(apply(message.command));
            } else if (!running.isEmpty()) {
                int turn = random.nextInt(running.size());
                if (!running.get(turn).step()) {
                    running.remove(turn);
                }
            }
            String wrong = check();
            if (wrong != null) {
                return "step " + i + ": " + wrong;
            }
        }
        return null;
    }

    /** Returns a start timestamp. The old clock value of a lagging node is also safe to use. */
    private long beginAt(int step) {
        long seen = random.nextInt(4) == 0
                ? oldStamps.get(Math.max(0, step - random.nextInt(10)))
                : machine.state().lastStamp();
        return seen + 1;
    }

    private Transaction begin(int step) {
        return switch (random.nextInt(8)) {
            case 0, 1, 2 -> new Writer();
            case 3 -> new Bulk();
            case 4, 5 -> new Query(beginAt(step));
            default -> new Loader(beginAt(step), random.nextInt(ROWS));
        };
    }

    /** Invalidates, clears, evicts or ticks; none of these may resurrect a stale value. */
    private void disturb() {
        Slot slot = row(random.nextInt(ROWS));
        switch (random.nextInt(5)) {
            case 0 -> apply(new LoadCommand.Invalidate(slot));
            case 1 -> apply(new Command.Clear(random.nextBoolean() ? entities : spaces));
            case 2 -> apply(new Command.Write(slot.cacheId(), slot.key(), Condition.ANY, Mutation.EVICT));
            case 3 -> apply(new Command.Write(space.cacheId(), space.key(), Condition.ANY, Mutation.EVICT));
            default -> apply(new ControlCommand.Tick());
        }
    }

    private boolean mayBeStale(int row) {
        return unrepaired.stream().anyMatch(writer -> writer.writes(row));
    }

    private @Nullable String check() {
        for (int row = 0; row < ROWS; row++) {
            Entry entry = machine.state().get(entities, number(row));
            if (entry != null && !mayBeStale(row)) {
                counts.readable++;
                if (number(entry.value()) != committed[row]) {
                    return "row " + row + " reads " + number(entry.value()) + ", the database has " + committed[row];
                }
            }
        }
        Entry mark = machine.state().get(spaces, space.key());
        Entry result = machine.state().get(queries, number(0));
        if (mark != null && result != null && unrepaired.isEmpty()) {
            ByteBuffer content = ByteBuffer.wrap(result.value().unwrap());
            if (content.getLong() > mark.version()) {
                counts.validQueries++;
                long read = content.getLong();
                if (read != sum()) {
                    return "the query reads " + read + ", the database has " + sum();
                }
            }
        }
        return null;
    }

    private abstract class Locking implements Transaction {
        LockId id = new LockId(1, ++lockNumber);
        private final boolean locksEarly = random.nextBoolean();
        private final boolean rollsBack = random.nextInt(6) == 0;
        private Phase phase = Phase.BEGIN;
        private boolean holdsRows;
        private boolean hasCrashed;
        private long earlySentMillis;
        private @Nullable Outcome earlyOutcome;
        private long locked;
        private int lockGeneration;

        abstract boolean writes(int row);

        abstract boolean lockRows();

        abstract SoftLockCommand.SoftLock lock(List<Slot> marks, long ttlMillis);

        abstract void commit();

        abstract void unlockRows();

        abstract List<SoftLockCommand.Fill> fills();

        abstract boolean isLockLeftOut();

        @Override
        public boolean step() {
            if (random.nextInt(100) == 0) {
                crash();
                return false;
            }
            phase = switch (phase) {
                case BEGIN -> sendEarlyLock();
                case STATEMENT -> runStatement();
                case LOCK -> locksEarly ? claimEarlyLock() : lockForCommit();
                case AWAIT_EARLY_LOCK -> awaitEarlyLock();
                case COMMIT -> complete();
                case UNLOCK -> sendUnlock();
                case AWAIT_UNLOCK, DONE -> hasMessages() ? phase : Phase.DONE;
            };
            return phase != Phase.DONE;
        }

        private boolean hasMessages() {
            return inFlight.stream().anyMatch(message -> message.sender == this);
        }

        private void crash() {
            hasCrashed = true;
            counts.crashed++;
            counts.crashedInFlight += hasMessages() ? 1 : 0;
            inFlight.removeIf(message -> message.sender == this && random.nextBoolean());
            releaseRows();
        }

        private void releaseRows() {
            if (holdsRows) {
                holdsRows = false;
                unlockRows();
            }
        }

        private SoftLockCommand.SoftLock request(long ttlMillis) {
            lockGeneration = generation;
            return lock(canary == Canary.NO_SPACE_LOCK ? List.of() : List.of(space), ttlMillis);
        }

        private Phase sendEarlyLock() {
            if (locksEarly) {
                earlySentMillis = clock;
                inFlight.add(new Message(this, request(TTL_MILLIS + LEAD_MILLIS), outcome -> earlyOutcome = outcome));
            }
            return runStatement();
        }

        private Phase runStatement() {
            holdsRows = lockRows();
            return holdsRows ? Phase.LOCK : Phase.STATEMENT;
        }

        private Phase claimEarlyLock() {
            if (clock - earlySentMillis >= LEAD_MILLIS) {
                counts.earlyReleased++;
                inFlight.add(new Message(
                        this, new SoftLockCommand.SoftUnlock(id, List.of(), List.of(space)), outcome -> {}));
                if (canary != Canary.RELEASED_LOCK_CLAIMED) {
                    id = new LockId(1, ++lockNumber);
                    return lockForCommit();
                }
            }
            counts.earlyClaimed++;
            locked = clock; // the timeout counts from the commit
            boolean needsMore = random.nextInt(5) == 0;
            return needsMore ? lockForCommit() : awaitEarlyLock();
        }

        private Phase awaitEarlyLock() {
            if (earlyOutcome == null) {
                return canary == Canary.COMMIT_BEFORE_ACK ? Phase.COMMIT : Phase.AWAIT_EARLY_LOCK;
            }
            return earlyOutcome.held() ? Phase.COMMIT : lockForCommit();
        }

        private Phase lockForCommit() {
            locked = clock;
            SoftLockCommand.SoftLock request = request(TTL_MILLIS);
            if (canary == Canary.LOCK_AFTER_COMMIT
                    || isLockLeftOut()
                    || apply(request).held()) {
                return Phase.COMMIT;
            }
            releaseRows();
            return Phase.UNLOCK;
        }

        private Phase complete() {
            if (canary == Canary.UNLOCK_BEFORE_COMMIT) {
                apply(new SoftLockCommand.SoftUnlock(id, fills(), List.of(space)));
            }
            boolean late = clock - locked >= 2 * TTL_MILLIS; // the window that no cache can close
            if (!rollsBack && !late) {
                commit();
                if (lockGeneration != generation) {
                    unrepaired.add(this);
                }
            }
            releaseRows();
            return Phase.UNLOCK;
        }

        private Phase sendUnlock() {
            if (canary == Canary.LOCK_AFTER_COMMIT) {
                apply(request(TTL_MILLIS));
            }
            List<SoftLockCommand.Fill> fills = fills();
            inFlight.add(new Message(
                    this,
                    new SoftLockCommand.SoftUnlock(id, fills, List.of(space)),
                    outcome -> onUnlock(outcome, fills)));
            return random.nextBoolean() ? Phase.AWAIT_UNLOCK : Phase.DONE;
        }

        private void onUnlock(Outcome outcome, List<SoftLockCommand.Fill> fills) {
            if (hasCrashed) {
                return;
            }
            boolean needsRepair = unrepaired.remove(this);
            if (!outcome.held()) {
                counts.timedOut += lockGeneration == generation ? 1 : 0;
                if (needsRepair && canary != Canary.NO_REPAIR) {
                    counts.repaired++;
                    apply(new Command.Clear(entities));
                    apply(new Command.Clear(spaces));
                }
                return;
            }
            for (SoftLockCommand.Fill fill : fills) {
                Slot slot = fill.slot();
                if (canary == Canary.ALWAYS_FILL) {
                    apply(new Command.Write(
                            slot.cacheId(), slot.key(), Condition.ANY, new Mutation.Put(fill.value(), Expiry.BY_RULE)));
                }
                counts.filled += machine.state().get(slot.cacheId(), slot.key()) == null ? 0 : 1;
            }
        }
    }

    private final class Writer extends Locking {
        private final int row = random.nextInt(ROWS);
        private final int value = ++values;
        private boolean committedHere;

        @Override
        boolean lockRows() {
            boolean free = !rowLocked[row];
            rowLocked[row] = true;
            return free;
        }

        @Override
        boolean writes(int other) {
            return other == row;
        }

        @Override
        SoftLockCommand.SoftLock lock(List<Slot> marks, long ttlMillis) {
            List<Slot> slots = new ArrayList<>(marks);
            slots.add(row(row));
            return new SoftLockCommand.SoftLock(id, ttlMillis, slots, List.of());
        }

        @Override
        void commit() {
            committed[row] = value;
            committedHere = true;
        }

        @Override
        void unlockRows() {
            rowLocked[row] = false;
        }

        @Override
        List<SoftLockCommand.Fill> fills() {
            return committedHere || canary == Canary.UNLOCK_BEFORE_COMMIT
                    ? List.of(new SoftLockCommand.Fill(row(row), number(value)))
                    : List.of();
        }

        @Override
        boolean isLockLeftOut() {
            return false;
        }
    }

    private final class Bulk extends Locking {
        private final int value = ++values;

        @Override
        boolean lockRows() {
            for (boolean locked : rowLocked) {
                if (locked) {
                    return false;
                }
            }
            Arrays.fill(rowLocked, true);
            return true;
        }

        @Override
        boolean writes(int row) {
            return true;
        }

        @Override
        SoftLockCommand.SoftLock lock(List<Slot> marks, long ttlMillis) {
            return new SoftLockCommand.SoftLock(id, ttlMillis, marks, List.of(entities));
        }

        @Override
        void commit() {
            Arrays.fill(committed, value);
        }

        @Override
        void unlockRows() {
            Arrays.fill(rowLocked, false);
        }

        @Override
        List<SoftLockCommand.Fill> fills() {
            return List.of();
        }

        @Override
        boolean isLockLeftOut() {
            return canary == Canary.NO_BULK_LOCK;
        }
    }

    private final class Loader implements Transaction {
        private final long began;
        private final int row;
        private int read = -1;

        Loader(long began, int row) {
            this.began = began;
            this.row = row;
        }

        @Override
        public boolean step() {
            if (read < 0) {
                read = committed[row];
                return true;
            }
            Slot slot = row(row);
            if (canary == Canary.PLAIN_PUT) {
                apply(new Command.Write(
                        slot.cacheId(), slot.key(), Condition.ANY, new Mutation.Put(number(read), Expiry.BY_RULE)));
            } else {
                long at = canary == Canary.LATE_BEGIN ? machine.state().lastStamp() + 1 : began;
                counts.refused += apply(new LoadCommand.PutFromLoad(slot, at, number(read)))
                                .held()
                        ? 0
                        : 1;
            }
            return false;
        }
    }

    private final class Query implements Transaction {
        private final long began;
        private @Nullable Long result;

        Query(long began) {
            this.began = began;
        }

        @Override
        public boolean step() {
            if (result == null) {
                result = sum();
                return true;
            }
            long at = canary == Canary.LATE_QUERY ? machine.state().lastStamp() + 1 : began;
            byte[] content = ByteBuffer.allocate(16).putLong(at).putLong(result).array();
            apply(new Command.Write(
                    queries, number(0), Condition.ANY, new Mutation.Put(Bytes.wrap(content), Expiry.ETERNAL)));
            if (machine.state().get(spaces, space.key()) == null) {
                apply(new LoadCommand.PutFromLoad(space, at, Bytes.EMPTY));
            }
            return false;
        }
    }
}
