package io.concordcache.hibernate.store;

import io.concordcache.hibernate.store.SpaceMarkers.Marker;
import io.concordcache.hibernate.store.SpaceMarkers.State;
import io.concordcache.hibernate.store.StandingLock.Step;
import io.concordcache.hibernate.store.StandingLock.View;
import io.concordcache.raft.core.Command;
import io.concordcache.raft.core.ControlCommand;
import io.concordcache.raft.core.LoadCommand;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.CacheDefinition;
import io.concordcache.raft.core.value.Condition;
import io.concordcache.raft.core.value.Entry;
import io.concordcache.raft.core.value.Expiry;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Mutation;
import io.concordcache.raft.core.value.Outcome;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.local.LocalStore;
import io.concordcache.raft.store.CacheStore;
import io.concordcache.raft.store.ReadLevel;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * Runs the {@link StandingLock}s of up to three writers against the real state machine of the store, under a seeded schedule, while queries cache the table's
 * version. Every hit must show each commit. If the store has lost its locks since a commit began, the commit counts only once it has completed, as for any
 * soft lock. Times are milliseconds.
 */
final class StandingLockSimulation {
    enum Canary {
        NONE,
        /** A node relies on its lock however long ago it renewed it. */
        EXPIRED_LOCK,
        /** A node trusts the last marker that it has read, without a read lease. */
        NO_READ_LEASE,
        /** A node ignores that the store has gone back in time. */
        NO_GENERATION,
        /** A node ignores the replicated clock, although its own stops while it is suspended. */
        NO_STORE_CLOCK,
        /** A commit invalidates nothing afterwards. */
        NO_FINAL_CHECK,
        /** The lock is released while commits rely on it. */
        NO_DRAINING
    }

    enum Event {
        HIT,
        STANDING_COMMIT,
        SHARED_STANDING_COMMIT,
        OWN_LOCK,
        INVALIDATED_AFTERWARDS,
        UNKNOWN_OUTCOME,
        CRASH_BEFORE_COMMIT,
        CRASH_AFTER_COMMIT,
        FAILOVER,
        CLOCK_JUMP,
        EMPTY_RESTART,
        ROLLBACK,
        CLEAR
    }

    private static final long TIMEOUT = 2_000;
    private static final long TTL = TIMEOUT + StandingLock.LEAD.toMillis();
    private static final long LEASE = 1_000;
    private static final long FAULTS_END = 90_000;
    private static final long END = FAULTS_END + 6 * TTL;
    private static final Bytes SPACE = Bytes.wrap(new byte[] {1});
    private static final Bytes MARKER = Bytes.wrap(new byte[] {1, 0});
    private static final Bytes QUERIED = Bytes.wrap(new byte[] {'Q'});

    private record Task(long time, long sequence, Runnable action) {}

    private record Logged(long millis, Command command) {}

    private record Result(long stamp, long version) {}

    private final Random random;
    private final Canary canary;
    private final Map<Event, Integer> events;
    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::time).thenComparingLong(Task::sequence));
    private final List<Node> nodes = new ArrayList<>();

    /** Earlier releases leave no marker. */
    private final boolean queriesLeaveMarkers;

    private long now;
    private long sequence;
    private String violation;
    private long lastHit;

    private CacheStore store;
    private List<Logged> log = new ArrayList<>();
    private long cacheId;
    private long storeMillis;
    private long clockOffset = 1_000_000;
    private long lastJump;
    private long downUntil;

    /** Counts the stores that have replaced the first. */
    private int epoch;

    private Result cached;
    private long databaseVersion;

    /** The version that every hit must show. */
    private long requiredVersion;

    StandingLockSimulation(long seed, Canary canary, Map<Event, Integer> events) {
        this.random = new Random(seed * 0x9E3779B97F4A7C15L);
        this.canary = canary;
        this.events = events;
        queriesLeaveMarkers = random.nextBoolean();
    }

    /** Returns the first violation. */
    Optional<String> run() {
        restart(0);
        for (int i = random.nextInt(3); i >= 0; i--) {
            nodes.add(new Node());
        }
        repeat(() -> true, 150, this::query);
        repeat(() -> now < FAULTS_END, 8_000, this::injectFault);
        while (violation == null && now < END) {
            Task next = tasks.remove();
            now = next.time;
            next.action.run();
        }
        if (violation == null && lastHit < END - 1_000) {
            violation = "no hits after the last write";
        }
        return Optional.ofNullable(violation);
    }

    private void after(long delay, Runnable action) {
        tasks.add(new Task(now + delay, sequence++, action));
    }

    private void repeat(BooleanSupplier condition, int maxDelay, Runnable action) {
        after(1 + random.nextInt(maxDelay), () -> {
            if (condition.getAsBoolean()) {
                action.run();
                repeat(condition, maxDelay, action);
            }
        });
    }

    private void count(Event event) {
        events.merge(event, 1, Integer::sum);
    }

    // The store

    private boolean isUp() {
        return now >= downUntil;
    }

    private Outcome apply(Command command) {
        storeMillis = now + clockOffset;
        log.add(new Logged(storeMillis, command));
        return store.execute(command);
    }

    private Entry read(Bytes key) {
        return store.get(cacheId, key, ReadLevel.LINEARIZABLE);
    }

    private Slot slot() {
        return new Slot(cacheId, SPACE);
    }

    /** Replaces the store by one that has the first commands of its log. */
    private void restart(int kept) {
        log = new ArrayList<>(log.subList(0, kept));
        storeMillis = kept == 0 ? now + clockOffset : log.get(0).millis;
        store = new LocalStore(() -> storeMillis);
        for (Logged each : log) {
            storeMillis = each.millis;
            store.execute(each.command);
        }
        if (kept == 0) {
            cacheId = apply(new ControlCommand.CreateCache(CacheDefinition.named("timestamps")))
                    .afterVersion();
        }
        cached = null;
        epoch++;
    }

    private void injectFault() {
        Node node = nodes.get(random.nextInt(nodes.size()));
        switch (random.nextInt(8)) {
            case 0 -> failOver();
            case 1, 2 -> replaceStore();
            case 3 -> node.cutUntil = now + random.nextLong(3 * TTL);
            case 4 -> node.blockedUntil = now + random.nextLong(4 * TTL);
            case 5 -> node.suspend(random.nextLong(4 * TTL));
            case 6 -> node.crash();
            default -> {
                if (isUp()) {
                    count(Event.CLEAR);
                    apply(new Command.Clear(cacheId));
                }
            }
        }
    }

    private void failOver() {
        count(Event.FAILOVER);
        downUntil = Math.max(downUntil, now + random.nextInt(3_000));
        if (random.nextBoolean() && now - lastJump > 3 * TTL) { // no lock survives two jumps
            count(Event.CLOCK_JUMP);
            lastJump = now;
            clockOffset += random.nextLong(4 * TTL);
        }
    }

    /** A restart outlasts the read leases. */
    private void replaceStore() {
        if (!isUp()) {
            return;
        }
        long downtime = LEASE + random.nextInt(300);
        downUntil = now + downtime + 1;
        after(downtime, () -> {
            boolean isEmpty = random.nextBoolean();
            count(isEmpty ? Event.EMPTY_RESTART : Event.ROLLBACK);
            restart(isEmpty ? 0 : 1 + random.nextInt(log.size()));
        });
    }

    // Queries

    private void query() {
        if (!isUp()) {
            return;
        }
        Entry timestamp = read(SPACE);
        if (cached != null && timestamp != null && timestamp.version() < cached.stamp) {
            count(Event.HIT);
            lastHit = now;
            if (cached.version < requiredVersion) {
                violation = "stale hit at " + now + ": version " + cached.version + " of " + requiredVersion;
            }
            return;
        }
        Result loaded = new Result(store.lastStamp() + 1, databaseVersion);
        int began = epoch;
        boolean demands = queriesLeaveMarkers && random.nextInt(100) == 0;
        after(random.nextInt(30), () -> {
            if (isUp() && epoch == began) {
                cached = loaded;
                apply(
                        timestamp == null
                                ? new LoadCommand.PutFromLoad(slot(), loaded.stamp, Bytes.EMPTY)
                                : new ControlCommand.Tick());
                if (demands) {
                    apply(new Command.Write(
                            cacheId, MARKER, Condition.ANY, new Mutation.Put(QUERIED, Expiry.after(TTL))));
                }
            }
        });
    }

    // Writers

    private final class Node {
        private final long owner = random.nextLong();
        private final StandingLock lock = new StandingLock(TIMEOUT, this::newId);
        private final long nanosPerMilli = 990_000 + random.nextInt(20_000);
        private boolean isAlive = true;
        private long ids;
        private long cutUntil;

        /** The background thread does not run until then. */
        private long blockedUntil;

        private long suspendedUntil;
        private long lostMillis;
        private int running;
        private long leasedUntil;
        private int knownEpoch;
        private long knownCacheId;
        private long knownMillis;
        private Marker lastMarker = Marker.UNKNOWN;
        private View renewedAt;

        Node() {
            repeat(() -> isAlive, 400, this::renewLease);
            repeat(() -> isAlive && now < FAULTS_END, 300, this::write);
            repeat(() -> isAlive, 400, this::tick);
        }

        private LockId newId() {
            return new LockId(owner, ids++);
        }

        private boolean isConnected() {
            return isAlive && isUp() && now >= cutUntil && now >= suspendedUntil;
        }

        private void crash() {
            if (isAlive) {
                isAlive = false;
                nodes.set(nodes.indexOf(this), new Node());
            }
        }

        /** The monotonic clock stops. A commit would outlast its lock timeout, so none may be running. */
        private void suspend(long millis) {
            if (running == 0 && now >= suspendedUntil) {
                suspendedUntil = now + millis;
                blockedUntil = suspendedUntil + random.nextInt(2_000);
                lostMillis += millis;
                leasedUntil = now;
            }
        }

        private void renewLease() {
            if (isConnected()) {
                apply(new ControlCommand.Tick());
                leasedUntil = now + LEASE;
                knownEpoch = epoch;
                knownCacheId = cacheId;
                knownMillis = Stamp.millis(store.lastStamp());
            }
        }

        /** While a lease is valid, no write is acknowledged without its holder. */
        private View view() {
            if (now < leasedUntil) {
                Entry entry = read(MARKER);
                lastMarker = entry == null
                        ? Marker.ABSENT
                        : new Marker(entry.value().equals(QUERIED) ? State.QUERIED : State.UNQUERIED, entry.version());
            }
            return new View(
                    now < leasedUntil || canary == Canary.NO_READ_LEASE ? lastMarker : Marker.UNKNOWN,
                    canary == Canary.NO_GENERATION ? 0 : knownEpoch,
                    canary == Canary.NO_STORE_CLOCK ? 0 : knownMillis,
                    (now - lostMillis) * nanosPerMilli);
        }

        private View viewOfCommit() {
            View view = view();
            return canary == Canary.EXPIRED_LOCK && renewedAt != null
                    ? new View(view.marker(), view.generation(), renewedAt.storeMillis(), renewedAt.nanos())
                    : view;
        }

        /** The request and the response may each be late or lost. A null outcome is a timeout. */
        private void send(LongFunction<Command> command, Consumer<Outcome> onResponse) {
            Command sent = command.apply(knownCacheId);
            boolean hasLeft = isConnected();
            int began = epoch;
            after(random.nextInt(random.nextInt(10) == 0 ? 600 : 40), () -> {
                Outcome outcome = hasLeft && isUp() && epoch == began && random.nextInt(50) > 0 ? apply(sent) : null;
                after(random.nextInt(40), () -> {
                    if (isAlive) {
                        onResponse.accept(isConnected() && random.nextInt(50) > 0 ? outcome : null);
                    }
                });
            });
        }

        private void tick() {
            if (now < blockedUntil || !lock.isActive()) {
                return;
            }
            View view = view();
            Step step = lock.next(view);
            if (step instanceof Step.Announce) {
                send(
                        id -> new Command.Write(
                                id, MARKER, Condition.ABSENT, new Mutation.Put(Bytes.EMPTY, Expiry.ETERNAL)),
                        outcome -> {});
            } else if (step instanceof Step.Lock request) {
                renewedAt = view;
                send(id -> lockOf(request.id(), request.ttlMillis(), id), outcome -> lock.onResponse(request, outcome));
            } else if (step instanceof Step.Unlock unlock) {
                unlock(unlock.id());
            }
        }

        private Command lockOf(LockId id, long ttlMillis, long inCache) {
            return new SoftLockCommand.SoftLock(id, ttlMillis, List.of(new Slot(inCache, SPACE)), List.of());
        }

        private void unlock(LockId id) {
            send(
                    inCache -> new SoftLockCommand.SoftUnlock(id, List.of(), List.of(new Slot(inCache, SPACE))),
                    outcome -> {});
        }

        private void write() {
            if (now < suspendedUntil) {
                return;
            }
            lock.onCommit(view().nanos());
            StandingLock.Claim claim = lock.claim(viewOfCommit());
            if (claim != null) {
                if (canary == Canary.NO_DRAINING) {
                    lock.end(claim, view());
                }
                commit(() -> {
                    count(Event.STANDING_COMMIT);
                    if (nodes.stream().filter(each -> each.lock.isStanding()).count() > 1) {
                        count(Event.SHARED_STANDING_COMMIT);
                    }
                    return canary == Canary.NO_DRAINING
                            || lock.end(claim, viewOfCommit())
                            || canary == Canary.NO_FINAL_CHECK;
                });
            } else if (isConnected() && random.nextInt(10) == 0) { // few, so that they hide no stale result
                LockId id = newId();
                int began = epoch;
                count(Event.OWN_LOCK);
                apply(lockOf(id, TIMEOUT, cacheId));
                commit(() -> {
                    unlock(id);
                    return epoch == began;
                });
            }
        }

        /** @param release returns false if the space must be invalidated */
        private void commit(BooleanSupplier release) {
            int began = epoch;
            running++;
            after(random.nextLong(random.nextInt(10) == 0 ? TIMEOUT : 20), () -> {
                if (random.nextInt(2_000) == 0) {
                    count(Event.CRASH_BEFORE_COMMIT); // the database has the request
                    crash();
                }
                long version = ++databaseVersion;
                if (epoch == began) {
                    requiredVersion = version;
                }
                after(random.nextInt(20), () -> complete(version, release));
            });
        }

        private void complete(long version, BooleanSupplier release) {
            running--;
            if (random.nextInt(2_000) == 0) {
                count(Event.CRASH_AFTER_COMMIT);
                crash();
            }
            if (!isAlive) {
                return;
            }
            if (random.nextInt(1_000) == 0) {
                count(Event.UNKNOWN_OUTCOME);
            } else if (release.getAsBoolean()) {
                requiredVersion = Math.max(requiredVersion, version);
            } else {
                invalidate(version);
            }
        }

        private void invalidate(long version) {
            if (isConnected()) {
                count(Event.INVALIDATED_AFTERWARDS);
                LockId id = newId();
                apply(lockOf(id, TIMEOUT, cacheId));
                requiredVersion = Math.max(requiredVersion, version);
                unlock(id);
            } else if (isAlive) {
                after(500, () -> invalidate(version));
            }
        }
    }
}
