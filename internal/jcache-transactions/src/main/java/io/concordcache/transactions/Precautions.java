package io.concordcache.transactions;

import io.concordcache.transactions.ExpectedChange.Certainty;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Decides what one call locks for its {@link ExpectedChange}s. A precaution never removes a direct put. Not thread-safe. */
final class Precautions {
    private final List<ExpectedChange> expected = new ArrayList<>(0);

    /** The changes whose entries may be results, and which are therefore locked. */
    private final List<ExpectedChange> locked = new ArrayList<>(0);

    /** The changes that would remove all results, in a transaction. Only a certain clear is also locked before the method. */
    private final List<ExpectedChange> postponed = new ArrayList<>(0);

    void add(ExpectedChange change) {
        expected.add(change);
    }

    boolean isEmpty() {
        return expected.isEmpty();
    }

    boolean hasLocks() {
        return !locked.isEmpty();
    }

    boolean hasPostponed() {
        return !postponed.isEmpty();
    }

    List<CacheTarget> postponedTargets() {
        return postponed.stream().map(ExpectedChange::target).toList();
    }

    /** Returns whether a change has no lock yet. */
    boolean isIncomplete() {
        return !locked.containsAll(expected) || expected.stream().anyMatch(change -> change.key() == null);
    }

    boolean concerns(CacheTarget target) {
        return expected.stream().anyMatch(change -> change.target().equals(target));
    }

    /** Locks what it can. If that is nothing, the store must at least take writes. */
    void lock(CacheTransaction holder, boolean isInTransaction) {
        locked.clear();
        postponed.clear();
        List<ExpectedChange> unlocked = new ArrayList<>();
        Failures failures = new Failures();
        failures.forEach(expected, change -> {
            CacheTarget target = change.target();
            if (!target.hasSoftLocks()) {
                return; // another provider's entry is removed only after the method
            }
            boolean isPostponed = change.key() == null && isInTransaction;
            if (isPostponed) {
                postponed.add(change);
            }
            boolean isLockedNow = !isPostponed || change.certainty() == Certainty.CERTAIN;
            (isLockedNow && target.mayBeResult(change.key()) ? locked : unlocked).add(change);
        });
        holder.lockConcurrently(locked, isInTransaction);
        failures.forEach(locked, change -> holder.lockResults(change.target(), change.key()));
        if (locked.isEmpty() && !unlocked.isEmpty()) {
            failures.forEach(unlocked.subList(0, 1), change -> change.target().requireStore());
        }
        if (failures.hasOutage) { // the caller may have made the change itself, and has called the method only to evict
            unlocked.stream()
                    .filter(change -> change.certainty() != Certainty.UNKNOWN_KEY
                            && !change.target().hasDirectPuts())
                    .forEach(change -> change.target().invalidateLater(change.key()));
        }
        failures.throwFirst();
    }

    /** Like {@link #lock}, for a method that is already running. Never fails. */
    void relock(CacheTransaction holder) {
        locked.forEach(change -> holder.reserveResults(change.target(), change.key()));
    }

    /** Takes the postponed locks. Throws like {@link #lock}. */
    void lockPostponed(CacheTransaction holder) {
        Failures failures = new Failures();
        failures.forEach(takePostponed(), change -> holder.lockResults(change.target(), null));
        failures.throwFirst();
    }

    /** Like {@link #lockPostponed}, but never fails. */
    void reservePostponed(CacheTransaction holder) {
        takePostponed().forEach(change -> holder.reserveResults(change.target(), null));
    }

    private List<ExpectedChange> takePostponed() {
        List<ExpectedChange> taken = postponed.stream()
                .filter(change -> change.target().mayBeResult(null))
                .toList();
        postponed.clear();
        locked.addAll(taken);
        return taken;
    }

    /** Locks the changes that the result has settled, also those of direct puts. Throws like {@link #lock}. */
    void lockCertain(CacheTransaction holder, List<ExpectedChange> certain) {
        postponed.clear();
        locked.addAll(certain);
        Failures failures = new Failures();
        failures.forEach(certain, change -> {
            if (change.certainty() == Certainty.UNKNOWN_KEY) { // its expression is going to fail
                holder.reserveResults(change.target(), null);
            } else {
                holder.lock(change.target(), change.key());
            }
        });
        failures.throwFirst();
    }

    void discardLoads(CacheTransaction holder) {
        locked.forEach(change -> holder.discardLoads(change.target(), change.key()));
    }

    /**
     * Follows a method that may have written anything, even what no rollback undoes. Never fails.
     *
     * @param isCovered whether its database writes depend on the holder's commit. An unknown key then waits for that, so that not every exception
     *     empties the cache.
     */
    void invalidate(CacheTransaction holder, boolean isCovered) {
        List<ExpectedChange> waiting = postponed.stream()
                .filter(change -> change.certainty() == Certainty.UNKNOWN_KEY && isCovered)
                .toList();
        waiting.forEach(change -> holder.reserveResultsAtCommit(change.target()));
        postponed.removeAll(waiting);
        reservePostponed(holder);
        expected.stream()
                .filter(change -> !change.target().hasSoftLocks())
                .forEach(change -> holder.reserveResults(change.target(), change.key()));
    }

    /** Follows a method that has changed nothing. */
    void undoAll(CacheTransaction holder) {
        postponed.clear();
        undo(holder, change -> true);
    }

    /** Lets the entries of the matching changes come back when they are unlocked, unless the changes have been made. */
    void undo(CacheTransaction holder, Predicate<ExpectedChange> isUnneeded) {
        for (ExpectedChange change : locked) {
            boolean isAlone = expected.stream()
                    .allMatch(other -> isUnneeded.test(other)
                            || !other.target().equals(change.target())
                            || (other.key() != null && !other.key().equals(change.key())));
            if (isAlone && isUnneeded.test(change)) {
                holder.restore(change.target(), change.key());
            }
        }
    }

    /** Attempts every change although one has failed, so that each is deferred. */
    private static final class Failures {
        private @Nullable RuntimeException first;
        private boolean hasOutage;

        void forEach(List<ExpectedChange> changes, Consumer<ExpectedChange> step) {
            for (ExpectedChange change : changes) {
                try {
                    step.accept(change);
                } catch (RuntimeException e) {
                    report(change, e);
                }
            }
        }

        private void report(ExpectedChange change, RuntimeException failure) {
            hasOutage |= CacheFailures.isOutage(failure);
            try {
                change.onFailure().accept(failure);
            } catch (RuntimeException e) {
                first = first == null ? e : first;
            }
        }

        void throwFirst() {
            if (first != null) {
                throw first;
            }
        }
    }
}
