package io.concordcache.raft.core;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The soft locks that transactions hold on keys and whole caches, by id. A lock is released by
 * {@link Command.SoftUnlock}, or expires. The owner of an expired lock may still commit, so loads of its keys are
 * refused for another TTL.
 */
final class SoftLocks {
    /** How long, on the replicated clock, the id of an expired or cancelled lock cannot be reused. */
    static final long ENDED_MILLIS = 600_000;

    /** The keys and caches locked by one transaction. */
    record Lock(long deadlineMillis, long ttlMillis, List<Slot> slots, List<Long> caches) {
        Lock {
            slots = List.copyOf(slots);
            caches = List.copyOf(caches);
        }
    }

    private record ExpiryKey(long deadlineMillis, LockId id) implements Comparable<ExpiryKey> {
        private static final Comparator<ExpiryKey> ORDER =
                Comparator.comparingLong(ExpiryKey::deadlineMillis).thenComparing(ExpiryKey::id);

        @Override
        public int compareTo(ExpiryKey other) {
            return ORDER.compare(this, other);
        }
    }

    private final SortedMap<LockId, Lock> locks = new TreeMap<>();
    private final TreeSet<ExpiryKey> due = new TreeSet<>();
    /**
     * The ids of locks that expired or were unlocked before being acquired, each with the time at which it may be
     * forgotten.
     */
    private final Map<LockId, Long> ended = new LinkedHashMap<>();

    SortedMap<LockId, Lock> locks() {
        return locks;
    }

    /** Returns the expired and cancelled lock ids, oldest first. */
    Map<LockId, Long> ended() {
        return ended;
    }

    @Nullable
    Lock get(LockId id) {
        return locks.get(id);
    }

    boolean hasEnded(LockId id) {
        return ended.containsKey(id);
    }

    void put(LockId id, Lock lock) {
        remove(id);
        locks.put(id, lock);
        due.add(new ExpiryKey(lock.deadlineMillis, id));
    }

    @Nullable
    Lock remove(LockId id) {
        Lock lock = locks.remove(id);
        if (lock != null) {
            due.remove(new ExpiryKey(lock.deadlineMillis, id));
        }
        return lock;
    }

    /** Records that a lock with this id must no longer be acquired. */
    void end(LockId id, long nowMillis) {
        Iterator<Long> oldest = ended.values().iterator();
        while (oldest.hasNext() && oldest.next() <= nowMillis) {
            oldest.remove();
        }
        ended.putIfAbsent(id, nowMillis + ENDED_MILLIS);
    }

    void restoreEnded(LockId id, long forgetAtMillis) {
        ended.put(id, forgetAtMillis);
    }

    /** Returns the earliest lock expiry time, or {@link Expiry#NEVER}. */
    long nextDeadline() {
        return due.isEmpty() ? Expiry.NEVER : due.first().deadlineMillis;
    }

    /** Removes and returns the expired locks, earliest first. */
    List<Lock> removeExpired(long nowMillis) {
        List<Lock> over = new ArrayList<>();
        while (nextDeadline() <= nowMillis) {
            LockId id = due.first().id;
            Lock lock = remove(id);
            if (lock != null) {
                over.add(lock);
            }
            end(id, nowMillis);
        }
        return over;
    }
}
