package io.concordcache.transactions;

import io.concordcache.spi.ReadMark;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A call of an annotated method, in which transactions may begin and commit. Their commits precede the call's puts and evictions, so it locks
 * those keys before the first commit, and holds them until it completes. Confined to the calling thread.
 */
public final class AnnotatedCall {
    private static final Logger LOG = LoggerFactory.getLogger(AnnotatedCall.class);

    /** What the adapter knows about the method. */
    public interface Description {
        /** Reports the keys that the call will change after the method, as far as they are known; null for all entries. */
        void predictChanges(BiConsumer<CacheTarget, @Nullable Object> changes);

        /** Returns whether a transaction of this name is that of the method itself. */
        default boolean owns(@Nullable String transactionName) {
            return false;
        }
    }

    private final TransactionCoordinator coordinator;
    private final Description description;
    private final List<TargetKey> earlyEvictions = new ArrayList<>();
    private final List<Runnable> discards = new ArrayList<>();
    private @Nullable CacheTransaction enclosing;
    private @Nullable CacheTransaction upcoming;
    private @Nullable CacheTransaction own;
    private @Nullable ReadMark began;
    private boolean isRolledBack;
    private boolean hasSilentRollback;

    /** Whether the method's last transaction has ended without a commit. */
    private boolean hasFailedTransaction;

    /** The method's last transaction, once its commit has begun. */
    private @Nullable CacheTransaction committing;

    /** @param enclosing the transaction in which the method is called, or null */
    public AnnotatedCall(
            TransactionCoordinator coordinator, @Nullable CacheTransaction enclosing, Description description) {
        this.coordinator = coordinator;
        this.enclosing = enclosing;
        this.description = description;
    }

    /** Returns the transaction that the call's changes belong to; null if they are immediate. */
    public @Nullable CacheTransaction transaction() {
        return enclosing != null ? enclosing : own;
    }

    /** Returns the transaction that the method is about to begin, for the changes that precede it. */
    public CacheTransaction upcomingTransaction() {
        if (upcoming == null) {
            upcoming = coordinator.create(CacheTransaction.Mode.READ_WRITE);
        }
        return upcoming;
    }

    /**
     * Records an eviction before the method. What the method loads in that transaction may precede its writes, and is not cached.
     *
     * @param transaction null for an immediate eviction, which the method's transactions repeat: all of them for a key, the first for a clear
     */
    public void recordEarlyEviction(@Nullable CacheTransaction transaction, CacheTarget target, @Nullable Object key) {
        if (transaction == null) {
            earlyEvictions.add(new TargetKey(target, key));
        } else if (key == null) {
            discards.add(() -> transaction.discardLoads(target, null));
        }
    }

    /** Call just before the method, and {@link #exit} just after it. */
    public void enter() {
        began = coordinator.mark();
        coordinator.push(this);
    }

    /** Call before {@link #exit} if the method throws. Leaves the keys locked if the database may still commit. Never fails. */
    public void afterFailure(Throwable failure) {
        boolean mayAutoCommit = enclosing == null && !hasFailedTransaction;
        if ((committing == null && !mayAutoCommit)
                || !DatabaseFailures.isOutcomeUnknown(failure)
                || DatabaseFailures.isConnectFailure(failure)) {
            return;
        }
        if (committing == null) {
            afterUnknownOutcome(CacheTarget::mayHoldResults);
        } else {
            coordinator.afterUnknownOutcome(committing);
        }
    }

    public void exit() {
        coordinator.pop();
        discards.forEach(Runnable::run);
    }

    /** Returns whether the method has returned after a rollback, so that its result must not be cached. */
    public boolean isRolledBack() {
        return isRolledBack || hasSilentRollback;
    }

    /** See {@link CacheTransaction#complete}. */
    public @Nullable RuntimeException complete() {
        RuntimeException early = upcoming == null ? null : upcoming.complete(false);
        RuntimeException late = own == null ? null : own.complete(!isRolledBack());
        return early == null ? late : early;
    }

    @Nullable
    CacheTransaction takeUpcoming() {
        CacheTransaction taken = upcoming;
        upcoming = null;
        return taken;
    }

    void setCommitting(@Nullable CacheTransaction inner) {
        committing = inner;
    }

    void afterUnknownOutcome() {
        afterUnknownOutcome(target -> true);
    }

    private void afterUnknownOutcome(Predicate<CacheTarget> isAffected) {
        hasSilentRollback = true; // the method may catch the exception
        CacheTransaction holder = enclosing == null ? ownTransaction() : enclosing;
        BiConsumer<CacheTarget, @Nullable Object> lock = (target, key) -> {
            if (isAffected.test(target) && (holder.reserveResults(target, key) || enclosing == null)) {
                holder.markInDoubt();
            }
        };
        earlyEvictions.forEach(eviction -> lock.accept(eviction.target(), eviction.key()));
        try {
            description.predictChanges(lock);
        } catch (RuntimeException e) {
            LOG.debug("The keys of a call with an unknown outcome are not known", e);
        }
    }

    void afterBegin(CacheTransaction inner) {
        hasFailedTransaction = false;

        for (TargetKey eviction : earlyEvictions) {
            inner.reserveResults(eviction.target(), eviction.key());
            recordEarlyEviction(inner, eviction.target(), eviction.key());
        }
        earlyEvictions.removeIf(eviction -> eviction.key() == null);
    }

    /** A repeated eviction must not undo the method's own annotated or guarded puts. It spares other direct puts by itself. */
    void afterPut(CacheTarget target, Object key) {
        earlyEvictions.removeIf(eviction -> eviction.target().name().equals(target.name())
                && (eviction.key() == null || eviction.key().equals(key)));
    }

    void beforeCommit(CacheTransaction inner, @Nullable String name) {
        discards.forEach(Runnable::run);
        boolean isOwn = description.owns(name);
        if (isOwn) {
            enclosing = null; // it is suspended, and its outcome does not matter
            isRolledBack = false;
        }
        CacheTransaction holder = enclosing == null ? ownTransaction() : enclosing;
        List<TargetKey> reserved = new ArrayList<>();
        description.predictChanges((target, key) -> {
            if (isOwn) {
                holder.adopt(inner, target);
                holder.reserve(target, key);
            } else if (!holder.reserveResults(target, key)) {
                return; // the method may still fail, or read the entry
            }
            reserved.add(new TargetKey(target, key));
        });
        holder.renew();
        reserved.forEach(each -> inner.discardLoads(each.target(), each.key()));
    }

    void afterRollback(@Nullable String name) {
        hasFailedTransaction = true;
        if (description.owns(name)) {
            enclosing = null;
            isRolledBack = true;
            var _ = ownTransaction();
        }
    }

    void afterSilentRollback() {
        hasFailedTransaction = true;
        hasSilentRollback = true;
        var _ = ownTransaction();
    }

    /** Follows a put of this call. Drops a value that the enclosing transaction would store although an inner one has rolled back. */
    public void dropIfRolledBack(CacheTarget target, Object key) {
        if (enclosing != null && hasSilentRollback) {
            enclosing.reserve(target, key);
        }
    }

    private CacheTransaction ownTransaction() {
        if (own == null) {
            own = new CacheTransaction(
                    Objects.requireNonNull(began),
                    Duration.ZERO,
                    CacheTransaction.Mode.COMMITTED,
                    PersistenceContexts.UNKNOWN);
        }
        return own;
    }
}
