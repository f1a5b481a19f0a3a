package io.concordcache.hibernate.transaction;

import io.concordcache.hibernate.store.RoleHandle;
import io.concordcache.hibernate.store.StoreConnection;
import io.concordcache.hibernate.store.UnlockIndex;
import io.concordcache.hibernate.store.UnlockScope;
import io.concordcache.raft.core.value.Bytes;
import io.concordcache.raft.core.value.Slot;
import io.concordcache.raft.core.value.Stamp;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Keeps the hits of a transaction that overtakes the unlock of an earlier commit in this JVM (ADR 52). No answer depends on these waits, because
 * a locked key is a miss. Confined to the session's thread.
 *
 * <p>An unlock in flight costs hits in two ways. A key that it fills is still absent, so each read of that key waits. And the unlock counts as
 * a write, so the store refuses what a transaction with an older timestamp loads. The thread that has sent the unlock therefore waits before it
 * reads what the unlock releases, and then takes a newer timestamp. That is safe only before the transaction's first statement.
 */
public final class UnlockWaits {
    private final StoreConnection store;
    private final ReadView view;
    private final Supplier<SharedTransaction<SessionLocks>> transaction;

    /** Whether an unlock was in flight when the transaction began. */
    private boolean isBehind;

    private boolean followsLookup;

    /** A timestamp from just before the first statement, or 0. */
    private long beforeStatements;

    UnlockWaits(StoreConnection store, ReadView view, Supplier<SharedTransaction<SessionLocks>> transaction) {
        this.store = store;
        this.view = view;
        this.transaction = transaction;
    }

    /**
     * Returns the timestamp of a session or transaction that begins now.
     *
     * @param mayWaitLater false unless it is known that each statement shows all earlier commits
     */
    long startTimestamp(boolean mayWaitLater) {
        if (!UnlockIndex.isEmpty()) {
            awaitOwn(unlock -> !mayWaitLater || unlock.isAwaited(UnlockIndex.Wait.AT_START));
        }
        isBehind = !UnlockIndex.isEmpty();
        followsLookup = false;
        beforeStatements = Stamp.ZERO;
        return store.now();
    }

    /** Returns the timestamp of a transaction that begins now, and may continue an implicit one. */
    long joinTimestamp() {
        long snapshot = view.implicitSnapshot();
        if (snapshot != Stamp.ZERO) {
            return snapshot;
        }
        return startTimestamp(
                UnlockIndex.isEmpty() || (!view.isImplicit() && view.isolation().isCertainlyReadCommitted()));
    }

    /** Precedes a lookup in the cache. The region must be open. */
    public void beforeLookup(RoleHandle role, Bytes key) {
        if (!UnlockIndex.isEmpty()) {
            Slot slot = role.region().slot(key);
            UnlockIndex.Entry fill = UnlockIndex.filling(slot);
            if (fill != null && !view.hidesLaterCommits()) {
                long began = System.nanoTime();
                store.awaitUnlock(fill);
                role.region().recordWaitSince(began);
            }
            if (mayAdvance()) {
                awaitOwn(unlock -> unlock.scope().covers(role, slot));
            }
        }
        followsLookup = true;
        advance();
    }

    /** Notes that no statement will load the key of the last lookup. */
    public void onHit() {
        followsLookup = false;
    }

    /** Precedes the lock of a key that the commit may fill. The store caches nothing for a key that has had two locks at once. */
    public void beforeWrite(RoleHandle role, Bytes key) {
        if (!UnlockIndex.isEmpty() && role.region().isOpen()) {
            awaitOwn(unlock -> unlock.scope().covers(role, role.region().slot(key)));
            advance();
        }
    }

    /** Returns whether {@link #beforeQuery} and {@link #beforeChange} have anything to do. */
    public boolean mayAdvance() {
        return isBehind && view.precedesStatements();
    }

    /**
     * Precedes a query, which the query cache may answer.
     *
     * @param concerns whether an unlock would make the store refuse what the query loads
     */
    public void beforeQuery(int tables, Predicate<UnlockScope> concerns) {
        boolean loadsOnlyKeyOfLookup = followsLookup && tables == 1;
        followsLookup = false;
        awaitOwn(unlock -> unlock.isAwaited(UnlockIndex.Wait.AT_FIRST_QUERY)
                || (!loadsOnlyKeyOfLookup && concerns.test(unlock.scope())));
        advance();
        beforeStatements = store.now();
    }

    /**
     * Precedes an update or a delete.
     *
     * @param concerns whether the store might take an unlock for a conflicting write
     */
    public void beforeChange(Predicate<UnlockScope> concerns) {
        if (!view.hasHit()) {
            awaitOwn(unlock -> concerns.test(unlock.scope()));
            advance();
        }
    }

    /** Returns a timestamp before which a query that begins now shows all commits, or 0. */
    public long queryTimestamp() {
        return beforeStatements != Stamp.ZERO && view.isolation().isCertainlyReadCommitted()
                ? beforeStatements
                : Stamp.ZERO;
    }

    /** A transaction that has read nothing yet might as well have begun now. After a hit, its timestamp also tells how old that state is. */
    private void advance() {
        if (mayAdvance() && !view.hasHit()) {
            long now = store.now();
            transaction.get().advanceStart(now);
            view.advanceStart(now);
        }
    }

    private void awaitOwn(Predicate<UnlockIndex.Entry> filter) {
        UnlockIndex.own(filter).forEach(store::awaitUnlock);
    }
}
