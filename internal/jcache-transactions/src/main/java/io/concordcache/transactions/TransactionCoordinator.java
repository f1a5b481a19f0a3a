package io.concordcache.transactions;

import io.concordcache.spi.ProviderSupport;
import io.concordcache.spi.ReadMark;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import javax.cache.CacheManager;
import org.jspecify.annotations.Nullable;

/** Connects the transactions of one application with the annotated calls in which they run. Thread-safe; call it on the transaction's thread. */
public final class TransactionCoordinator {
    private record Frame(AnnotatedCall call, @Nullable Frame caller) {}

    /** Finding it reads the class path, which must happen at startup rather than on an event loop. */
    private final @Nullable ProviderSupport concord = Providers.CONCORD;

    private final PersistenceContexts contexts;
    private final Set<CacheManager> managers = new CopyOnWriteArraySet<>();
    private final UnboundTransactions unbound = new UnboundTransactions();

    @SuppressWarnings("ThreadLocalUsage") // one for each application
    private final ThreadLocal<@Nullable Frame> running = new ThreadLocal<>();

    public TransactionCoordinator(PersistenceContexts contexts) {
        this.contexts = contexts;
    }

    /** Makes later transactions mark their start in the history of this manager. */
    public void register(CacheManager manager) {
        if (managers.add(manager)) {
            managers.removeIf(CacheManager::isClosed);
        }
    }

    public UnboundTransactions unbound() {
        return unbound;
    }

    public ReadMark mark() {
        return new ReadMark(concord, managers);
    }

    /** Returns the state for a database transaction that has begun. The caller must complete it. */
    public CacheTransaction begin(CacheTransaction.Mode mode) {
        return begin(mode, null);
    }

    /** Like {@link #begin(CacheTransaction.Mode)}, for a transaction that may be named after the method that declares it. */
    public CacheTransaction begin(CacheTransaction.Mode mode, @Nullable String name) {
        return begin(mode, name, mark());
    }

    /** The same for a transaction that may have begun as early as this mark. */
    public CacheTransaction begin(CacheTransaction.Mode mode, @Nullable String name, ReadMark began) {
        CacheTransaction begun = new CacheTransaction(began, mode, contexts);
        Frame top = running.get();
        if (top != null && mode != CacheTransaction.Mode.READ_ONLY) {
            top.call.afterBegin(begun, name);
            forEachCall(AnnotatedCall::afterAnyBegin);
        }
        return begun;
    }

    /** Makes sure that all which the commit of a read-write transaction makes stale is locked. Blocks, and never fails. */
    public void beforeCommit(CacheTransaction transaction) {
        transaction.inspectEntities();
        Frame top = running.get();
        if (top != null) {
            top.call.setCommitting(transaction);
        }
        forEachCall(call -> call.beforeCommit(transaction));
        transaction.prepare();
    }

    /** Precedes work that the rollback of this transaction would not undo. Blocks, and never fails. */
    public void beforeSuspension(CacheTransaction transaction) {
        forEachCall(call -> call.beforeSuspension(transaction));
    }

    /** Follows a failed commit that the database may still complete, before or after the transaction is completed. Blocks, and never fails. */
    public void afterUnknownOutcome(CacheTransaction transaction) {
        transaction.markInDoubt();
        forEachCall(AnnotatedCall::afterUnknownOutcome);
    }

    /** Follows a rollback that the running calls may not learn of, so that their results may reflect its writes. */
    public void afterSilentRollback() {
        forEachCall(AnnotatedCall::afterSilentRollback);
    }

    public void afterRollback(CacheTransaction transaction) {
        forEachCall(call -> call.afterRollback(transaction));
    }

    /** Runs a direct put that takes effect at once, and returns whether it stored its value. No earlier lock of this thread undoes it. */
    public boolean storeNow(@Nullable CacheTransaction current, CacheTarget target, Object key, BooleanSupplier put) {
        BooleanSupplier guarded = current == null ? put : () -> current.storeNow(target, key, put);
        for (Frame frame = running.get(); frame != null; frame = frame.caller) {
            CacheTransaction holder = frame.call.transaction();
            BooleanSupplier inner = guarded;
            guarded = holder == null ? inner : () -> holder.storeNow(target, key, inner);
        }
        return guarded.getAsBoolean();
    }

    private void forEachCall(Consumer<AnnotatedCall> action) {
        for (Frame frame = running.get(); frame != null; frame = frame.caller) {
            action.accept(frame.call);
        }
    }

    void push(AnnotatedCall call) {
        running.set(new Frame(call, running.get()));
    }

    void pop() {
        running.set(Objects.requireNonNull(running.get()).caller);
    }
}
