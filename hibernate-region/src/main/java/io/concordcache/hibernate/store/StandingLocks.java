package io.concordcache.hibernate.store;

import io.concordcache.hibernate.store.SpaceMarkers.Marker;
import io.concordcache.hibernate.store.StandingLock.Step;
import io.concordcache.hibernate.store.StandingLock.View;
import io.concordcache.raft.core.SoftLockCommand;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.LockId;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import io.concordcache.raft.node.ExitHook;
import io.concordcache.raft.store.CacheStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Connects the {@link StandingLock} of each query space to the store and the background thread. Only closing may wait for the network. Thread-safe. */
public final class StandingLocks implements ExitHook.Task {
    private final CacheStore store;
    private final LockClient locks;

    private final RetryTimer timer;
    private final Counters counters;
    private final Map<Bytes, Space> spaces = new ConcurrentHashMap<>();

    /** Null unless standing locks are switched on. */
    private volatile @Nullable Timestamps timestamps;

    private volatile boolean isClosed;

    private record Timestamps(RegionHandle region, SpaceMarkers markers) {}

    /** The connection's source of lock ids, its count of the times that the store has lost its locks, and its clock. */
    record Counters(Supplier<LockId> lockIds, LongSupplier generation, LongSupplier timestamp) {}

    StandingLocks(CacheStore store, LockClient locks, RetryTimer timer, Counters counters) {
        this.store = store;
        this.locks = locks;

        this.timer = timer;
        this.counters = counters;
    }

    /** Switches standing locks on, unless the store is a single node. */
    public void attach(RegionHandle region, SpaceMarkers markers) {
        if (store.isClustered() && ExitHook.add(this)) {
            timestamps = new Timestamps(region, markers);
        }
    }

    public boolean isAttached() {
        return timestamps != null;
    }

    /** Returns whether a commit could now {@link #claim} these spaces. */
    public boolean cover(List<Bytes> keys) {
        return keys.stream()
                .map(spaces::get)
                .allMatch(space -> space != null && space.lock.isStanding() && space.lock.covers(space.view()));
    }

    /** Counts a commit that needs no more than the locks of these spaces. */
    public void onCommit(Set<Bytes> keys) {
        Timestamps attached = timestamps;
        if (attached != null) {
            keys.forEach(key -> spaces.computeIfAbsent(key, same -> new Space(attached, key))
                    .onCommit());
        }
    }

    /** Returns whether a writer has announced a standing lock on the space, and no query has objected, as far as this node knows. */
    public boolean isAnnounced(Bytes key) {
        Timestamps attached = timestamps;
        return attached != null && attached.markers.read(key).state() == SpaceMarkers.State.UNQUERIED;
    }

    /** Starts to find out whether the space {@link #isAnnounced}. */
    public void fetchMarker(Bytes key) {
        Timestamps attached = timestamps;
        if (attached != null) {
            attached.markers.fetch(key);
        }
    }

    /**
     * Lets a commit that changes only these spaces rely on their standing locks.
     *
     * @return null if the commit needs a lock of its own. Otherwise what to call when the database transaction has certainly ended; if that returns
     *     false, the caller must invalidate the spaces
     */
    public @Nullable BooleanSupplier claim(List<Bytes> keys) {
        List<BooleanSupplier> ends = new ArrayList<>();
        for (Bytes key : keys) {
            Space space = spaces.get(key);
            StandingLock.Claim claim = space != null && space.lock.isStanding() ? space.lock.claim(space.view()) : null;
            if (space == null || claim == null) {
                var _ = endAll(ends);
                return null;
            }
            ends.add(() -> space.end(claim));
        }
        return () -> endAll(ends);
    }

    /** Returns this node's last standing lock on a space, if that may have outdated a result with this timestamp. */
    public @Nullable TracedWrite lockSince(Bytes key, long loaded) {
        return spaces.get(key) instanceof Space space && space.traced.endsAfter(loaded) ? space.traced : null;
    }

    private static boolean endAll(List<BooleanSupplier> ends) {
        boolean wereHeld = true;
        for (BooleanSupplier end : ends) {
            wereHeld &= end.getAsBoolean();
        }
        return wereHeld;
    }

    /** The {@link LockClient} waits for the unlocks. */
    @Override
    public Runnable finish() {
        isClosed = true;
        spaces.values().forEach(Space::advance);
        return () -> {};
    }

    /** Releases the locks. One that a commit still relies on is released at the end of that commit, or expires. */
    void close() {
        finish().run();
        ExitHook.remove(this);
    }

    private final class Space {
        private final Timestamps owner;
        private final Bytes key;
        private final StandingLock lock = new StandingLock(locks.timeoutMillis(), counters.lockIds);
        private final AtomicBoolean isScheduled = new AtomicBoolean();
        private volatile TracedWrite traced = TracedWrite.endedAt(Stamp.ZERO);

        /** What the last request has locked. A closing factory can no longer ask its regions. Guarded by this. */
        private List<Slot> slots = List.of();

        Space(Timestamps owner, Bytes key) {
            this.owner = owner;
            this.key = key;
        }

        View view() {
            Marker marker = isClosed ? Marker.UNKNOWN : owner.markers.read(key);
            return new View(
                    marker,
                    counters.generation.getAsLong(),
                    Stamp.millis(counters.timestamp.getAsLong()),
                    System.nanoTime());
        }

        void onCommit() {
            lock.onCommit(System.nanoTime());
            schedule();
        }

        boolean end(StandingLock.Claim claim) {
            boolean wasHeld = lock.end(claim, view());
            if (isClosed) {
                advance();
            }
            return wasHeld;
        }

        private void schedule() {
            if (lock.isActive() && isScheduled.compareAndSet(false, true)) {
                var _ = timer.schedule(this::tick, StandingLock.TICK);
            }
        }

        private void tick() {
            try {
                advance();
            } finally {
                isScheduled.set(false);
                schedule();
            }
        }

        /** Synchronized, so that an unlock is sent after the requests for its lock. */
        synchronized void advance() {
            if (isClosed) {
                lock.close();
            }
            if (!lock.isActive()) {
                return;
            }
            View now = view();
            Step step = lock.next(now);
            if (step instanceof Step.Announce) {
                owner.markers.announce(key);
            } else if (step instanceof Step.Lock request) {
                send(request);
            } else if (step instanceof Step.Unlock unlock) {
                send(unlock);
            }
            if (now.marker().equals(Marker.UNKNOWN) && lock.isActive() && !isClosed) {
                owner.markers.fetch(key);
            }
        }

        private void send(Step.Lock request) {
            slots = List.of(owner.region.slot(key));
            traced = TracedWrite.endedAt(TracedWrite.IN_PROGRESS);
            var _ = store.submit(new SoftLockCommand.SoftLock(request.id(), request.ttlMillis(), slots, List.of()))
                    .whenComplete(
                            (outcomes, failure) -> lock.onResponse(request, failure == null ? outcomes.get(0) : null));
        }

        private void send(Step.Unlock unlock) {
            Set<RoleHandle> repaired = unlock.wasClaimed() ? Set.of(RoleHandle.ofRegion(owner.region)) : Set.of();
            UnlockScope scope = new UnlockScope(Set.copyOf(slots), Set.of(), Set.of());
            locks.unlock(new LockClient.Unlock(unlock.id(), List.of(), Map.of(), slots, repaired, () -> scope));
            TracedWrite ended = traced;
            locks.afterUnlocks(() -> ended.end().set(counters.timestamp.getAsLong()));
            if (unlock.mayBeOvertaken()) {
                locks.abandon(unlock.id()); // only the unlock of an absent lock ends its id
            }
        }
    }
}
